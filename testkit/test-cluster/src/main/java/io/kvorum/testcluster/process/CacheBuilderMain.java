package io.kvorum.testcluster.process;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Builds the AOT cache {@code runtime.aot} and its checksum {@code runtime.aot.crc}. It is a process of its own, because a test run can
 * end sooner. The arguments are the directory and the JVM's command line without a main class.
 */
public final class CacheBuilderMain {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);
    /** A JVM that cannot build a cache must not repeat the attempt in each test run. */
    private static final Duration RETRY_AFTER = Duration.ofDays(1);

    private CacheBuilderMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[0]);
        Path failure = directory.resolve("failed.log");
        try (var lock =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null
                    || Files.exists(directory.resolve("runtime.aot.crc"))
                    || Math.abs(System.currentTimeMillis() - failure.toFile().lastModified())
                            < RETRY_AFTER.toMillis()) {
                return;
            }
            Files.deleteIfExists(failure);
            build(directory, List.of(arguments).subList(1, arguments.length), failure);
        }
    }

    private static void build(Path directory, List<String> java, Path failure)
            throws IOException, InterruptedException {
        Path recording = directory.resolve("runtime.recording");
        Path partial = directory.resolve("runtime.aot.partial");
        Path log = directory.resolve("build.log");
        String configuration = "-XX:AOTConfiguration=" + recording;
        try {
            if (run(java, log, "-XX:AOTMode=record", configuration, TrainingMain.class.getName())
                    && run(java, log, "-XX:AOTMode=create", configuration, "-XX:AOTCache=" + partial)) {
                var crc = new CRC32C();
                crc.update(Files.readAllBytes(partial));
                partial.toFile().setWritable(true); // Windows cannot delete a read-only file
                Files.move(partial, directory.resolve("runtime.aot"), StandardCopyOption.ATOMIC_MOVE);
                Files.writeString(directory.resolve("runtime.aot.crc"), Long.toHexString(crc.getValue()));
            } else {
                Files.move(log, failure);
            }
        } finally {
            Stream.of(recording, partial, log).forEach(file -> file.toFile().delete());
        }
    }

    private static boolean run(List<String> java, Path log, String... arguments)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Stream.concat(java.stream(), Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            return process.waitFor(STEP_TIMEOUT) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }
}
