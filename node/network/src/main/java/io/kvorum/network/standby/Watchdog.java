package io.kvorum.network.standby;

import io.kvorum.process.Command;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A shell in its own session, which starts the standby when this process closes its input, exits, or stops sending heartbeats. Not
 * thread-safe.
 */
final class Watchdog {
    /**
     * Each line of input is the timeout for the next one, in seconds. The first argument has the rules to load at the end of the input. A
     * standby is started again unless it succeeds or gets SIGTERM.
     */
    private static final String SCRIPT =
            "t=5; while read -r -t \"$t\" t; do :; done; read -r -t 0 t && [ -s \"$1\" ] && nft -f \"$1\"; shift; "
                    + "for _ in 1 2 3 4 5; do \"$@\" </dev/null; case $? in 0 | 143) exit; esac; sleep 1; done";
    /** The rest of the environment can have secrets. */
    private static final Set<String> VARIABLES =
            Set.of("PATH", "JAVA_HOME", "KVORUM_JAVA_HOME", "LC_ALL", "MALLOC_ARENA_MAX");

    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Process shell;

    Watchdog(String shellName, List<String> standby, StandbyFiles files) throws IOException {
        var builder = new ProcessBuilder(
                        "setsid",
                        shellName,
                        "-c",
                        SCRIPT,
                        "kvorum-watchdog",
                        files.crashRules().toString())
                .directory(new File("/"))
                .redirectErrorStream(true)
                .redirectOutput(files.log().toFile());
        builder.command().addAll(standby);
        builder.command().add(files.directory().toString());
        builder.environment().keySet().retainAll(VARIABLES);
        shell = builder.start();
    }

    /** BusyBox's sh has the timeout of {@code read}, but dash does not. */
    static String findShell() throws IOException {
        for (String name : List.of("sh", "bash")) {
            if (new Command(List.of("env", name, "-c", "read -r -t 20 _"), "\n", DEADLINE)
                    .run()
                    .succeeded()) {
                return name;
            }
        }
        throw new IOException("the host has no shell that supports read -t; install bash");
    }

    boolean isAlive() {
        return shell.isAlive();
    }

    void beat(Duration timeout) throws IOException {
        shell.getOutputStream().write((timeout.toSeconds() + "\n").getBytes(StandardCharsets.US_ASCII));
        shell.getOutputStream().flush();
    }

    void startStandby() throws IOException {
        shell.getOutputStream().close();
    }

    /** Ends the shell before its input, so that it starts no standby. */
    void cancel() {
        shell.destroyForcibly();
    }
}
