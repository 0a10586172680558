package io.kvorum.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.torture.cluster.MemberSlot;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.fault.FaultInjector;
import io.kvorum.torture.fault.FaultInjector.Parts;
import io.kvorum.torture.fault.Recovery;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs real processes. {@code ./dev test :torture --seed N} repeats a fault schedule. */
@Tag("slow")
class TortureTest {
    private static final Duration LENGTH = Duration.ofSeconds(40);

    @BeforeEach
    void aLabIsPossible() {
        Optional<String> whyNot = Torture.whyNoFaults();
        assumeTrue(whyNot.isEmpty(), () -> whyNot.orElse(""));
    }

    @Test
    void noGuaranteeIsViolatedUnderFaults() throws InterruptedException {
        String given = System.getProperty("test.seed", "");
        long seed = given.isEmpty() ? new SecureRandom().nextInt(Integer.MAX_VALUE) : Long.parseLong(given);
        System.err.println("torture: seed " + seed + " (again: ./dev test :torture --seed " + seed + ")");
        List<String> output = new ArrayList<>();
        List<String> broken = new Torture(seed, line -> {
                    output.add(line);
                    System.err.println("torture: " + line);
                })
                .run(LENGTH);

        assertThat(broken).as(() -> String.join("\n", output)).isEmpty();
        assertThat(output).as("something was judged").anyMatch(line -> line.matches("operations: [1-9].* answered.*"));
    }

    /** No store survives a rollback of a majority's data, so the test must detect it. */
    @Test
    @Tag("thorough")
    void aMajorityThatLosesAcknowledgedWritesIsReported() throws InterruptedException {
        List<String> output = new ArrayList<>();
        List<String> broken = new Torture(7, output::add).run(LENGTH, TortureTest::rollBackMost);

        assertThat(broken).as(() -> String.join("\n", output)).isNotEmpty();
        MemberSlots.delete(Path.of(System.getProperty("java.io.tmpdir"), "kvorum-torture-7"));
    }

    private static void rollBackMost(Parts parts) throws InterruptedException {
        MemberSlots rack = parts.rack();
        List<MemberSlot> most = rack.taken().subList(0, 2);
        MemberSlot last = rack.taken().get(2);
        TimeUnit.SECONDS.sleep(2);
        most.forEach(rack::kill);
        most.forEach(seat -> MemberSlots.copy(data(seat), backup(seat)));
        most.forEach(rack::restart);
        awaitAnswers(rack, most);
        TimeUnit.SECONDS.sleep(3);
        most.forEach(rack::kill);
        rack.kill(last);
        most.forEach(seat -> MemberSlots.delete(data(seat)));
        most.forEach(seat -> MemberSlots.copy(backup(seat), data(seat)));
        most.forEach(rack::restart);
        awaitAnswers(rack, most);
        TimeUnit.SECONDS.sleep(2);
        rack.restart(last);
    }

    private static void awaitAnswers(MemberSlots rack, List<MemberSlot> seats) throws InterruptedException {
        for (MemberSlot seat : seats) {
            boolean answers = Recovery.await(
                    () -> FaultInjector.revision(rack.connection(seat.host()), Duration.ofSeconds(1))
                            .isPresent(),
                    Duration.ofSeconds(30));
            assertThat(answers).as("h%d answers", seat.host()).isTrue();
        }
    }

    private static Path data(MemberSlot seat) {
        MemberSlot.Sitter sitter = seat.sitter();
        if (sitter == null) {
            throw new IllegalStateException("no member on host " + seat.host());
        }
        return sitter.data();
    }

    private static Path backup(MemberSlot seat) {
        return data(seat).resolveSibling("backup");
    }
}
