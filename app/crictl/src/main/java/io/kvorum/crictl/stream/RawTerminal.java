package io.kvorum.crictl.stream;

import io.kvorum.crictl.session.Failure;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Puts the terminal on standard input into raw mode, and restores it on close. Opened by one thread, and closed by that thread or by a
 * shutdown hook.
 */
public final class RawTerminal implements AutoCloseable {
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration STTY_LIMIT = Duration.ofSeconds(5);

    /** Receives each new terminal size. */
    interface SizeListener {
        void resized(TerminalSize size) throws IOException;
    }

    private final String before;
    private final Thread restorer = new Thread(this::restore, "terminal-restorer");
    private volatile boolean closed;

    private RawTerminal(String before) {
        this.before = before;
    }

    public static RawTerminal open() throws InterruptedException {
        String before = stty("-g").orElseThrow(() -> new Failure("input is not a terminal: omit --tty"));
        RawTerminal terminal = new RawTerminal(before);
        Runtime.getRuntime().addShutdownHook(terminal.restorer);
        stty("raw", "-echo");
        return terminal;
    }

    /** Reports the current size and each change, until closed. Blocks. */
    void follow(SizeListener listener) {
        Optional<TerminalSize> told = Optional.empty();
        try {
            while (!closed) {
                Optional<TerminalSize> size = size();
                if (size.isPresent() && !size.equals(told)) {
                    listener.resized(size.get());
                    told = size;
                }
                Thread.sleep(LOOK);
            }
        } catch (IOException gone) {
            // the command has exited
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<TerminalSize> size() throws InterruptedException {
        return stty("size").filter(text -> text.matches("\\d+ \\d+")).map(text -> {
            String[] words = text.split(" ", 2);
            return new TerminalSize(Integer.parseInt(words[0]), Integer.parseInt(words[1]));
        });
    }

    /** The output of stty; empty if standard input is not a terminal. */
    private static Optional<String> stty(String... arguments) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            var output = new StringBuilder();
            Command.Outcome outcome = new Command(command, "", STTY_LIMIT).withInheritedInput().stream(output::append);
            return outcome.succeeded() ? Optional.of(output.toString().strip()) : Optional.empty();
        } catch (CommandFailed _) {
            return Optional.empty();
        }
    }

    private void restore() {
        try {
            stty(before);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed = true;
        restore();
        try {
            Runtime.getRuntime().removeShutdownHook(restorer);
        } catch (IllegalStateException ending) {
            // the process is exiting and restores the terminal a second time, which is harmless
        }
    }
}
