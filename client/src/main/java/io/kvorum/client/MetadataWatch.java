package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

        /** Called before {@link #gone} if the server reported the deletion, and not for an object that a list lacks. */
        default void deleted(ApiResource resource, ObjectMetadata object) {}

        default void listStarted() {}

        /** Called after each complete list. */
        default void listed() {}

        /** Called when the server does not serve the resource in the watched version. */
        default void notServed() {}
    }

    private final Listener listener;
    private final ListWatch watch;
    private volatile CountDownLatch listed = new CountDownLatch(1);
    private final Set<String> knownUids = ConcurrentHashMap.newKeySet();
    private volatile ApiResource resource;

    public MetadataWatch(KubernetesClient client, ApiResource resource, Listener listener) {
        this.resource = resource;
        this.listener = listener;
        this.watch = new ListWatch(client, source(resource), new Changes());
    }

    private static ListWatch.Source source(ApiResource resource) {
        return new ListWatch.Source(resource.path(), LIST_TYPES, WATCH_TYPES);
    }

    public MetadataWatch start() {
        watch.start();
        return this;
    }

    /**
     * Continues in this version of the resource, and tells the listener of the objects that were deleted in between. One caller at a time.
     *
     * @return false if it watches that version already
     */
    public boolean follow(ApiResource version) {
        boolean isMoved = !version.path().equals(resource.path());
        resource = version;
        if (isMoved) {
            listed = new CountDownLatch(1);
            watch.moveTo(source(version));
        }
        return isMoved;
    }

    public ApiResource resource() {
        return resource;
    }

    /** Returns the UIDs of the objects that the listener knows as present. */
    public Set<String> knownUids() {
        return Set.copyOf(knownUids);
    }

    /** Returns true if the first list of the current version arrived within the wait. */
    public boolean awaitListed(Duration wait) throws InterruptedException {
        return listed.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        watch.close();
    }

    /** Passes on what the watch reports. */
    private final class Changes implements ListWatch.Sink {
        private Set<String> unlisted = new HashSet<>();

        @Override
        public void listStarted() {
            unlisted = new HashSet<>(knownUids);
            listener.listStarted();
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
            ObjectMetadata object = MetadataReader.read(json, start);
            listener.deleted(resource, object);
            gone(object.uid());
        }

        @Override
        public boolean notFound() {
            listener.notServed();
            return true;
        }

        private void gone(String uid) {
            knownUids.remove(uid);
            listener.gone(uid);
        }
    }
}
