package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Watches the metadata of all objects of one resource on its own virtual thread. It requests PartialObjectMetadata but also accepts full
 * objects, and notifies its listener of one change at a time.
 */
public final class MetadataWatch implements AutoCloseable {
    /** Requests only metadata, or whole objects if the server does not support that. */
    static final String LIST_TYPES =
            "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

    private static final String WATCH_TYPES =
            "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";

    /** Receives changes on the watch's thread. */
    public interface Listener {
        void present(ApiResource resource, ObjectMetadata object);

        void gone(String uid);

        /** Called after each complete list. */
        default void listed() {}
    }

    private final ApiResource resource;
    private final Listener listener;
    private final ListWatch watch;
    private final CountDownLatch listed = new CountDownLatch(1);

    public MetadataWatch(KubernetesClient client, ApiResource resource, Listener listener) {
        this.resource = resource;
        this.listener = listener;
        this.watch =
                new ListWatch(client, new ListWatch.Source(resource.path(), LIST_TYPES, WATCH_TYPES), new Changes());
    }

    public MetadataWatch start() {
        watch.start();
        return this;
    }

    /** Returns true if the first list arrived within the wait. */
    public boolean awaitListed(Duration wait) throws InterruptedException {
        return listed.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        watch.close();
    }

    /** Passes on what the watch reports. */
    private final class Changes implements ListWatch.Sink {
        private final Set<String> knownUids = new HashSet<>();
        private Set<String> unlisted = new HashSet<>();

        @Override
        public void listStarted() {
            unlisted = new HashSet<>(knownUids);
        }

        @Override
        public void present(byte[] json, int start) {
            ObjectMetadata object = MetadataReader.read(json, start);
            knownUids.add(object.uid());
            unlisted.remove(object.uid());
            listener.present(resource, object);
        }

        @Override
        public void listEnded() {
            unlisted.forEach(this::gone);
            unlisted = new HashSet<>();
            listed.countDown();
            listener.listed();
        }

        @Override
        public void deleted(byte[] json, int start) {
            gone(MetadataReader.read(json, start).uid());
        }

        private void gone(String uid) {
            knownUids.remove(uid);
            listener.gone(uid);
        }
    }
}
