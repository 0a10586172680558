package io.kvorum.snapshots;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.s3.BucketSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the {@code ETCDSnapshotFile} objects and Events in sync with the snapshots. Thread-safe. A background task does the work, so an
 * unavailable API server never delays a save.
 */
public final class SnapshotFileController implements SnapshotObserver, AutoCloseable {
    private static final String FILES = "/apis/k3s.cattle.io/v1/etcdsnapshotfiles";
    /** The resync interval, because users may delete files manually. */
    private static final Duration RESYNC_INTERVAL = Duration.ofMinutes(10);

    private static final Duration RETRY = Duration.ofSeconds(5);
    /** A sync lists S3, possibly over a slow link. */
    private static final Duration DEADLINE = Duration.ofHours(1);

    private static final int MAX_FAILURES = 16;
    private static final int MAX_PENDING_EVENTS = 256;

    private final SnapshotApi cluster;
    private final SnapshotEvents events;
    private final String node;
    /**
     * The work queue. When it is full, the oldest item is dropped; the ETCDSnapshotFile objects are derived from the existing snapshots
     * anyway.
     */
    private final BlockingQueue<Happening> happenings = new ArrayBlockingQueue<>(64);
    /** The object for the latest failed snapshot of each storage and name prefix. Used only by the worker thread. */
    private final Map<String, ObjectNode> failures = new LinkedHashMap<>();

    /** The items that have no Event yet. The oldest are dropped during a long API outage. */
    private final List<Happening> untold = new ArrayList<>();

    private volatile Optional<BackgroundTask> task = Optional.empty();

    /** @param events records the Events */
    public SnapshotFileController(SnapshotApi cluster, SnapshotEvents events, String node) {
        this.cluster = cluster;
        this.events = events;
        this.node = node;
    }

    /** An item in the work queue. */
    sealed interface Happening {
        record Saved(ObjectNode file) implements Happening {}

        record Failed(ObjectNode file) implements Happening {}

        record Deleted(ObjectNode file) implements Happening {}

        record Tested(ObjectNode file, RestoreTestResult result) implements Happening {}
    }

    /** Starts syncing the objects with the existing snapshots. */
    void start(Present present) {
        task = Optional.of(BackgroundTask.named("snapshot-files")
                .every(RESYNC_INTERVAL)
                .backoff(Duration.ofSeconds(1), RETRY)
                .deadline(DEADLINE)
                .expecting(
                        IOException.class,
                        UncheckedIOException.class,
                        SnapshotInaccessible.class,
                        SnapshotOperationFailed.class)
                .uninterruptible()
                .build(() -> sync(present)));
        task.ifPresent(BackgroundTask::start);
    }

    /** The existing snapshots, on disk and in S3. */
    record Present(Supplier<List<SavedSnapshot>> here, Supplier<ServerBucket.Result> there) {}

    private void tell(Happening happening) {
        while (!happenings.offer(happening)) {
            happenings.poll();
        }
        task.ifPresent(BackgroundTask::wake);
    }

    @Override
    public void saved(SavedSnapshot snapshot, Duration took) {
        tell(new Happening.Saved(SnapshotObjects.of(snapshot, node)));
    }

    @Override
    public void failed(FailedSnapshot failed, Duration took) {
        tell(new Happening.Failed(SnapshotObjects.of(failed, node, SnapshotObjects.LOCAL)));
    }

    @Override
    public void uploaded(BucketSnapshot copy, Duration took) {
        tell(new Happening.Saved(SnapshotObjects.of(copy)));
    }

    @Override
    public void uploadFailed(FailedSnapshot failed, Duration took) {
        tell(new Happening.Failed(SnapshotObjects.of(failed, node, SnapshotObjects.BUCKET)));
    }

    @Override
    public void restoreTested(SavedSnapshot snapshot, RestoreTestResult result) {
        tell(new Happening.Tested(SnapshotObjects.of(snapshot, node), result));
    }

    @Override
    public void deleted(SavedSnapshot snapshot) {
        tell(new Happening.Deleted(SnapshotObjects.of(snapshot, node)));
    }

    @Override
    public void deleted(BucketSnapshot copy) {
        tell(new Happening.Deleted(SnapshotObjects.of(copy)));
    }

    private void drainQueue() {
        List<Happening> all = new ArrayList<>();
        happenings.drainTo(all);
        for (Happening each : all) {
            switch (each) {
                case Happening.Saved saved -> {
                    failures.remove(kind(saved.file()));
                    // Any current snapshot replaces the first one, which is then not retried.
                    if (SnapshotObjects.warning(saved.file()).isEmpty()) {
                        failures.remove(kind(saved.file(), AutomaticSnapshots.FIRST_PREFIX + "-" + node));
                    }
                    untold.add(saved);
                }
                case Happening.Failed failed -> {
                    failures.remove(kind(failed.file()));
                    failures.put(kind(failed.file()), failed.file());
                    untold.add(failed);
                }
                case Happening.Deleted deleted -> untold.add(deleted);
                case Happening.Tested tested -> untold.add(tested);
            }
        }
        while (failures.size() > MAX_FAILURES) {
            failures.remove(failures.keySet().iterator().next());
        }
        untold.subList(0, Math.max(0, untold.size() - MAX_PENDING_EVENTS)).clear();
    }

    /** Returns the snapshot's storage and its name without the timestamp. */
    private static String kind(ObjectNode file) {
        String name = file.path("spec").path("snapshotName").asString("");
        return kind(file, name.replaceFirst("-\\d+(\\.zip)?$", ""));
    }

    private static String kind(ObjectNode file, String baseName) {
        String storage = file.path("metadata")
                .path("labels")
                .path(SnapshotObjects.STORAGE_NODE)
                .asString("");
        return storage + " " + baseName;
    }

    private void sync(Present present) throws IOException {
        drainQueue();
        List<ObjectNode> local = files(node); // First, so that retries during an API outage do not list S3.
        ServerBucket.Result there = present.there().get();
        SortedMap<String, ObjectNode> wanted = new TreeMap<>();
        present.here().get().forEach(each -> put(wanted, SnapshotObjects.of(each, node)));
        there.snapshots().forEach(each -> put(wanted, SnapshotObjects.of(each)));
        failures.values().forEach(each -> put(wanted, each));
        align(wanted, local);
        align(wanted, inBucket(there));
        create(wanted);
        tellPeople();
    }

    private static void put(Map<String, ObjectNode> files, ObjectNode file) {
        files.put(file.path("metadata").path("name").asString(""), file);
    }

    /**
     * Returns the objects of S3 snapshots that this server syncs: those in the bucket that was listed, and this server's failed uploads.
     * The objects of other buckets and the failures of other servers are not changed.
     */
    private List<ObjectNode> inBucket(ServerBucket.Result there) throws IOException {
        String place = there.location().map(each -> each.replaceAll("/*$", "/")).orElse("");
        return files(SnapshotObjects.BUCKET).stream()
                .filter(file -> {
                    String location = file.path("spec").path("location").asString("");
                    return location.isEmpty()
                            ? file.path("spec").path("nodeName").asString("").equals(node)
                            : !place.isEmpty() && location.startsWith(place);
                })
                .toList();
    }

    private List<ObjectNode> files(String storage) throws IOException {
        List<ObjectNode> found = new ArrayList<>();
        cluster.find(FILES + "?labelSelector=" + SnapshotObjects.STORAGE_NODE + "%3D" + storage)
                .ifPresent(list -> list.path("items").forEach(item -> found.add((ObjectNode) item)));
        return found;
    }

    /** Deletes unwanted objects, updates those that differ, and removes the existing ones from {@code wanted}. */
    private void align(Map<String, ObjectNode> wanted, List<ObjectNode> present) throws IOException {
        for (ObjectNode file : present) {
            String name = file.path("metadata").path("name").asString("");
            ObjectNode expected = wanted.remove(name);
            if (expected == null) {
                cluster.delete(FILES + "/" + name);
            } else if (!expected.path("spec").equals(file.path("spec"))
                    || !expected.path("status").equals(file.path("status"))
                    || lacksTokenHash(file, expected)) {
                ObjectNode next = expected.deepCopy();
                next.set("metadata", file.path("metadata").deepCopy());
                if (lacksTokenHash(file, expected)) {
                    next.withObject("/metadata/annotations").put(SnapshotObjects.TOKEN_HASH, tokenHash(expected));
                }
                cluster.replace(FILES + "/" + name, next);
            }
        }
    }

    private static boolean lacksTokenHash(ObjectNode file, ObjectNode expected) {
        return tokenHash(file).isEmpty() && !tokenHash(expected).isEmpty();
    }

    private static String tokenHash(ObjectNode file) {
        return file.path("metadata")
                .path("annotations")
                .path(SnapshotObjects.TOKEN_HASH)
                .asString("");
    }

    private void create(Map<String, ObjectNode> wanted) throws IOException {
        for (ObjectNode file : wanted.values()) {
            cluster.create(FILES, file);
        }
    }

    private void tellPeople() throws IOException {
        while (!untold.isEmpty()) {
            Happening next = untold.getFirst();
            switch (next) {
                case Happening.Saved saved -> events.saved(withUid(saved.file()));
                case Happening.Failed failed -> events.failed(withUid(failed.file()));
                case Happening.Deleted deleted -> events.deleted(deleted.file());
                case Happening.Tested tested -> events.restoreTested(withUid(tested.file()), tested.result());
            }
            untold.removeFirst();
        }
    }

    private ObjectNode withUid(ObjectNode file) throws IOException {
        return cluster.find(FILES + "/" + file.path("metadata").path("name").asString(""))
                .orElse(file);
    }

    @Override
    public void close() {
        task.ifPresent(BackgroundTask::close);
    }
}
