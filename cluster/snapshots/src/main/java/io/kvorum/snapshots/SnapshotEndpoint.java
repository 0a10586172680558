package io.kvorum.snapshots;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.SaveInProgress;
import io.kvorum.snapshot.catalogue.SaveProgress;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshots.SnapshotMessages.Request;
import io.kvorum.snapshots.SnapshotMessages.RestoreRequest;
import io.kvorum.snapshots.SnapshotMessages.RestoreResult;
import io.kvorum.snapshots.SnapshotMessages.Result;
import io.kvorum.snapshots.SnapshotMessages.S3;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code POST /db/snapshot} of K3s's supervisor: {@code {"operation": "save"|"list"|"delete"|"prune", ...}}. The caller must have
 * authenticated the request as a server or an administrator. Thread-safe.
 */
public final class SnapshotEndpoint implements Endpoint {
    public static final String PATH = "/db/snapshot";
    /** A client that accepts this type gets progress: one JSON document per line, the last of which is the result. */
    static final String LINES = "application/x-ndjson";

    /** The response field with the reason for an S3 failure. */
    public static final String BUCKET_FAILURE = "bucketFailure";

    private static final int MAX_BYTES = 1 << 16;
    private static final Duration PROGRESS_PAUSE = Duration.ofMillis(500);

    private final SnapshotService service;
    private final String node;

    public SnapshotEndpoint(SnapshotService service, String node) {
        this.service = service;
        this.node = node;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        byte[] body = exchange.body().readNBytes(MAX_BYTES);
        boolean wantsLines =
                LINES.equals(exchange.requestHeaders().first("Accept").orElse(""));
        try {
            Request request = ServerJson.read(body, Request.class);
            if (wantsLines) {
                answerInLines(exchange, request, body);
            } else {
                ServerJson.respond(exchange, 200, carryOut(request, body, (step, done) -> {}));
            }
        } catch (JacksonException e) {
            ServerJson.respond(exchange, 400, status(400, "the request is not JSON: " + e.getOriginalMessage()));
        } catch (SnapshotOperationFailed | IllegalArgumentException e) {
            ServerJson.respond(exchange, 400, status(400, String.valueOf(e.getMessage())));
        } catch (SaveInProgress e) {
            ServerJson.respond(exchange, 409, status(409, String.valueOf(e.getMessage())));
        } catch (SnapshotDamaged | SnapshotInaccessible | StoreException e) {
            ServerJson.respond(exchange, 500, status(500, String.valueOf(e.getMessage())));
        }
    }

    private Object carryOut(Request request, byte[] body, SaveProgress progress) {
        Optional<Path> directory =
                Optional.of(request.dir()).filter(each -> !each.isEmpty()).map(Path::of);
        return switch (request.operation()) {
            case "save" -> save(request, directory, progress);
            case "list" -> list(request, directory);
            case "restore-namespace" -> restoreNamespace(ServerJson.read(body, RestoreRequest.class));
            case "delete" ->
                result(
                        null,
                        service.delete(request.name(), directory),
                        service.deleteInBucket(request.name(), bucket(request)));
            case "prune" -> {
                int keep = retention(request).orElse(service.settings().retention());
                yield result(
                        null,
                        service.prune(prefix(request), keep, directory),
                        service.pruneBucket(prefix(request), keep, bucket(request)));
            }
            default -> throw new IllegalArgumentException("unknown operation \"%s\"".formatted(request.operation()));
        };
    }

    private RestoreResult restoreNamespace(RestoreRequest request) {
        if (request.file().isEmpty()) {
            throw new IllegalArgumentException("the request names no file");
        }
        return service.restoreNamespace(Path.of(request.file()), request.namespace(), request.dryRun());
    }

    private ObjectNode list(Request request, Optional<Path> directory) {
        ServerBucket.Result there = service.listBucket(bucket(request));
        ObjectNode list = SnapshotObjects.list(service.list(directory), there.snapshots(), node);
        there.failure().ifPresent(reason -> list.put(BUCKET_FAILURE, reason));
        return list;
    }

    private static BucketRequest bucket(Request request) {
        S3 s3 = Objects.requireNonNullElse(request.s3(), new S3(null, Map.of()));
        return new BucketRequest(Optional.ofNullable(s3.enabled()), S3Options.of(new TreeMap<>(s3.options())));
    }

    private Result save(Request request, Optional<Path> directory, SaveProgress progress) {
        var wanted = new SnapshotRequest(
                prefix(request),
                directory,
                Optional.ofNullable(request.compress()),
                retention(request),
                bucket(request),
                false);
        SnapshotService.Saved saved = service.save(wanted, progress);
        return result(saved.snapshot(), saved.deleted(), saved.bucket());
    }

    private static String prefix(Request request) {
        return request.name().stream()
                .findFirst()
                .filter(name -> !name.isEmpty())
                .orElse(SnapshotService.ON_DEMAND);
    }

    private static Optional<Integer> retention(Request request) {
        if (request.retention() != null && request.retention() < 0) {
            throw new IllegalArgumentException("the retention must not be negative");
        }
        return Optional.ofNullable(request.retention());
    }

    /** Combines the local result with that in S3. */
    private static Result result(
            @Nullable SavedSnapshot created, List<SavedSnapshot> deleted, ServerBucket.Result bucket) {
        return new Result(
                created == null ? List.of() : List.of(created.name().text()),
                Stream.concat(
                                deleted.stream().map(each -> each.name().text()),
                                bucket.snapshots().stream()
                                        .map(each -> each.name().text()))
                        .distinct()
                        .toList(),
                created == null ? "" : created.file().toAbsolutePath().toString(),
                created == null ? "" : created.warning().orElse(""),
                bucket.failure().orElse(""));
    }

    /** Responds with progress lines. The last line reports any failure, because the status code has already been sent by then. */
    private void answerInLines(Exchange exchange, Request request, byte[] body) throws IOException {
        exchange.responseHeaders().set("Content-Type", LINES);
        try (OutputStream out = exchange.respond(200)) {
            var progress = new Lines(out);
            Object last;
            try {
                last = carryOut(request, body, progress);
            } catch (SnapshotOperationFailed
                    | IllegalArgumentException
                    | SaveInProgress
                    | SnapshotDamaged
                    | SnapshotInaccessible
                    | JacksonException
                    | StoreException e) {
                last = status(500, String.valueOf(e.getMessage()));
            }
            progress.line(last);
        }
    }

    /** Streams progress lines. The save continues if the client disconnects. Not thread-safe. */
    private static final class Lines implements SaveProgress {
        private final OutputStream out;
        private SaveProgress.Step step = Step.WRITING;
        private long nextAt = System.nanoTime() + PROGRESS_PAUSE.toNanos();

        Lines(OutputStream out) {
            this.out = out;
        }

        @Override
        public void reached(Step now, long done) {
            if (now == step && (done & 0xff) != 0) {
                return;
            }
            if (now != step || System.nanoTime() > nextAt) {
                step = now;
                nextAt = System.nanoTime() + PROGRESS_PAUSE.toNanos();
                line(new SnapshotClient.Progress(now.name().toLowerCase(java.util.Locale.ROOT), done));
            }
        }

        void line(Object document) {
            try {
                out.write(ServerJson.write(document));
                out.write('\n');
                out.flush();
            } catch (IOException e) {
                nextAt = Long.MAX_VALUE;
            }
        }
    }

    private static ObjectNode status(int code, String message) {
        return JsonMapper.shared()
                .createObjectNode()
                .put("apiVersion", "v1")
                .put("kind", "Status")
                .put("status", "Failure")
                .put("message", message)
                .put("code", code);
    }
}
