package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CommandTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private static Command shell(Duration deadline, String script) {
        return Command.of(deadline, "sh", "-c", script);
    }

    private static void end(String pid) {
        ProcessHandle.of(Long.parseLong(pid.strip())).ifPresent(ProcessHandle::destroyForcibly);
    }

    @Test
    void aCommandDoesNotWaitForItsBackgroundChildren() {
        Command.Outcome outcome =
                shell(LONG, "sleep 300 & echo $!; sleep 1; echo started >&2").run();

        end(outcome.output());
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.output()).matches("[0-9]+\n");
        assertThat(outcome.errors()).isEqualTo("started\n");
    }

    @Test
    void aCommandThatTimesOutIsKilledWithItsChildren(@TempDir Path directory) throws IOException {
        Path pid = directory.resolve("pid");
        Command slow = shell(Duration.ofSeconds(2), "sleep 300 & echo $! >" + pid + "; sleep 300");

        assertThatThrownBy(slow::run).isInstanceOf(CommandFailed.class).hasMessageContaining("longer than 2 s");

        String started = Files.readString(pid).strip();
        shell(Duration.ofSeconds(20), "while readlink /proc/%s/exe; do sleep 0.1; done".formatted(started))
                .runOrThrow();
    }

    @Test
    void outputIsCompleteWhileNoVirtualThreadCanRun() {
        var isBusy = new AtomicBoolean(true);
        for (int i = 0; i < 1000; i++) {
            Thread.startVirtualThread(() -> {
                while (isBusy.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        try {
            assertThat(shell(LONG, "echo result; echo warning >&2").run())
                    .isEqualTo(new Command.Outcome(0, "result\n", "warning\n"));
        } finally {
            isBusy.set(false);
        }
    }

    @Test
    void endlessOutputDoesNotPreventTheTimeout() {
        assertThatThrownBy(Command.of(Duration.ofSeconds(1), "yes")::run).hasMessageContaining("longer than 1 s");
    }

    @Test
    void aKilledCommandCanBeAwaited(@TempDir Path directory) throws IOException {
        Path pid = directory.resolve("pid");
        Command slow = shell(Duration.ofSeconds(2), "echo $$ >" + pid + "; exec sleep 300");
        CommandFailed failure = catchThrowableOfType(CommandFailed.class, slow::run);

        failure.awaitEnd();

        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())))
                .isEmpty();
    }

    @Test
    void inputAndLargeOutputArePassedThrough() {
        String input = "0123456789".repeat(100_000);

        Command.Outcome outcome = new Command(List.of("cat"), input, LONG).run();

        assertThat(outcome.output()).isEqualTo(input);
    }

    @Test
    void inputThatNobodyReadsDoesNotPreventTheTimeout() {
        var command = new Command(List.of("sh", "-c", "sleep 300; true"), "x".repeat(1 << 20), Duration.ofSeconds(1));

        CommandFailed failure = catchThrowableOfType(CommandFailed.class, command::run);

        assertThat(failure.isTimeout()).isTrue();
        assertThat(failure.reason()).isEqualTo("took longer than 1 s and was killed");
    }

    @Test
    void aMissingProgramIsNotATimeoutAndItsReasonOmitsTheArguments() {
        CommandFailed failure = catchThrowableOfType(CommandFailed.class, Command.of(LONG, "/missing", "sesame")::run);

        assertThat(failure.isTimeout()).isFalse();
        assertThat(failure.reason()).startsWith("cannot be started").doesNotContain("sesame");
    }

    @Test
    void outputIsTruncatedAt4MiB() {
        assertThat(shell(LONG, "head -c 5000000 /dev/zero").runOrThrow().length())
                .isEqualTo(4 << 20);
    }

    @Test
    void variablesAreAddedToTheEnvironmentOrReplaceIt() {
        Command env = Command.of(LONG, "env");

        assertThat(env.withEnvironment(Map.of("SHOP", "1")).runOrThrow().lines())
                .contains("SHOP=1", "LC_ALL=C", "PATH=" + System.getenv("PATH"));
        assertThat(env.withOnlyEnvironment(Map.of("SHOP", "1")).runOrThrow().lines())
                .containsExactlyInAnyOrder("SHOP=1", "LC_ALL=C");
    }

    @Test
    void aCommandRunsInItsDirectory(@TempDir Path directory) throws IOException {
        assertThat(Command.of(LONG, "pwd").inDirectory(directory).runOrThrow())
                .isEqualTo(directory.toRealPath() + "\n");
    }

    @Test
    void streamedLinesAreWholeAndBounded() throws InterruptedException {
        List<String> lines = new ArrayList<>();

        Command.Outcome outcome =
                shell(LONG, "seq 50000; head -c 17000000 /dev/zero; printf '\\n\\nlast'; echo warning >&2").stream(
                        lines::add);

        assertThat(outcome).isEqualTo(new Command.Outcome(0, "", "warning\n"));
        assertThat(lines.subList(0, 50_000))
                .isEqualTo(IntStream.rangeClosed(1, 50_000)
                        .mapToObj(Integer::toString)
                        .toList());
        assertThat(lines.stream().skip(50_000).map(String::length)).containsExactly(16 << 20, 0, 4);
    }

    @Test
    void aFailedCheckEndsTheCommand() {
        List<String> pids = new ArrayList<>();
        var failure = new IllegalStateException("the disk is full");

        assertThatThrownBy(() -> shell(LONG, "echo $$; exec sleep 300").stream(pids::add, () -> {
                    if (!pids.isEmpty()) {
                        throw failure;
                    }
                }))
                .isSameAs(failure);

        assertThat(ProcessHandle.of(Long.parseLong(pids.getFirst()))).isEmpty();
    }

    @Test
    void anInterruptEndsAStreamedCommand() {
        List<String> pids = new ArrayList<>();

        assertThatThrownBy(() -> shell(LONG, "echo $$; exec sleep 300").stream(pid -> {
                    pids.add(pid);
                    Thread.currentThread().interrupt();
                }))
                .isInstanceOf(InterruptedException.class);

        assertThat(ProcessHandle.of(Long.parseLong(pids.getFirst()))).isEmpty();
    }

    @Test
    void anInterruptedRunKeepsTheInterruptStatus() {
        Thread.currentThread().interrupt();

        CommandFailed failure = catchThrowableOfType(CommandFailed.class, Command.of(LONG, "sleep", "300")::run);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).hasMessage("command sleep 300 was interrupted");
        failure.awaitEnd();
    }
}
