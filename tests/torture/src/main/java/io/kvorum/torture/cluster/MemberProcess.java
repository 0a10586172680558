package io.kvorum.torture.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A member's process on its host. Not thread-safe. */
public final class MemberProcess {
    private static final long EXIT_SECONDS = 20;

    private final Process process;
    private boolean wasEnded;

    private MemberProcess(Process process) {
        this.process = process;
    }

    static MemberProcess start(List<String> command, Path log) {
        try {
            return new MemberProcess(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .redirectInput(
                            ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command.getFirst(), e);
        }
    }

    public boolean isRunning() {
        return process.isAlive();
    }

    /** Returns true if the test stopped the process. */
    boolean wasEnded() {
        return wasEnded;
    }

    /** Sends SIGKILL and waits for the process to exit. */
    void kill() {
        wasEnded = true;
        signal("KILL");
        process.destroyForcibly();
        awaitExit();
    }

    /** Sends SIGTERM and waits for the process to exit. */
    void stop() {
        wasEnded = true;
        signal("TERM");
        if (!awaitExit()) {
            kill();
        }
    }

    private boolean awaitExit() {
        try {
            return process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a member to exit", e);
        }
    }

    void pause() {
        signal("STOP");
    }

    void resume() {
        signal("CONT");
    }

    /** Makes the member write a thread dump into its log. */
    void writeThreads() {
        signal("QUIT");
    }

    /** Signals the member itself, not the intermediate process that enters the host's PID namespace. */
    private void signal(String name) {
        ProcessHandle last = process.toHandle();
        for (Optional<ProcessHandle> child = child(last); child.isPresent(); child = child(last)) {
            last = child.get();
        }
        try {
            new ProcessBuilder("kill", "-" + name, Long.toString(last.pid()))
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while signalling a member", e);
        }
    }

    private static Optional<ProcessHandle> child(ProcessHandle parent) {
        return parent.children().findFirst();
    }
}
