package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.model.JsonSpans;
import io.kvorum.model.ListDigest;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Lists a collection and then watches it in a background task, and passes on the undecoded JSON of each object. A broken watch
 * resumes at the last resourceVersion; the collection is listed again if that version has expired or the datastore may have been
 * restored.
 */
public final class ListWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ListWatch.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(10));
    private static final String LIMIT = "limit=500";
    private static final int PAGE_ATTEMPTS = 8;
    private static final Duration CURRENT_LIST_RETRY = Duration.ofSeconds(1);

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

    /** After this many consecutive failures, the servers may have restarted from a backup that reuses resourceVersions. */
    private static final int OUTAGE_FAILURES = 3;

    /** This many consecutive responses with status 404 take about 20 seconds. */
    private static final int LASTING_NOT_FOUND = 8;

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

        /** Returns the {@link ListDigest} of the objects that are present; empty if the sink needs whole lists. */
        default Optional<String> digest() {
            return Optional.empty();
        }

        /** Returns true if a first list from a server without a quorum must be repeated until a server with one responds. */
        default boolean needsCurrentList() {
            return false;
        }

        /** Called with true before such a stale list is passed, and with false after the current list has ended. */
        default void staleness(boolean isStale) {}

        /** Called when the server does not serve the collection. Returns false if the sink expects that, as for an optional kind. */
        default boolean notFound() {
            return false;
        }
    }

    /** An object that the sink cannot process. The cause is stored data, so it counts as a failure of the environment. */
    private static final class UnusableObject extends RuntimeException {
        UnusableObject(RuntimeException cause) {
            super("cannot process an object: " + cause, cause);
        }
    }

    /** @param digest present if the page has only the changed objects */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Page(byte[] json, Optional<String> digest) {}

    private final KubernetesClient client;
    private final Sink sink;
    private final BackgroundTask task;
    private volatile @Nullable InputStream open;
    /** The source of the next run. */
    private volatile Source wanted;

    private Source source;

    /** The version from which the watch resumes; null while the collection has to be listed. */
    private @Nullable String resourceVersion;
    /** The last version that the sink has reached, even if the watch cannot resume from it; empty to request a whole list. */
    private String knownVersion = "";

    /** The number of consecutive runs in which the collection was unavailable or the watch was brief. */
    private int failures;
    /** The number of failed requests since the last successful one. */
    private int failedRequests;
    /** The number of responses with status 404 since the last successful one. */
    private int notFoundResponses;
    /** Set while the server's history may differ from the one that led to {@link #resourceVersion}. */
    private boolean mayHaveDiverged;

    public ListWatch(KubernetesClient client, Source source, Sink sink) {
        this.client = client;
        this.source = source;
        this.wanted = source;
        this.sink = sink;
        this.task = BackgroundTask.named("list-watch")
                .subject(source.path())
                .every(() -> sink.needsCurrentList() ? CURRENT_LIST_RETRY : BACKOFF.after(failures))
                .backoff(BACKOFF.first(), BACKOFF.most())
                .expecting(StreamedGet.Rejected.class, UnusableObject.class)
                .build(this::run);
    }

    public void start() {
        task.start();
    }

    /** Continues with another version of the collection. The sink keeps its objects until the new list has ended. */
    void moveTo(Source other) {
        wanted = other;
        abort(open);
        task.wake();
    }

    /** Does not wait for the task, so a sink may call it. */
    @Override
    public void close() {
        task.cancel();
        abort(open);
    }

    /** Reports only problems of this collection. An outage of the API affects all watches at once, and other components report it. */
    private void run() throws StreamedGet.Rejected {
        long startedNanos = System.nanoTime();
        if (!source.equals(wanted)) {
            source = wanted;
            resourceVersion = null;
            knownVersion = "";
            failures = 0;
        }
        try {
            if (sink.needsCurrentList() && !listCurrent()) {
                return;
            }
            if (resourceVersion == null || mayHaveDiverged) {
                listUnlessStale();
                startedNanos = System.nanoTime();
            }
            watch();
        } catch (IOException | KubernetesClientException e) {
            if (e instanceof StreamedGet.Rejected rejected && (rejected.code() == 401 || rejected.code() == 403)) {
                throw rejected;
            }
            if (e instanceof StreamedGet.Rejected rejected && rejected.code() == 404) {
                reportNotFound();
            }
            boolean isOverloaded = e instanceof StreamedGet.Rejected rejected && rejected.code() == 429;
            mayHaveDiverged |= !isOverloaded && ++failedRequests >= OUTAGE_FAILURES;
            LOG.atDebug().addKeyValue("path", source.path()).setCause(e).log("list or watch failed");
        }
        failures = resourceVersion == null || System.nanoTime() - startedNanos < BRIEF.toNanos() ? failures + 1 : 0;
    }

    private void reportNotFound() {
        if ((sink.notFound() || resourceVersion != null) && ++notFoundResponses == LASTING_NOT_FOUND) {
            LOG.atWarn().addKeyValue("path", source.path()).log("a watched resource is not served, retrying");
        }
    }

    /** Returns false if the server has no quorum. Its objects are then passed only if none are known. */
    private boolean listCurrent() throws IOException {
        try {
            list(false);
        } catch (StreamedGet.Stale e) {
            if (resourceVersion == null) {
                sink.staleness(true);
                list(true);
            }
            return false;
        }
        if (task.isClosed()) {
            return false;
        }
        mayHaveDiverged = false;
        sink.staleness(false);
        return true;
    }

    /** Keeps the known objects instead of those of a server without a quorum, which may be older. */
    private void listUnlessStale() throws IOException {
        try {
            list(resourceVersion == null);
            mayHaveDiverged = false;
        } catch (StreamedGet.Stale e) {
            LOG.atDebug().addKeyValue("path", source.path()).log("ignoring a stale list");
        }
    }

    /** Asks only for the changed objects if it can. The digest then shows whether any were deleted, or a backup was restored. */
    private void list(boolean acceptsStale) throws IOException {
        String since = knownVersion.isEmpty() || sink.digest().isEmpty()
                ? ""
                : "&" + ListDigest.PARAMETER + "=" + encode(knownVersion);
        Page page = task.idle(() -> page(LIMIT + since, acceptsStale)); // a page has its own deadline
        resourceVersion = null;
        knownVersion = "";
        if (page.digest().isEmpty()) {
            passAll(page);
        } else {
            JsonNode metadata = pass(page);
            if (page.digest().equals(sink.digest())) {
                reached(metadata.path("resourceVersion").asString(""));
            } else {
                passAll(task.idle(() -> page(LIMIT, acceptsStale)));
            }
        }
    }

    private void passAll(Page first) throws IOException {
        sink.listStarted();
        JsonNode metadata = pass(first);
        while (!metadata.path("continue").asString("").isEmpty()) {
            String query =
                    LIMIT + "&continue=" + encode(metadata.path("continue").asString(""));
            metadata = pass(task.idle(() -> nextPage(query)));
        }
        if (!task.isClosed()) {
            sink.listEnded();
            reached(metadata.path("resourceVersion").asString(""));
        }
    }

    /** Passes the objects of a page to the sink, and returns the page's metadata. */
    private JsonNode pass(Page page) throws IOException {
        byte[] json = page.json();
        int start = JsonSpans.field(json, 0, "metadata");
        if (start == JsonSpans.NONE) {
            throw new IOException("the response is not a list");
        }
        int item = JsonSpans.first(json, JsonSpans.field(json, 0, "items"));
        for (; item != JsonSpans.NONE && !task.isClosed(); item = JsonSpans.next(json, JsonSpans.end(json, item))) {
            try {
                sink.present(json, item);
            } catch (RuntimeException e) {
                throw new UnusableObject(e);
            }
        }
        return Json.parse(new String(json, start, JsonSpans.end(json, start) - start, StandardCharsets.UTF_8));
    }

    private void reached(String version) {
        resourceVersion = version;
        knownVersion = version;
    }

    /** Repeats a request that an overloaded server rejects, because starting the list again would add to the load. */
    private Page nextPage(String query) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return page(query, true); // It has the revision of the first page.
            } catch (StreamedGet.Rejected e) {
                if (e.code() != 429 || attempt == PAGE_ATTEMPTS || task.isClosed()) {
                    throw e;
                }
            }
            try {
                Thread.sleep(BACKOFF.after(attempt));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted during a list");
            }
        }
    }

    private Page page(String query, boolean acceptsStale) throws IOException {
        StreamedGet.Response response = open(query, source.listTypes(), acceptsStale);
        try (InputStream body = response.body()) {
            CompletableFuture<Boolean> timeout = abortAfter(PAGE_DEADLINE, body);
            try {
                byte[] page = body.readNBytes(MAX_PAGE_BYTES);
                if (!JsonSpans.isComplete(page)) {
                    throw new IOException("the list is incomplete, or longer than " + MAX_PAGE_BYTES + " bytes");
                }
                return new Page(
                        page,
                        response.headers().apply(ListDigest.HEADER).stream().findFirst());
            } finally {
                timeout.complete(false);
            }
        }
    }

    private void watch() throws IOException {
        long seconds = SHORTEST_WATCH.toSeconds() + Math.floorMod(System.nanoTime() / 1000, SHORTEST_WATCH.toSeconds());
        String query =
                "watch=true&allowWatchBookmarks=true&timeoutSeconds=" + seconds + "&resourceVersion=" + resourceVersion;
        try (InputStream body = open(query, source.watchTypes(), true).body()) {
            CompletableFuture<Boolean> timeout = abortAfter(GRACE.plusSeconds(seconds), body);
            try {
                task.progressed();
                LineReader lines = new LineReader(body);
                while (resourceVersion != null) {
                    Optional<byte[]> line = task.idle(() -> Optional.ofNullable(lines.next()));
                    if (line.isEmpty() || task.isClosed()) {
                        return;
                    }
                    try {
                        handle(line.get());
                    } catch (RuntimeException e) {
                        throw new UnusableObject(e);
                    }
                }
            } finally {
                timeout.complete(false);
            }
        } catch (StreamedGet.Rejected e) {
            if (e.code() == 410) {
                resourceVersion = null;
            }
            mayHaveDiverged |= e.code() == 504; // the server is behind this client
            throw e;
        }
    }

    private void handle(byte[] event) {
        int object = JsonSpans.field(event, 0, "object");
        String before = knownVersion;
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
        reached(reached.isEmpty() ? before : reached);
    }

    private StreamedGet.Response open(String query, String accept, boolean acceptsStale) throws IOException {
        StreamedGet.Response response = StreamedGet.open(
                client, source.path() + (source.path().contains("?") ? "&" : "?") + query, accept, acceptsStale);
        open = response.body();
        failedRequests = 0;
        if (notFoundResponses >= LASTING_NOT_FOUND) {
            LOG.atInfo().addKeyValue("path", source.path()).log("a watched resource is served again");
        }
        notFoundResponses = 0;
        if (task.isClosed() || !source.equals(wanted)) {
            abort(response.body());
        }
        return response;
    }

    /** Closes the response body after the deadline. Completing the returned future with false cancels the timeout. */
    private static CompletableFuture<Boolean> abortAfter(Duration deadline, InputStream body) {
        CompletableFuture<Boolean> timeout =
                new CompletableFuture<Boolean>().completeOnTimeout(true, deadline.toNanos(), TimeUnit.NANOSECONDS);
        var _ = timeout.thenAccept(isExpired -> {
            if (isExpired) {
                Threads.start("watch-timeout", () -> abort(body));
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
