package io.kvorum.torture.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command that starts a process on this program's class path, with the product's JVM options.
 *
 * @param options the product's JVM options file, or an equivalent
 */
public record JavaCommand(Path options) {
    /** Prefers the options of the distribution in KVORUM_LIB, which may be another release. */
    public static JavaCommand ofThisCheckout() {
        String libraries = System.getenv("KVORUM_LIB");
        if (libraries != null && Files.exists(Path.of(libraries, "jvm.options"))) {
            return new JavaCommand(Path.of(libraries, "jvm.options"));
        }
        Path directory = Path.of("").toAbsolutePath();
        while (directory != null && !Files.exists(directory.resolve("dist/launcher/jvm.options"))) {
            directory = directory.getParent();
        }
        if (directory == null) {
            throw new IllegalStateException(
                    "not inside a checkout: " + Path.of("").toAbsolutePath());
        }
        return new JavaCommand(directory.resolve("dist/launcher/jvm.options"));
    }

    /** KVORUM_LIB is the distribution's library directory, with which processes start in a third of the time. */
    List<String> command(Class<?> main) {
        List<String> command = new ArrayList<>(List.of("env", "MALLOC_ARENA_MAX=2"));
        String classPath = classPath(main);
        Path cache = Path.of(classPath.split(":")[0]).resolveSibling("kvorum.aot");
        // the AOT cache works only with the distribution's Java runtime
        Path packed = cache.resolveSibling("../runtime/bin/java");
        command.add(
                Files.exists(cache) && Files.exists(packed)
                        ? packed.toString()
                        : Path.of(System.getProperty("java.home"), "bin/java").toString());
        command.add("@" + options);
        command.add("-Djava.library.path=" + options.resolveSibling("native"));
        if (Files.exists(cache)) {
            command.addAll(List.of("-XX:AOTCache=" + cache, "-Xlog:aot=error", "-Xlog:cds=error"));
        }
        // members are killed long before C2 compilation would pay off
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(List.of("@" + arguments(classPath), main.getName()));
        return command;
    }

    private static String classPath(Class<?> main) {
        String libraries = System.getenv("KVORUM_LIB");
        if (libraries == null || !Files.exists(Path.of(libraries, "kvorum.jar"))) {
            return System.getProperty("java.class.path");
        }
        return Path.of(libraries, "kvorum.jar") + ":"
                + Path.of(
                        main.getProtectionDomain().getCodeSource().getLocation().getPath());
    }

    /** Uses an argument file, because a test's class path is too long for a process list. */
    private static Path arguments(String classPath) {
        Path file = Path.of(
                System.getProperty("java.io.tmpdir"),
                "torture-class-path-" + ProcessHandle.current().pid());
        try {
            if (!Files.exists(file)) {
                Files.writeString(file, "-cp\n" + classPath + "\n");
                file.toFile().deleteOnExit();
            }
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
