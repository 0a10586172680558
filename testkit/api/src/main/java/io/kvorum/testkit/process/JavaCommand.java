package io.kvorum.testkit.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command lines of the processes that run {@code runtime.jar}. Immutable. */
record JavaCommand(Path executable, Path jar) {
    /** Tuned for a quick start. The JVM's own messages must stay out of standard output. */
    private static final List<String> OPTIONS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xms192m",
            "-XX:-UsePerfData",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching", // compiled code would tie the cache to one CPU model
            "-XX:-AOTStubCaching",
            "-XX:-AOTReplayTraining",
            "-XX:ArchiveRelocationMode=0",
            "-XX:-BytecodeVerificationRemote", // the jar holds only Kvorum's own build
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "-Xlog:all=error:stderr",
            "-Dstderr.encoding=UTF-8");
    /** These variables are meant for the test's JVM, for example to attach a debugger. */
    private static final List<String> OPTION_VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private static final String PACKAGE = "io.kvorum.testcluster.process.";
    private static final List<String> INHERITED_PROPERTIES =
            List.of("java.io.tmpdir", "org.slf4j.simpleLogger.defaultLogLevel");

    /** Identifies the JDK build and the options, for which alone an AOT cache is valid. */
    static String fingerprint(Path executable) throws IOException {
        Path real = executable.toRealPath();
        return Integer.toHexString(List.of(
                        real.toString(),
                        real.resolveSibling("../lib/modules").toFile().length(),
                        Files.readString(real.resolveSibling("../release")),
                        OPTIONS)
                .hashCode());
    }

    ProcessBuilder cluster(List<String> options) {
        List<String> command = jvm();
        command.addAll(options);
        for (String name : INHERITED_PROPERTIES) {
            if (System.getProperty(name) != null) {
                command.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        command.add(PACKAGE + "ClusterMain");
        return builder(command);
    }

    /** The process has a low priority, and holds neither the output nor the working directory of the build. */
    ProcessBuilder cacheBuilder() {
        Path directory = jar.resolveSibling("");
        List<String> command = jvm();
        if (new File("/usr/bin/nice").canExecute()) {
            command.add(0, "/usr/bin/nice");
        }
        command.addAll(List.of(PACKAGE + "CacheBuilderMain", directory.toString()));
        command.addAll(jvm());
        return builder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    private List<String> jvm() {
        List<String> command =
                new ArrayList<>(List.of(executable.toAbsolutePath().toString()));
        command.addAll(OPTIONS);
        command.addAll(List.of("-cp", jar.toString()));
        return command;
    }

    private static ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(command);
        builder.environment().keySet().removeAll(OPTION_VARIABLES);
        return builder;
    }
}
