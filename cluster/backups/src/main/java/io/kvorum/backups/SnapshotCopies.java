package io.kvorum.backups;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.DiskCalls;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.ServerCall;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.DataVersion;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshot.catalogue.SnapshotName;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of the cluster's newest snapshot in {@code server/db/snapshot-copies}, unless this server has saved that snapshot itself.
 * A server that saves one wakes the others; they also check periodically. Thread-safe.
 */
public final class SnapshotCopies implements ServerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCopies.class);
    private static final String PATH = "/v1-k3s/snapshot-copy";

    /** A server's newest snapshot; the revision is 0 if it has none. */
    record Offer(String name, long revision) {}

    private final BackupServer server;
    private final Path directory;
    private final BackgroundTask task;
    private final DiskCalls disk = new DiskCalls();
    private final AtomicBoolean hasNews = new AtomicBoolean();
    /** A copy has no metadata, so its version is read from the file, once. */
    private final Map<SavedSnapshot, Optional<DataVersion>> versions = new ConcurrentHashMap<>();

    public SnapshotCopies(BackupServer server) {
        this.server = server;
        this.directory = server.snapshots().serverDirectory().resolve("db/snapshot-copies");
        this.task = BackgroundTask.named("snapshot-copies")
                .after(Duration.ofMinutes(1))
                .every(Duration.ofMinutes(15))
                .deadline(Duration.ofHours(2))
                .expecting(IOException.class, BackupFailed.class, SnapshotInaccessible.class)
                .backoff(Duration.ofSeconds(5), Duration.ofMinutes(15))
                .build(this::sync);
    }

    /** Tells the other servers of a new snapshot. */
    public void announce() {
        hasNews.set(true);
        task.wake();
    }

    private void sync() throws IOException {
        boolean announces = hasNews.getAndSet(false);
        for (ServerCall other : server.callsToOthers(PATH + "?wake=" + announces)) {
            Offer offer;
            long own;
            try {
                offer = other.get(Offer.class);
                own = offer.revision() == 0 ? 0 : newest().map(Held::revision).orElse(0L);
            } catch (IOException | BackupFailed e) { // It is down, or is a witness.
                LOG.atDebug().setCause(e).log("a server did not offer its snapshot");
                continue;
            }
            if (offer.revision() > own) {
                disk.call(Duration.ofHours(1), () -> copy(other, new SnapshotName(offer.name())));
            }
        }
    }

    private Path copy(ServerCall from, SnapshotName name) throws IOException {
        Path incoming = directory.resolveSibling("snapshot-download");
        Path file = incoming.resolve(name.text());
        Directories.delete(incoming);
        Directories.createPrivate(incoming);
        try {
            from.with("name", name).download((length, content) -> {
                DiskReserve.STANDARD.above(server.disk()).require(incoming, length);
                Files.copy(content, file);
            });
            if (!SnapshotCatalogue.isIntact(file)) {
                throw new BackupFailed("the snapshot %s of another server is damaged".formatted(name));
            }
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            List<Held> replaced = copies(server.clusterId())
                    .filter(each -> !each.snapshot().name().equals(name))
                    .toList();
            Directories.createPrivate(directory);
            AtomicFile.publish(file, directory.resolve(name.text()));
            versions.clear();
            for (Held each : replaced) {
                Erasure.erase(each.snapshot().file(), new Grounds.Retention("of one copy of the newest snapshot"));
            }
            return file;
        } finally {
            Directories.delete(incoming);
        }
    }

    private record Held(SavedSnapshot snapshot, long revision) {}

    private Optional<Held> newest() throws IOException {
        String cluster = server.clusterId();
        return disk.call(
                Duration.ofMinutes(2),
                () -> Stream.concat(held(server.snapshots().directory(), cluster, SavedSnapshot::data), copies(cluster))
                        .max(Comparator.comparingLong(Held::revision)));
    }

    private Stream<Held> copies(String cluster) {
        return held(directory, cluster, each -> versions.computeIfAbsent(each, SnapshotCatalogue::dataOf));
    }

    private static Stream<Held> held(
            Path directory, String cluster, Function<SavedSnapshot, Optional<DataVersion>> versions) {
        return new SnapshotCatalogue(directory)
                .list().stream()
                        .flatMap(snapshot -> versions
                                .apply(snapshot)
                                .filter(version -> version.cluster().equals(cluster) && !version.isStale())
                                .map(version -> new Held(snapshot, version.revision()))
                                .stream());
    }

    private void serve(Exchange exchange) throws IOException {
        if (exchange.query().strictFlag("wake")) {
            task.wake();
        }
        Optional<Held> newest;
        try {
            newest = newest();
        } catch (IOException | BackupFailed e) {
            throw new RequestRejected(503, BackupFailed.describe(e));
        }
        Optional<String> name = exchange.query().first("name");
        if (name.isEmpty()) {
            ServerJson.respond(
                    exchange,
                    200,
                    newest.map(held -> new Offer(held.snapshot().name().text(), held.revision()))
                            .orElse(new Offer("", 0)));
            return;
        }
        SavedSnapshot snapshot = newest.map(Held::snapshot)
                .filter(each -> each.name().text().equals(name.get()))
                .orElseThrow(() -> new RequestRejected(409, "the snapshot was replaced"));
        exchange.responseHeaders().set("Content-Length", Long.toString(snapshot.sizeBytes()));
        try (OutputStream out = exchange.respond(200)) {
            disk.call(Duration.ofHours(1), () -> Files.copy(snapshot.file(), out));
        }
    }

    @Override
    public String name() {
        return "snapshot copies";
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.of(PATH, List.of("GET"), Route.Access.ADMINISTRATORS, this::serve));
    }

    @Override
    public void start() {
        task.start();
    }

    @Override
    public void close() {
        task.close();
    }
}
