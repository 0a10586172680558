package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the metadata of all objects of one resource on a virtual thread of its own: asks for PartialObjectMetadata and
 * is content with whole objects. Tells its listener one change at a time.
 */
public final class MetadataWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataWatch.class);
    private static final Duration BRIEF = Duration.ofSeconds(1);
    private static final int PAGE = 500;
    /** Metadata alone, or whole objects from a server that has nothing else. */
    static final String LIST_TYPES =
            "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

    private static final String WATCH_TYPES =
            "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";

    /** Told about changes on the watch's thread. */
    public interface Listener {
        void present(ApiResource resource, ObjectMetadata object);

        void gone(String uid);
    }

    private final KubernetesClient client;
    private final ApiResource resource;
    private final Listener listener;
    private final Backoff backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(30));

    private final CountDownLatch listed = new CountDownLatch(1);
    private final Thread thread;
    private volatile boolean closed;
    private volatile @Nullable InputStream open;
    private String resumeAt = "";
    private final Set<String> knownUids = new HashSet<>();

    public MetadataWatch(KubernetesClient client, ApiResource resource, Listener listener) {
        this.client = client;
        this.resource = resource;
        this.listener = listener;
        this.thread = Thread.ofVirtual().name("metadata-" + resource.plural()).unstarted(this::follow);
    }

    public ApiResource resource() {
        return resource;
    }

    public MetadataWatch start() {
        thread.start();
        return this;
    }

    /** Whether the first list arrived within the wait. */
    public boolean awaitListed(Duration wait) throws InterruptedException {
        return listed.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        InputStream reading = open;
        if (reading != null) {
            try {
                reading.close();
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("closing a metadata stream failed");
            }
        }
    }

    private void follow() {
        int failures = 0;
        boolean mustList = true;
        while (!closed) {
            try {
                if (mustList) {
                    list();
                    listed.countDown();
                }
                long startedNanos = System.nanoTime();
                mustList = !watch();
                boolean brief = System.nanoTime() - startedNanos < BRIEF.toNanos();
                failures = brief ? failures + 1 : 0;
                if (brief && !pause(backoff.after(failures))) {
                    return;
                }
            } catch (IOException | RuntimeException e) { // top of the thread: retry after a backoff
                if (closed) {
                    return;
                }
                failures++;
                LOG.atDebug()
                        .addKeyValue("resource", resource.groupResource())
                        .setCause(e)
                        .log("metadata watch broke");
                if (!pause(backoff.after(failures))) {
                    return;
                }
                mustList = true;
            }
        }
    }

    private boolean pause(Duration wait) {
        try {
            Thread.sleep(wait);
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }

    private void list() throws IOException {
        Set<String> found = new HashSet<>();
        String next = "";
        do {
            String path = resource.path() + "?limit=" + PAGE
                    + (next.isEmpty() ? "" : "&continue=" + URLEncoder.encode(next, StandardCharsets.UTF_8));
            try (InputStream body = StreamedGet.open(client, path, LIST_TYPES)) {
                MetadataReader.Page page = MetadataReader.readList(body, object -> {
                    found.add(object.uid());
                    knownUids.add(object.uid()); // in case the list fails before its end
                    listener.present(resource, object);
                });
                resumeAt = page.resourceVersion();
                next = page.next();
            }
        } while (!next.isEmpty());
        knownUids.stream().filter(uid -> !found.contains(uid)).forEach(listener::gone);
        knownUids.retainAll(found);
    }

    /** Follows events until the stream ends; false when history was lost and the list must be read again. */
    private boolean watch() throws IOException {
        boolean[] continuing = {true};
        String path = resource.path() + "?watch=true&allowWatchBookmarks=true&resourceVersion=" + resumeAt;
        try (InputStream body = StreamedGet.open(client, path, WATCH_TYPES)) {
            open = body;
            MetadataReader.readWatch(body, (type, object) -> {
                switch (type) {
                    case "ADDED", "MODIFIED" -> {
                        knownUids.add(object.uid());
                        listener.present(resource, object);
                    }
                    case "DELETED" -> {
                        knownUids.remove(object.uid());
                        listener.gone(object.uid());
                    }
                    case "BOOKMARK" -> {}
                    default -> continuing[0] = false;
                }
                if (continuing[0] && !object.resourceVersion().isEmpty()) {
                    resumeAt = object.resourceVersion();
                }
            });
        } finally {
            open = null;
        }
        return continuing[0];
    }
}
