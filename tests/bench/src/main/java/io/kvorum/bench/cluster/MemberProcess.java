package io.kvorum.bench.cluster;

import io.kvorum.bench.measure.ProcessStats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A running member and its process statistics. Not thread-safe. */
final class MemberProcess implements AutoCloseable {
    private static final Duration STOP = Duration.ofSeconds(10);

    private final Process process;
    private final ProcessStats figures;

    private MemberProcess(Process process) {
        this.process = process;
        this.figures = new ProcessStats(Path.of("/proc", Long.toString(process.pid())));
    }

    static MemberProcess start(List<String> command, Path directory) {
        try {
            Files.createDirectories(directory);
            Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            directory.resolve("log").toFile()))
                    .start();
            return new MemberProcess(process);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command.getFirst(), e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    ProcessStats figures() {
        return figures;
    }

    void pause() {
        signal("STOP");
    }

    void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        try {
            Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start();
            if (!kill.waitFor(STOP.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("kill -" + name + " does not exit");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot signal a member", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Sends SIGKILL. */
    void kill() {
        process.destroyForcibly();
        awaitEnd();
    }

    void end(Duration timeout) {
        process.destroy();
        if (!awaitEnd(timeout)) {
            throw new IllegalStateException("a member does not exit within " + timeout);
        }
    }

    private boolean awaitEnd() {
        return awaitEnd(STOP);
    }

    private boolean awaitEnd(Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            resume();
            process.destroy();
            if (!awaitEnd()) {
                kill();
            }
        }
    }
}
