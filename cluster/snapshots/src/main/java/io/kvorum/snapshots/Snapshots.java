package io.kvorum.snapshots;

import io.kvorum.model.Sha256;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.Route.Access;
import io.kvorum.supervisor.ServerComponent;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** Wires one server's snapshots: the schedule, the restore tests, the HTTP endpoint and the ETCDSnapshotFile objects. */
public final class Snapshots implements ServerComponent {
    private static final Duration LIST_TIMEOUT = Duration.ofMillis(250);

    private final SnapshotFileController records;
    private final SnapshotService service;
    private final AutomaticSnapshots automatic;
    private final SnapshotEndpoint endpoint;
    private final NewestSnapshot newest;
    private final SnapshotMonitor monitor;
    private final RestoreTestSchedule restoreTests;
    private volatile Runnable savedListener = () -> {};

    /**
     * Starts the automatic snapshots and the uploads, if they are enabled.
     *
     * @param node the name of this server's node
     * @param password the server token's password
     * @param store supplies the store's current content
     */
    public Snapshots(
            SnapshotSettings settings,
            String node,
            Supplier<String> password,
            Supplier<PointInTimeContent> store,
            ClusterApi api,
            PrometheusRegistry metrics) {
        var cluster = new Api(api);
        var clock = InstantSource.system();
        this.records =
                new SnapshotFileController(cluster, new SnapshotEvents(cluster, node, clock, new SecureRandom()), node);
        var history = new SnapshotHistory(NodeFile.SNAPSHOT_HISTORY.inServer(settings.serverDirectory()));
        this.newest = new NewestSnapshot(new SnapshotCatalogue(settings.directory()), node, LIST_TIMEOUT);
        this.monitor = new SnapshotMonitor(settings, node, newest, history, clock);
        var announcer = new SnapshotObserver() {
            @Override
            public void saved(SavedSnapshot snapshot, Duration took) {
                savedListener.run();
            }
        };
        var observers = new SnapshotObservers(List.of(monitor, new SnapshotMetrics(metrics), records, announcer));
        this.service = new SnapshotService(
                store,
                settings,
                new SnapshotService.Naming(node, tokenHash(password.get())),
                clock,
                new SnapshotService.Cluster(cluster, observers, password));
        this.endpoint = new SnapshotEndpoint(service, node);
        var tester = new RestoreTester(
                settings.serverDirectory(),
                () -> RestoreTester.Spare.of(NodeFile.DB.inServer(settings.serverDirectory())),
                clock);
        this.restoreTests = new RestoreTestSchedule(
                settings.restoreTestInterval(),
                new RestoreTestSchedule.Parts(tester, newest, history, observers),
                clock);
        SnapshotHealthMetrics.register(monitor, metrics);
        this.automatic = new AutomaticSnapshots(service, cluster, history);
        automatic.start(clock);
        service.uploads().start();
    }

    /**
     * Returns the state of this server's snapshots within a fraction of a second, without using the datastore or S3. Also works before
     * {@link #start}.
     */
    public SnapshotHealth health() {
        return monitor.health();
    }

    /** Sets the one listener for new snapshots. It must not block. */
    public void onSaved(Runnable listener) {
        savedListener = listener;
    }

    /** Returns the S3 options with those of their configuration Secret. */
    public static S3Options resolve(S3Options given, ClusterApi api) {
        return given.secret()
                .map(name -> new S3ConfigSecret(new Api(api)).read(name).under(given))
                .orElse(given);
    }

    @Override
    public String name() {
        return "snapshots";
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.of(SnapshotEndpoint.PATH, List.of("POST"), Access.SERVERS_AND_ADMINISTRATORS, endpoint));
    }

    /** Starts the restore tests, and syncing the ETCDSnapshotFile objects. */
    @Override
    public void start() {
        newest.refresh();
        restoreTests.start();
        records.start(new SnapshotFileController.Present(
                () -> service.list(Optional.empty()),
                () -> monitor.observeListing(() -> service.listBucket(BucketRequest.AS_SET))));
    }

    @Override
    public void close() {
        restoreTests.close();
        automatic.close();
        service.close();
        records.close();
    }

    /** Adapts the supervisor's API access to {@link SnapshotApi}. */
    private record Api(ClusterApi api) implements SnapshotApi {
        @Override
        public Optional<ObjectNode> find(String path) throws IOException {
            return api.find(path);
        }

        @Override
        public boolean create(String collection, ObjectNode object) throws IOException {
            return api.create(collection, object);
        }

        @Override
        public boolean replace(String path, ObjectNode object) throws IOException {
            return api.replace(path, object);
        }

        @Override
        public void delete(String path) throws IOException {
            api.delete(path);
        }
    }

    /** The hash with which K3s marks the token that a snapshot needs. */
    static String tokenHash(String password) {
        return Sha256.hex(password).substring(0, 12);
    }
}
