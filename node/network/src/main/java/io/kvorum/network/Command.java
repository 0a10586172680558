package io.kvorum.network;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** An external command with its arguments, input and timeout. Not for frequent use. Thread-safe. */
public record Command(List<String> words, String input, Duration deadline) {
    private static final long MAX_READ_INTERVAL_MILLIS = 100;

    public Command {
        words = List.copyOf(words);
    }

    /** The result of a command. Output is truncated at 4 MiB. */
    public record Outcome(int exitCode, String output, String errors) {
        public boolean succeeded() {
            return exitCode == 0;
        }
    }

    public static Command of(Duration deadline, String... words) {
        return new Command(List.of(words), "", deadline);
    }

    /**
     * Runs the command and waits for it to exit, but not for its background children.
     *
     * @throws CommandFailed if it cannot be started or times out; a non-zero exit status is an {@link Outcome}
     */
    public Outcome run() {
        Process process = start();
        var output = new CommandOutput(process.getInputStream());
        var errors = new CommandOutput(process.getErrorStream());
        Threads.start("command-input", () -> write(process.getOutputStream()));
        try {
            if (!readUntilExit(process, output, errors)) {
                kill(process);
                throw new CommandFailed(
                        words, "took longer than " + deadline.toSeconds() + " s and was killed", process.onExit());
            }
            return new Outcome(process.exitValue(), output.text(), errors.text());
        } catch (IOException unreadable) {
            kill(process);
            throw new CommandFailed(words, "has unreadable output: " + unreadable.getMessage(), process.onExit());
        } catch (InterruptedException interrupted) {
            kill(process);
            Thread.currentThread().interrupt();
            throw new CommandFailed(words, "was interrupted", process.onExit());
        }
    }

    /** Empties the pipes, so that the command does not block. Returns false at the deadline. */
    private boolean readUntilExit(Process process, CommandOutput output, CommandOutput errors)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        long intervalMillis = 1;
        while (!process.waitFor(Duration.ofMillis(intervalMillis))) {
            if (Duration.ofNanos(System.nanoTime() - start).compareTo(deadline) >= 0) {
                return false;
            }
            boolean isWriting = output.readAvailable() + errors.readAvailable() > 0;
            intervalMillis = isWriting ? 1 : Math.min(2 * intervalMillis, MAX_READ_INTERVAL_MILLIS);
        }
        return true;
    }

    /** Kills the process and its descendants, which would otherwise keep running and hold its output open. */
    private static void kill(Process process) {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** Like {@link #run}, but a non-zero exit status throws {@link CommandFailed} with the command's output. */
    public String runOrThrow() {
        return outputOf(run());
    }

    /** @throws CommandFailed with the program's error output, if {@code outcome} is a failure */
    public String outputOf(Outcome outcome) {
        if (!outcome.succeeded()) {
            String said = outcome.errors().isBlank() ? outcome.output() : outcome.errors();
            throw new CommandFailed(words, "exited with status " + outcome.exitCode() + ": " + said.strip());
        }
        return outcome.output();
    }

    private Process start() {
        try {
            var builder = new ProcessBuilder(words);
            builder.environment().put("LC_ALL", "C"); // callers parse the output
            return builder.start();
        } catch (IOException cannotStart) {
            throw new CommandFailed(words, "cannot be started: " + cannotStart.getMessage());
        }
    }

    private void write(OutputStream stream) {
        try (stream) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException ended) {
            // The command closed its input; its exit status shows any failure.
            return;
        }
    }
}
