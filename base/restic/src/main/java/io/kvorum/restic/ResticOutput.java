package io.kvorum.restic;

import io.kvorum.model.task.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the output of one restic process with bounded memory. One thread creates and awaits it. */
final class ResticOutput {
    private static final Logger LOG = LoggerFactory.getLogger(ResticOutput.class);
    private static final int MAX_LINE_CHARS = 16 << 20;
    private static final int MAX_ERROR_CHARS = 2000;

    private final List<Thread> readers;
    private final StringBuilder errors = new StringBuilder();

    ResticOutput(Process process, Consumer<JsonNode> messages) {
        readers = List.of(
                read(
                        process.inputReader(StandardCharsets.UTF_8),
                        line -> parse(line).ifPresent(messages)),
                read(process.errorReader(StandardCharsets.UTF_8), this::addError));
    }

    /** Waits for the end of the output, and returns the first errors. */
    String await() throws InterruptedException {
        for (Thread reader : readers) {
            var _ = reader.join(Duration.ofMinutes(1));
        }
        return BackupFailed.oneLine(errors.toString());
    }

    private void addError(String line) {
        if (errors.length() < MAX_ERROR_CHARS) {
            errors.append(BackupFailed.oneLine(parse(line)
                            .map(json -> json.findPath("message").asString(line))
                            .orElse(line)))
                    .append(' ');
        }
    }

    private static Optional<JsonNode> parse(String line) {
        try {
            return line.startsWith("{") ? Optional.of(JsonMapper.shared().readTree(line)) : Optional.empty();
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    private static Thread read(BufferedReader reader, Consumer<String> lines) {
        return Threads.startPlatform("restic-output", () -> {
            var line = new StringBuilder();
            try (reader) {
                for (int next = reader.read(); next >= 0; next = reader.read()) {
                    if (next == '\n') {
                        lines.accept(line.toString());
                        line.setLength(0);
                    } else if (line.length() < MAX_LINE_CHARS) {
                        line.append((char) next);
                    }
                }
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("the output of a killed restic was closed");
            }
        });
    }
}
