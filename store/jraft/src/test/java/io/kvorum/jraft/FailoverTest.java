package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three member processes with mutual TLS and kills them with SIGKILL during writes. All tests share one cluster and leave it
 * healthy; the last one replaces a member.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class FailoverTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final long RETRY_NANOS = 10_000_000;

    @TempDir
    static Path directory;

    private final Map<Long, Integer> ports = new HashMap<>();
    private final Map<Long, Child> children = new HashMap<>();
    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicInteger names = new AtomicInteger();
    private String initial = "";

    private record Acknowledged(String entry, long nanos) {}

    @BeforeAll
    void startThree() throws Exception {
        var authority = new TestKeys("members");
        Files.createDirectory(directory.resolve("keys"));
        for (long id = 1; id <= 4; id++) {
            authority.save(directory.resolve("keys"), new MemberId(id));
            ports.put(id, FreePorts.address().getPort());
        }
        initial = "1=%d,2=%d,3=%d".formatted(ports.get(1L), ports.get(2L), ports.get(3L));
        startAll();
    }

    @BeforeEach
    void forgetWhatWasWritten() {
        acknowledged.clear();
    }

    @AfterAll
    void killAll() {
        children.values().forEach(Child::kill);
    }

    private Child start(long id, String members) {
        var child = new Child(
                directory.resolve("member-" + id), directory.resolve("keys"), id, ports.get(id), members, 300);
        children.put(id, child);
        return child;
    }

    private void startAll() {
        for (long id = 1; id <= 3; id++) {
            start(id, initial);
        }
        children.values().forEach(Child::awaitStart);
    }

    private Child leader() {
        Eventually.until(
                "a leader is elected", LONG, () -> children.values().stream().anyMatch(Child::leads));
        return children.values().stream().filter(Child::leads).findFirst().orElseGet(this::leader);
    }

    /** Writes through the child until it is stopped or the child exits. */
    private Thread writeThrough(Child child, AtomicBoolean stop) {
        return Thread.ofPlatform().start(() -> {
            while (!stop.get()) {
                String output = child.ask("write e" + names.incrementAndGet());
                if (output.startsWith("acked ")) {
                    acknowledged.add(new Acknowledged(output.substring(6), System.nanoTime()));
                } else if (output.equals("gone") || output.equals("silent")) {
                    return;
                } else {
                    // there is no leader
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        });
    }

    private void awaitMore(int count) {
        int goal = acknowledged.size() + count;
        Eventually.until(count + " more writes", LONG, () -> acknowledged.size() >= goal);
    }

    private long longestGapMillis() {
        List<Acknowledged> all = new ArrayList<>(acknowledged);
        long longest = 0;
        for (int i = 1; i < all.size(); i++) {
            longest = Math.max(longest, all.get(i).nanos() - all.get(i - 1).nanos());
        }
        return TimeUnit.NANOSECONDS.toMillis(longest);
    }

    private void checkNothingIsLost() {
        String last = "last" + names.incrementAndGet();
        Eventually.until(
                "a last write", LONG, () -> leader().ask("write " + last).startsWith("acked"));
        for (Child child : children.values()) {
            Eventually.until(
                    "member " + child.id + " has all",
                    LONG,
                    () -> child.ask("has " + last).equals("yes"));
        }
        Child any = children.values().iterator().next();
        for (Acknowledged written : acknowledged) {
            assertThat(any.ask("has " + written.entry()))
                    .as("acknowledged %s at member %d", written.entry(), any.id)
                    .isEqualTo("yes");
        }
        assertThat(children.values().stream().map(child -> child.ask("hash")).distinct())
                .as("all members have the same entries in the same order")
                .hasSize(1);
    }

    @Test
    void aKilledLeaderIsReplacedAndNothingAcknowledgedIsLost() throws Exception {
        for (int round = 0; round < 2; round++) {
            Child leader = leader();
            var stop = new AtomicBoolean();
            List<Thread> writers = children.values().stream()
                    .map(child -> writeThrough(child, stop))
                    .toList();
            awaitMore(200);
            leader.kill();
            awaitMore(200);
            stop.set(true);
            for (Thread writer : writers) {
                writer.join();
            }
            System.out.printf("longest gap after kill -9 of the leader: %d ms%n", longestGapMillis());
            start(leader.id, initial).awaitStart();
            checkNothingIsLost();
            acknowledged.clear();
        }
    }

    @Test
    @Tag("thorough")
    void acknowledgedWritesSurviveKillingAllMembersAtOnce() throws Exception {
        leader();
        var stop = new AtomicBoolean();
        List<Thread> writers = children.values().stream()
                .map(child -> writeThrough(child, stop))
                .toList();
        awaitMore(500);
        children.values().forEach(Child::kill);
        stop.set(true);
        for (Thread writer : writers) {
            writer.join();
        }
        startAll();

        checkNothingIsLost();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("thorough")
    void aDeadMemberIsReplacedByANewOneUnderLoad() throws Exception {
        Child leader = leader();
        Child victim = children.values().stream()
                .filter(child -> child.id != leader.id)
                .findFirst()
                .orElseThrow();
        var stop = new AtomicBoolean();
        Child other = children.values().stream()
                .filter(child -> child.id != leader.id && child.id != victim.id)
                .findFirst()
                .orElseThrow();
        Thread writer = writeThrough(other, stop);
        awaitMore(1000);
        victim.kill();
        children.remove(victim.id);
        Child joiner = start(4, "");
        joiner.awaitStart();
        assertThat(leader.ask("add 4 " + ports.get(4L))).isEqualTo("added");
        Eventually.until("promoted", LONG, () -> leader.ask("promote 4").equals("promoted"));
        assertThat(leader.ask("remove " + victim.id)).isEqualTo("removed");
        awaitMore(50);
        stop.set(true);
        writer.join();
        System.out.printf("longest gap while a member was replaced: %d ms%n", longestGapMillis());

        checkNothingIsLost();
    }

    @Test
    @Tag("thorough")
    void writeThatWasForwardedToAFrozenLeaderFailsAfterTheElection() {
        // Repeated if the follower detects the failure before it forwards the write, or if the election is slow.
        Eventually.until("a forwarded write fails because the leader changed", LONG, () -> {
            Child frozen = leader();
            Child follower = children.get(frozen.id % 3 + 1);
            if (!follower.ask("write e" + names.incrementAndGet()).startsWith("acked")) {
                return false;
            }
            frozen.freeze();
            String result = follower.ask("write e" + names.incrementAndGet());
            frozen.thaw();
            return result.startsWith("refused Unknown") && result.contains("the leader changed");
        });

        checkNothingIsLost();
    }

    @Test
    @Tag("thorough")
    void frozenLeaderIsReplacedAndResumesAsAFollower() throws Exception {
        Child frozen = leader();
        var stop = new AtomicBoolean();
        List<Thread> writers = children.values().stream()
                .filter(child -> child.id != frozen.id)
                .map(child -> writeThrough(child, stop))
                .toList();
        awaitMore(100);
        frozen.freeze();
        children.remove(frozen.id);
        awaitMore(200);
        stop.set(true);
        for (Thread writer : writers) {
            writer.join();
        }
        System.out.printf("longest gap after the leader froze: %d ms%n", longestGapMillis());
        children.put(frozen.id, frozen);
        frozen.thaw();

        checkNothingIsLost();
    }
}
