package io.kvorum.network;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** A program of the operating system, run rarely: its words, what it reads, and how long it may take. Any thread. */
public record Command(List<String> words, String input, Duration deadline) {
    /** For what a program wrote just before its end to be read, on a busy machine too. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(5);

    public Command {
        words = List.copyOf(words);
    }

    /** How it ended; output is cut at 4 MiB. */
    public record Outcome(int exitCode, String output, String errors) {
        public boolean succeeded() {
            return exitCode == 0;
        }
    }

    public static Command of(Duration deadline, String... words) {
        return new Command(List.of(words), "", deadline);
    }

    /**
     * Runs it and waits for its end, not for that of programs that it leaves running.
     *
     * @throws CommandFailed when it cannot be started or takes too long; a bad exit status is an {@link Outcome}
     */
    public Outcome run() {
        Process process = start();
        var output = new CommandOutput(process.getInputStream());
        var errors = new CommandOutput(process.getErrorStream());
        Thread.ofVirtual().name("command-input").start(() -> write(process.getOutputStream()));
        try {
            if (!process.waitFor(deadline)) {
                kill(process);
                throw new CommandFailed(
                        words, "took longer than " + deadline.toSeconds() + " s and was killed", process.onExit());
            }
            long end = System.nanoTime() + LAST_WORDS.toNanos();
            return new Outcome(process.exitValue(), output.text(end), errors.text(end));
        } catch (InterruptedException interrupted) {
            kill(process);
            Thread.currentThread().interrupt();
            throw new CommandFailed(words, "was interrupted", process.onExit());
        }
    }

    /** With what it started, which would go on, and hold its output open. */
    private static void kill(Process process) {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** As {@link #run}, and a bad exit status is a {@link CommandFailed} with what the program said. */
    public String runOrThrow() {
        return outputOf(run());
    }

    /** @throws CommandFailed with the program's error output, if that outcome of this command is a failure */
    public String outputOf(Outcome outcome) {
        if (!outcome.succeeded()) {
            String said = outcome.errors().isBlank() ? outcome.output() : outcome.errors();
            throw new CommandFailed(words, "exited with status " + outcome.exitCode() + ": " + said.strip());
        }
        return outcome.output();
    }

    private Process start() {
        try {
            return new ProcessBuilder(words).start();
        } catch (IOException cannotStart) {
            throw new CommandFailed(words, "cannot be started: " + cannotStart.getMessage());
        }
    }

    private void write(OutputStream stream) {
        try (stream) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException ended) {
            // The program did not want its input; its exit status tells the rest.
            return;
        }
    }
}
