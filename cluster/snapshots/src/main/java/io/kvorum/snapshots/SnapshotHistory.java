package io.kvorum.snapshots;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The time of the last upload and the result of the last restore test, kept in a file so that they survive a restart. The file is read on
 * first use, and written only when a value changes. Thread-safe.
 */
final class SnapshotHistory {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotHistory.class);

    private final Path file;
    /** Orders the writes of the file. Readers take it only for the first read. */
    private final ReentrantLock writing = new ReentrantLock();

    private volatile @Nullable State state;

    private record State(Optional<Instant> upload, Optional<RestoreTestResult> restoreTest) {
        static final State EMPTY = new State(Optional.empty(), Optional.empty());
    }

    SnapshotHistory(Path file) {
        this.file = file;
    }

    Optional<Instant> upload() {
        return state().upload();
    }

    Optional<RestoreTestResult> restoreTest() {
        return state().restoreTest();
    }

    void recordUpload(Optional<Instant> newest) {
        update(old -> new State(newest, old.restoreTest()));
    }

    void recordRestoreTest(RestoreTestResult result) {
        update(old -> new State(old.upload(), Optional.of(result)));
    }

    private State state() {
        State known = state;
        return known == null ? update(UnaryOperator.identity()) : known;
    }

    private State update(UnaryOperator<State> change) {
        writing.lock();
        try {
            State known = state;
            State old = known == null ? read() : known;
            State next = change.apply(old);
            state = next;
            if (!next.equals(old)) {
                write(next);
            }
            return next;
        } finally {
            writing.unlock();
        }
    }

    private State read() {
        try {
            JsonNode tree = JsonMapper.shared().readTree(Files.readAllBytes(file));
            return new State(
                    tree.optional("upload").map(time -> Instant.parse(time.asString())),
                    tree.optional("restoreTest").map(SnapshotHistory::restoreTestOf));
        } catch (NoSuchFileException e) {
            return State.EMPTY;
        } catch (IOException | JacksonException | DateTimeException | IllegalArgumentException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log("ignoring an unreadable snapshot history");
            return State.EMPTY;
        }
    }

    private static RestoreTestResult restoreTestOf(JsonNode test) {
        return new RestoreTestResult(
                Instant.parse(test.path("time").asString("")),
                test.path("snapshot").asString(""),
                RestoreTestResult.Outcome.valueOf(test.path("outcome").asString("")),
                test.path("message").asString(""));
    }

    private void write(State next) {
        ObjectNode tree = JsonMapper.shared().createObjectNode();
        next.upload().ifPresent(time -> tree.put("upload", time.toString()));
        next.restoreTest()
                .ifPresent(test -> tree.putObject("restoreTest")
                        .put("time", test.time().toString())
                        .put("snapshot", test.snapshot())
                        .put("outcome", test.outcome().name())
                        .put("message", test.message()));
        try {
            AtomicFile.write(file, tree + "\n", "rw-------");
        } catch (UncheckedIOException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to save the snapshot history");
        }
    }
}
