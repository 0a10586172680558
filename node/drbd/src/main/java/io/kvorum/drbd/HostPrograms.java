package io.kvorum.drbd;

import io.kvorum.process.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Runs the storage programs. A failure is a {@link io.kvorum.process.CommandFailed}. Thread-safe. */
record HostPrograms(Path bundled) {
    private static final Duration QUICK = Duration.ofSeconds(30);
    /** For a program that may read or write the whole volume. */
    private static final Duration SLOW = Duration.ofHours(24);

    void drbdsetup(Object... arguments) {
        runBundled("drbdsetup-84", QUICK, arguments);
    }

    void drbdmeta(Object... arguments) {
        runBundled("drbdmeta", Duration.ofMinutes(4), arguments);
    }

    static String run(Object... words) {
        return quick(words).runOrThrow().strip();
    }

    static Command quick(Object... words) {
        return command(QUICK, Stream.of(words));
    }

    static Command slow(Object... words) {
        return command(SLOW, Stream.of(words));
    }

    static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private void runBundled(String program, Duration deadline, Object... arguments) {
        command(deadline, Stream.concat(Stream.of(bundled.resolve("bin").resolve(program)), Stream.of(arguments)))
                .runOrThrow();
    }

    private static Command command(Duration deadline, Stream<Object> words) {
        return new Command(words.map(String::valueOf).toList(), "", deadline);
    }
}
