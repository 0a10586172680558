package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.model.JsonSpans;
import io.kvorum.model.task.Backoff;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Lists a collection and then watches it on a dedicated virtual thread, and passes on the undecoded JSON of each object. A broken watch
 * resumes at the last resourceVersion; the collection is listed again only if that version has expired.
 */
public final class ListWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ListWatch.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(10));
    private static final int PAGE = 500;

    /** The maximum size of a list response. The server ends a page at 16 MiB of objects. */
    private static final int MAX_PAGE_BYTES = 64 << 20;

    private static final Duration PAGE_DEADLINE = Duration.ofMinutes(2);

    /**
     * The minimum timeout of a watch. The actual timeout is up to twice as long and is derived from the clock's microseconds, so that
     * clients do not all reconnect at once.
     */
    private static final Duration SHORTEST_WATCH = Duration.ofMinutes(5);

    /** A connection is considered dead if the server has not closed the watch this long after its timeout. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** A watch that ends sooner counts as a failure. */
    private static final Duration BRIEF = Duration.ofSeconds(1);

    /**
     * The collection and the form of its objects.
     *
     * @param path may have a query
     */
    public record Source(String path, String listTypes, String watchTypes) {}

    /** Receives the objects on the watch's thread. The array is valid only during the call, and the object starts at the given index. */
    public interface Sink {
        void listStarted();

        void present(byte[] json, int object);

        /** All objects that exist have been passed since {@link #listStarted}. */
        void listEnded();

        void deleted(byte[] json, int object);
    }

    private final KubernetesClient client;
    private final Source source;
    private final Sink sink;
    private final Thread thread;
    private volatile boolean isClosed;
    private volatile @Nullable InputStream open;

    /** The version from which the watch resumes; null while the collection has to be listed. */
    private @Nullable String resourceVersion;

    public ListWatch(KubernetesClient client, Source source, Sink sink) {
        this.client = client;
        this.source = source;
        this.sink = sink;
        this.thread = Thread.ofVirtual().name("watch " + source.path()).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        abort(open);
    }

    private void run() {
        int failures = 0;
        while (!isClosed) {
            long startedNanos = System.nanoTime();
            try {
                if (resourceVersion == null) {
                    list();
                    startedNanos = System.nanoTime();
                }
                watch();
            } catch (IOException | RuntimeException e) { // top-level handler of the thread
                LOG.atDebug().addKeyValue("path", source.path()).setCause(e).log("list or watch failed");
            }
            failures = resourceVersion == null || System.nanoTime() - startedNanos < BRIEF.toNanos() ? failures + 1 : 0;
            try {
                Thread.sleep(BACKOFF.after(failures));
            } catch (InterruptedException e) {
                LOG.atDebug().addKeyValue("path", source.path()).log("watch backoff interrupted");
            }
        }
    }

    private void list() throws IOException {
        sink.listStarted();
        String token = "";
        JsonNode metadata;
        do {
            byte[] page = page("limit=" + PAGE + (token.isEmpty() ? "" : "&continue=" + encode(token)));
            int start = JsonSpans.field(page, 0, "metadata");
            if (start == JsonSpans.NONE) {
                throw new IOException("the response is not a list");
            }
            metadata = Json.parse(new String(page, start, JsonSpans.end(page, start) - start, StandardCharsets.UTF_8));
            int item = JsonSpans.first(page, JsonSpans.field(page, 0, "items"));
            for (; item != JsonSpans.NONE && !isClosed; item = JsonSpans.next(page, JsonSpans.end(page, item))) {
                sink.present(page, item);
            }
            token = metadata.path("continue").asString("");
        } while (!token.isEmpty());
        if (!isClosed) {
            sink.listEnded();
            resourceVersion = metadata.path("resourceVersion").asString("");
        }
    }

    private byte[] page(String query) throws IOException {
        try (InputStream body = open(query, source.listTypes())) {
            CompletableFuture<Boolean> timeout = abortAfter(PAGE_DEADLINE, body);
            try {
                byte[] page = body.readNBytes(MAX_PAGE_BYTES);
                if (!JsonSpans.isComplete(page)) {
                    throw new IOException("the list is incomplete, or longer than " + MAX_PAGE_BYTES + " bytes");
                }
                return page;
            } finally {
                timeout.complete(false);
            }
        }
    }

    private void watch() throws IOException {
        long seconds = SHORTEST_WATCH.toSeconds() + Math.floorMod(System.nanoTime() / 1000, SHORTEST_WATCH.toSeconds());
        String query =
                "watch=true&allowWatchBookmarks=true&timeoutSeconds=" + seconds + "&resourceVersion=" + resourceVersion;
        try (InputStream body = open(query, source.watchTypes())) {
            CompletableFuture<Boolean> timeout = abortAfter(GRACE.plusSeconds(seconds), body);
            try {
                LineReader lines = new LineReader(body);
                while (resourceVersion != null) {
                    byte[] line = lines.next();
                    if (line == null || isClosed) {
                        return;
                    }
                    handle(line);
                }
            } finally {
                timeout.complete(false);
            }
        } catch (StreamedGet.Rejected e) {
            if (e.code() == 410) {
                resourceVersion = null;
            }
            throw e;
        }
    }

    private void handle(byte[] event) {
        int object = JsonSpans.field(event, 0, "object");
        String before = resourceVersion;
        resourceVersion = null; // remains null after an ERROR event or if the receiver throws, which causes a new list
        switch (JsonSpans.rawString(event, JsonSpans.field(event, 0, "type"))) {
            case "ADDED", "MODIFIED" -> sink.present(event, object);
            case "DELETED" -> sink.deleted(event, object);
            case "BOOKMARK" -> {}
            default -> {
                return;
            }
        }
        String reached = JsonSpans.rawString(event, JsonSpans.field(event, object, "metadata", "resourceVersion"));
        resourceVersion = reached.isEmpty() ? before : reached;
    }

    private InputStream open(String query, String accept) throws IOException {
        InputStream body =
                StreamedGet.open(client, source.path() + (source.path().contains("?") ? "&" : "?") + query, accept);
        open = body;
        if (isClosed) {
            abort(body);
        }
        return body;
    }

    /** Closes the response body after the deadline. Completing the returned future with false cancels the timeout. */
    private static CompletableFuture<Boolean> abortAfter(Duration deadline, InputStream body) {
        CompletableFuture<Boolean> timeout =
                new CompletableFuture<Boolean>().completeOnTimeout(true, deadline.toNanos(), TimeUnit.NANOSECONDS);
        var _ = timeout.thenAccept(isExpired -> {
            if (isExpired) {
                Thread.startVirtualThread(() -> abort(body));
            }
        });
        return timeout;
    }

    private static void abort(@Nullable InputStream body) {
        try {
            if (body != null) {
                body.close();
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to close a response");
        }
    }

    public static String encode(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }
}
