package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.files.Directories;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberId;
import io.kvorum.store.testing.StoreCalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages each file of a member with a real Raft log and database. The member must start with all acknowledged data, or report the damage
 * and change nothing. {@code -Dflips=N} sets the number of bit flips per file.
 */
@Tag("slow")
class MemberDamageTest {
    private static final int FLIPS = Integer.getInteger("flips", 1);
    private static final long MEMBER = 0x1122334455667788L;
    private static final long CLUSTER = 0x2345234523452345L;
    private static final int MARKER_INTERVAL = 40;
    private static final int KEYS = 50;
    private static final Duration DEADLINE = Duration.ofSeconds(4);

    @TempDir
    static Path stopped;

    /** The files after a kill: only the log has the last writes. */
    @TempDir
    static Path killed;

    private static long term;

    @TempDir
    Path directory;

    private record Running(EmbeddedStore store, JRaftLog log) implements StoreCalls, AutoCloseable {
        @Override
        public void close() {
            store.close();
        }
    }

    /** Creates a member with a snapshot marker, two log segments and a defragmented database. */
    @BeforeAll
    static void createMember() throws IOException {
        try (Running member = start(stopped, MEMBER)) {
            put(member, 0, KEYS - 5);
            await(() -> stopped.resolve("wal/snapshot").toFile().list((_, name) -> name.startsWith("snapshot_")).length
                    > 0);
            for (int i = 0; i < 8; i++) {
                member.put("large", "x".repeat(1 << 20));
            }
            member.store().compactPhysically(member.delete("large"), AuthCheck.ANYONE);
            member.store().maintenance().defragment();
        }
        copy(stopped.resolve("state"), killed.resolve("state"));
        try (Running member = start(stopped, MEMBER)) {
            put(member, KEYS - 5, KEYS);
            term = member.store().leadership().term();
            copy(stopped.resolve("wal"), killed.resolve("wal"));
        }
    }

    @Test
    @Tag("thorough")
    void damageToAnyFileIsRepairedOrReported() throws IOException {
        Map<String, List<String>> cases = new TreeMap<>();
        for (Path original : List.of(stopped, killed)) {
            for (Path file : files(original)) {
                for (int kind = 0; kind < 4 + FLIPS; kind++) {
                    Directories.delete(directory);
                    copy(original, directory);
                    String name = (original.equals(killed) ? "killed: " : "stopped: ") + file + " "
                            + damage(directory.resolve(file), kind);
                    cases.computeIfAbsent(outcome(), _ -> new ArrayList<>()).add(name);
                }
            }
        }
        cases.forEach((outcome, names) -> System.out.println("member damage: " + names.size() + " " + outcome));

        assertThat(cases.remove("started"))
                .contains("stopped: state/state/current emptied", "killed: wal/cluster halved");
        assertThat(cases.remove("rejected")).contains("stopped: wal/meta/raft_meta deleted");
        assertThat(cases).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wal", "wal/log", "wal/meta", "state", "state/state/2"})
    void missingDirectoryIsNotAFirstStart(String name) throws IOException {
        copy(stopped, directory);
        Directories.delete(directory.resolve(name));

        assertThat(outcome()).isEqualTo("rejected");
    }

    @Test
    void logOfAnotherMemberIsRejected() throws IOException {
        copy(stopped, directory);

        assertThatThrownBy(() -> start(directory, MEMBER + 1).close()).isInstanceOf(MemberDamaged.class);
    }

    @Test
    void unfinishedCopyIsDeletedOnlyAfterTheDatabaseIsVerified() throws IOException {
        copy(stopped, directory);
        Path unfinished = Files.createDirectory(directory.resolve("state/state/3"));
        Files.write(unfinished.resolve("data.mdb"), new byte[8192]);
        Files.writeString(directory.resolve("state/state/current"), "3\n");
        assertThat(outcome()).isEqualTo("rejected");

        Files.delete(directory.resolve("state/state/current"));
        assertThat(outcome()).isEqualTo("started");
        assertThat(unfinished).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4096, 12288})
    void powerLossWhileTheFirstDatabaseIsCreatedIsNotDamage(int zeros) throws IOException {
        Files.write(Files.createDirectories(directory.resolve("state/state/1")).resolve("data.mdb"), new byte[zeros]);

        try (Running member = start(directory, MEMBER)) {
            assertThat(member.put("key", "value").value()).isEqualTo(2);
        }
    }

    /** Each case is a text in the database, an offset from it, and the bits to flip there. */
    @ParameterizedTest
    @CsvSource({"lease, 4, 1", "applied, -8, 4", "\u00de\u00c0\u00ef\u00be, 128, 1"})
    void damagedTableNameValueLengthOrTransactionNumberIsRejected(String text, int offset, int bits)
            throws IOException {
        copy(stopped, directory);
        Path file = directory.resolve("state/state/2/data.mdb");
        byte[] content = Files.readAllBytes(file);
        String searched = new String(content, StandardCharsets.ISO_8859_1);
        for (int at = searched.indexOf(text); at >= 0; at = searched.indexOf(text, at + 1)) {
            content[at + offset] ^= (byte) bits;
        }
        Files.write(file, content);

        assertThat(outcome()).isEqualTo("rejected");
    }

    private static String damage(Path file, int kind) throws IOException {
        byte[] content = Files.readAllBytes(file);
        int used = content.length;
        while (used > 1 && content[used - 1] == 0) {
            used--; // damage to preallocated space would have no effect
        }
        switch (kind) {
            case 0 -> Files.delete(file);
            case 1 -> Files.write(file, new byte[0]);
            case 2 -> Files.write(file, Arrays.copyOf(content, used / 2));
            case 3 -> Files.write(file, new byte[content.length]);
            default -> {
                int bit = (int) Math.floorMod(new Random(kind).nextLong(), 8L * used);
                content[bit / 8] ^= (byte) (1 << (bit % 8));
                Files.write(file, content);
                return "with bit %d flipped".formatted(bit);
            }
        }
        return List.of("deleted", "emptied", "halved", "zeroed").get(kind);
    }

    private String outcome() throws IOException {
        Map<Path, Long> before = checksums();
        try (Running member = start(directory, MEMBER)) {
            for (int i = 0; i < KEYS; i++) {
                if (!member.get("key-" + i).orElse("").equals(value(i))) {
                    return "lost data";
                }
            }
            if (member.store().leadership().term() <= term) {
                return "lost its vote";
            }
            return member.log().clusterId() == CLUSTER ? "started" : "changed its cluster";
        } catch (MemberDamaged e) {
            return checksums().equals(before) ? "rejected" : "changed files";
        } catch (RuntimeException | AssertionError e) {
            return "failed with " + e.getClass().getSimpleName();
        }
    }

    private static Running start(Path directory, long id) {
        var address = FreePorts.address();
        var self = new Member(new MemberId(id), address, false);
        JRaftLog log = JRaftLog.open(new JRaftLogConfig(
                directory.resolve("wal"),
                self.id(),
                address,
                address,
                List.of(self),
                JRaftLogConfig.Timings.DEFAULT,
                MARKER_INTERVAL,
                new PeerSecurity.PlainOnLoopback(),
                JRaftLogConfig.Limits.DEFAULT,
                CLUSTER));
        var config = EngineConfig.in(directory.resolve("state")).withRequestDeadline(DEADLINE);
        EmbeddedStore store = EmbeddedStore.open(config, log, InstantSource.system());
        try {
            await(() -> store.leadership().isSelf());
        } catch (AssertionError e) {
            store.close();
            throw e;
        }
        return new Running(store, log);
    }

    private static void put(Running member, int from, int to) {
        for (int i = from; i < to; i++) {
            member.put("key-" + i, value(i));
        }
    }

    private static String value(int key) {
        return ("value-" + key).repeat(1 + key % 5 * 200);
    }

    private Map<Path, Long> checksums() throws IOException {
        Map<Path, Long> checksums = new TreeMap<>();
        for (Path file : files(directory)) {
            var checksum = new CRC32C();
            checksum.update(Files.readAllBytes(directory.resolve(file)));
            checksums.put(file, checksum.getValue());
        }
        checksums.keySet().removeIf(file -> file.endsWith("lock.mdb"));
        return checksums;
    }

    private static List<Path> files(Path root) throws IOException {
        try (var found = Files.walk(root)) {
            return found.filter(Files::isRegularFile)
                    .map(root::relativize)
                    .sorted()
                    .toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Files.createDirectories(to.resolve(file).getParent());
            Files.copy(from.resolve(file), to.resolve(file));
        }
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(end - System.nanoTime()).as("time left").isPositive();
            LockSupport.parkNanos(2_000_000);
        }
    }
}
