package io.kvorum.store.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Revision;
import io.kvorum.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that acknowledged writes survive {@code kill -9} of the store's process. */
public abstract class KillConformance {
    private static final int ROUNDS = Boolean.getBoolean("thorough") ? 4 : 2;
    private static final int WRITERS = 8;

    @TempDir
    Path directory;

    /** Prepares the directory for the child process. */
    protected void prepare(Path itsDirectory) throws IOException {
        // A store that is entirely in its directory needs no preparation.
    }

    /** Opens the store in the directory, as the child process does. */
    protected abstract Store open(Path directory);

    /** The child's main class. It opens the store in the directory given as its argument, and passes it to {@link #write}. */
    protected abstract Class<?> program();

    private static StoreCalls calls(Store store) {
        return () -> store;
    }

    @Test
    void everyAcknowledgedWriteIsThereAfterAKillAndHistoryGoesOn() throws Exception {
        prepare(directory);
        Revision reached = new Revision(1);
        for (int round = 0; round < ROUNDS; round++) {
            writeAndKill(4000 + 3000 * round);
            try (Store store = open(directory)) {
                for (String line : acknowledged()) {
                    check(line, calls(store));
                }
                Revision now = store.status().revision();
                assertThat(now).isGreaterThan(reached);
                assertThat(calls(store).put("between", "rounds")).isEqualTo(now.next());
                reached = now;
            }
        }
    }

    /** Checks a line such as {@code k3 17 204}: key, value, revision. */
    private static void check(String line, StoreCalls calls) {
        String[] words = line.split(" ");
        Revision at = new Revision(Long.parseLong(words[2]));
        if (!at.isBefore(calls.store().status().compacted())) {
            assertThat(calls.get(words[0], at)).as(line).contains(words[1]);
        }
        assertThat(Long.parseLong(calls.get(words[0]).orElse("0")))
                .as(line)
                .isGreaterThanOrEqualTo(Long.parseLong(words[1]));
    }

    private void writeAndKill(int afterBytes) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Files.deleteIfExists(output);
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program().getName(),
                        directory.toString())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (Files.size(output) < afterBytes) {
                assertThat(System.nanoTime()).isLessThan(deadline);
                assertThat(child.isAlive()).isTrue();
                LockSupport.parkNanos(1_000_000);
            }
        } finally {
            child.destroyForcibly();
            assertThat(child.waitFor(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** Ignores a last line that the kill truncated. */
    private List<String> acknowledged() throws IOException {
        String text = Files.readString(directory.resolve("output"));
        return text.substring(0, text.lastIndexOf('\n')).lines().toList();
    }

    /** Runs in the child until it is killed. Each writer increments its own key and prints each acknowledged value. */
    public static void write(Store store) throws InterruptedException {
        Thread last = Thread.currentThread();
        for (int writer = 0; writer < WRITERS; writer++) {
            String key = "k" + writer;
            last = Thread.ofVirtual().start(() -> count(key, calls(store)));
        }
        last.join();
    }

    private static void count(String key, StoreCalls calls) {
        long from = calls.get(key).map(Long::parseLong).orElse(0L) + 1;
        for (long value = from; ; value++) {
            Revision at = calls.put(key, Long.toString(value));
            System.out.println(key + " " + value + " " + at);
            if (key.equals("k0") && value % 50 == 0) {
                calls.store().compact(new Revision(at.value() - 20));
            }
        }
    }
}
