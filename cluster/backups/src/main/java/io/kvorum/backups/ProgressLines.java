package io.kvorum.backups;

import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends an operation's steps to the command. The operation continues if the command has gone. Thread-safe. */
final class ProgressLines implements Consumer<String> {
    private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);

    private final OutputStream out;
    private final Map<String, Long> sentNanos = new HashMap<>();
    private boolean isGone;

    ProgressLines(OutputStream out) {
        this.out = out;
    }

    @Override
    public synchronized void accept(String step) {
        long now = System.nanoTime();
        String line = BackupFailed.oneLine(step);
        sentNanos.values().removeIf(sent -> now - sent > REPEAT_AFTER.toNanos());
        if (!line.isEmpty() && sentNanos.putIfAbsent(line, now) == null) {
            send(JsonMapper.shared().createObjectNode().put("step", line));
        }
    }

    synchronized void send(JsonNode line) {
        try {
            if (!isGone) {
                out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                out.flush();
            }
        } catch (IOException _) {
            isGone = true;
        }
    }
}
