package io.kvorum.process;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * An external command with its arguments, input and deadline. It runs in the C locale, because callers parse its output. Not for frequent
 * use. Immutable.
 */
public final class Command {
    public static final String SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

    private static final long MAX_READ_INTERVAL_MILLIS = 100;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
    private static final Duration KILL_WAIT = Duration.ofSeconds(10);

    private final List<String> words;
    private final String input;
    private final Duration deadline;
    private final Consumer<ProcessBuilder> setup;

    public Command(List<String> words, String input, Duration deadline) {
        this(words, input, deadline, _ -> {});
    }

    private Command(List<String> words, String input, Duration deadline, Consumer<ProcessBuilder> setup) {
        this.words = List.copyOf(words);
        this.input = input;
        this.deadline = deadline;
        this.setup = setup;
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

    public List<String> words() {
        return words;
    }

    /** Adds variables to the environment. They may override the locale. */
    public Command withEnvironment(Map<String, String> variables) {
        Map<String, String> copy = Map.copyOf(variables);
        return with(builder -> builder.environment().putAll(copy));
    }

    /** Passes on no variable of this process, whose environment may hold tokens and S3 credentials. */
    public Command withOnlyEnvironment(Map<String, String> variables) {
        return with(builder -> builder.environment().keySet().retainAll(Set.of("LC_ALL")))
                .withEnvironment(variables);
    }

    public Command inDirectory(Path directory) {
        return with(builder -> builder.directory(directory.toFile()));
    }

    /** Lets the command read the standard input of this process. */
    public Command withInheritedInput() {
        return with(builder -> builder.redirectInput(ProcessBuilder.Redirect.INHERIT));
    }

    private Command with(Consumer<ProcessBuilder> step) {
        return new Command(words, input, deadline, setup.andThen(step));
    }

    /**
     * Runs the command and waits for it to exit, but not for its background children.
     *
     * @throws CommandFailed if it cannot be started, times out or is interrupted; a non-zero exit status is an {@link Outcome}
     */
    public Outcome run() {
        Process process = start();
        try {
            return await(process, CommandOutput.kept(process.getInputStream()), () -> {});
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CommandFailed(words, "was interrupted", false, process.onExit());
        }
    }

    /**
     * Like {@link #run}, for a command that runs long or writes much. If the command is killed, waits up to 10 s for its end.
     *
     * @param lines receives each line of the standard output on the calling thread; the outcome's output is empty
     * @param check runs several times a second; an exception from it or from {@code lines} kills the command
     */
    public Outcome stream(Consumer<String> lines, Runnable check) throws InterruptedException {
        Process process = start();
        try {
            return await(process, CommandOutput.byLine(process.getInputStream(), lines), check);
        } finally {
            var _ = process.waitFor(KILL_WAIT);
        }
    }

    public Outcome stream(Consumer<String> lines) throws InterruptedException {
        return stream(lines, () -> {});
    }

    /** Like {@link #run}, but a non-zero exit status throws {@link CommandFailed} with the command's output. */
    public String runOrThrow() {
        return outputOf(run());
    }

    /** @throws CommandFailed with the program's error output, if {@code outcome} is a failure */
    public String outputOf(Outcome outcome) {
        if (!outcome.succeeded()) {
            String reason = outcome.errors().isBlank() ? outcome.output() : outcome.errors();
            throw new CommandFailed(words, "exited with status " + outcome.exitCode() + ": " + reason.strip());
        }
        return outcome.output();
    }

    private Process start() {
        var builder = new ProcessBuilder(words);
        builder.environment().put("LC_ALL", "C");
        setup.accept(builder);
        try {
            return builder.start();
        } catch (IOException cannotStart) {
            throw new CommandFailed(words, "cannot be started: " + cannotStart.getMessage());
        }
    }

    /** Empties the pipes on the calling thread, because another thread may not run in time on an overloaded host. */
    private Outcome await(Process process, CommandOutput output, Runnable check) throws InterruptedException {
        var errors = CommandOutput.kept(process.getErrorStream());
        long start = System.nanoTime();
        long lastCheck = start;
        long intervalMillis = 1;
        try {
            sendInput(process);
            while (!process.waitFor(Duration.ofMillis(intervalMillis))) {
                long now = System.nanoTime();
                if (Duration.ofNanos(now - start).compareTo(deadline) >= 0) {
                    String reason = "took longer than " + deadline.toSeconds() + " s and was killed";
                    throw new CommandFailed(words, reason, true, process.onExit());
                }
                if (now - lastCheck >= CHECK_INTERVAL.toNanos()) {
                    lastCheck = now;
                    check.run();
                }
                boolean isWriting = output.readAvailable() + errors.readAvailable() > 0;
                intervalMillis = isWriting ? 1 : Math.min(2 * intervalMillis, MAX_READ_INTERVAL_MILLIS);
            }
            return new Outcome(process.exitValue(), output.finish(), errors.finish());
        } catch (IOException unreadable) {
            throw new CommandFailed(
                    words, "has unreadable output: " + unreadable.getMessage(), false, process.onExit());
        } finally {
            if (process.isAlive()) {
                kill(process.toHandle());
            }
        }
    }

    private void sendInput(Process process) {
        Runnable send = () -> {
            try (OutputStream stream = process.getOutputStream()) {
                stream.write(input.getBytes(StandardCharsets.UTF_8));
            } catch (IOException _) {
                // The command closed its input; its exit status shows any failure.
            }
        };
        if (input.isEmpty()) {
            send.run();
        } else {
            Threads.startPlatform("command-input", send);
        }
    }

    /** Kills the process and its descendants. {@link Process#destroyForcibly} would wait for a blocked write of the input. */
    private static void kill(ProcessHandle process) {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
