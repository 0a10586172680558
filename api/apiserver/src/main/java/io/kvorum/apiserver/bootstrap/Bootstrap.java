package io.kvorum.apiserver.bootstrap;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.bootstrap.PolicyFile.Entry;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import io.kvorum.registry.storage.StoreFailures;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates the objects that every cluster starts with. Keeps reconciling the system namespaces, the {@code kubernetes} Service and the
 * Endpoints of the API servers and of etcd, so that {@code kubectl delete all --all} cannot permanently cut pods off from the API.
 *
 * <p>Retries while the store has no quorum; a replica that already has the objects needs none.
 * Several servers may run it concurrently.
 */
public final class Bootstrap implements AutoCloseable {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration UPKEEP_EVERY = Duration.ofSeconds(10);
    /** The number of concurrent workers. Each object needs a quorum read or a write, and concurrent requests share a round trip. */
    private static final int AT_ONCE = 8;

    private final Registry registry;
    private final ClusterIdentity identity;
    private final InstantSource clock;

    private final CountDownLatch done = new CountDownLatch(1);
    private final BackgroundTask createTask = BackgroundTask.named("bootstrap")
            .untilSuccess()
            .backoff(RETRY, RETRY)
            .expecting(ApiException.class)
            .build(this::create);
    private final BackgroundTask reconcileTask;
    private volatile boolean isComplete;

    public Bootstrap(Registry registry, ClusterIdentity identity, InstantSource clock) {
        this(registry, identity, clock, UPKEEP_EVERY);
    }

    Bootstrap(Registry registry, ClusterIdentity identity, InstantSource clock, Duration upkeepEvery) {
        this.registry = registry;
        this.identity = identity;
        this.clock = clock;
        this.reconcileTask = BackgroundTask.named("bootstrap-reconciler")
                .every(upkeepEvery)
                .backoff(RETRY, upkeepEvery)
                .expecting(ApiException.class)
                .build(this::reconcile);
    }

    public void start() {
        createTask.start();
    }

    /** Returns true once all objects have existed since startup. */
    public boolean isDone() {
        return done.getCount() == 0;
    }

    /** @return false if the objects do not exist by the deadline */
    public boolean awaitDone(Duration deadline) throws InterruptedException {
        return done.await(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        createTask.cancel();
        reconcileTask.cancel();
    }

    private void create() throws InterruptedException {
        ensureAll();
        reconcileTask.start();
    }

    /** Runs every part even if another fails, then throws the first failure. */
    private void reconcile() {
        List<RuntimeException> failures = new ArrayList<>();
        for (Runnable part :
                List.<Runnable>of(this::restoreDeleted, this::ensureEndpoints, done::countDown, this::ensureRest)) {
            try {
                part.run();
            } catch (RuntimeException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private void ensureAll() throws InterruptedException {
        BootstrapObjects.namespaces().forEach(this::ensureExists);
        List<Callable<Boolean>> steps = new ArrayList<>();
        List<Entry> once = new ArrayList<>(BootstrapObjects.priorityClasses());
        once.add(BootstrapObjects.service(identity));
        once.forEach(entry -> steps.add(() -> ensureExists(entry)));
        DefaultPolicy.entries().forEach(entry -> steps.add(() -> ensurePolicy(entry)));
        try (var workers = Executors.newFixedThreadPool(AT_ONCE, Threads.virtual("bootstrap-write"))) {
            for (Future<Boolean> step : workers.invokeAll(steps)) {
                await(step);
            }
        }
    }

    private static void await(Future<Boolean> step) throws InterruptedException {
        try {
            step.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException reason ? reason : new IllegalStateException(e.getCause());
        }
    }

    /** Recreates bootstrap objects that were deleted. Reads the local replica first, which puts no load on other servers. */
    private void restoreDeleted() {
        List<Entry> kept = new ArrayList<>(BootstrapObjects.namespaces());
        kept.add(BootstrapObjects.service(identity));
        kept.stream()
                .filter(entry -> !exists(() -> registry.get(path(entry), "0")))
                .forEach(this::createUnlessThere);
    }

    /** Also runs every ten seconds. */
    public void ensureEndpoints() {
        List<String> addresses = StoreFailures.translated(identity.serverAddresses()).stream()
                .sorted()
                .distinct()
                .toList();
        if (!addresses.isEmpty()) {
            ServiceEndpoints.of(addresses, identity.port()).forEach(this::ensureSame);
        }
        List<String> members = StoreFailures.translated(identity.storeAddresses()).stream()
                .sorted()
                .distinct()
                .toList();
        if (!members.isEmpty()) {
            ensureSame(ServiceEndpoints.ofStore(members));
        }
    }

    private boolean ensureExists(Entry entry) {
        return createUnlessThere(entry);
    }

    private boolean ensurePolicy(Entry entry) {
        boolean isNew = createUnlessThere(entry);
        if (!isNew) {
            update(entry, current -> DefaultPolicy.reconciled(current, entry.object()));
        }
        return isNew;
    }

    /** Creates the objects that only other programs need. Startup does not wait for them. */
    private void ensureRest() {
        if (isComplete) {
            return;
        }
        ensureSame(BootstrapObjects.authentication(identity.authorities()));
        ensureServiceRange();
        createUnlessThere(BootstrapObjects.tokenTracking(clock.instant()));
        isComplete = true;
    }

    /** Adds the second IP family if the cluster has got one. */
    private void ensureServiceRange() {
        List<String> ranges = registry.serviceRanges();
        Entry entry = BootstrapObjects.serviceRange(ranges);
        if (!createUnlessThere(entry) && ranges.size() > 1) {
            update(
                    entry,
                    current -> Tree.texts(current.path("spec"), "cidrs").equals(ranges.subList(0, 1))
                            ? current.deepCopy().set("spec", entry.object().path("spec"))
                            : current);
        }
    }

    /** Creates the object, or resets everything except its metadata to the desired state. */
    private void ensureSame(Entry entry) {
        UnaryOperator<ObjectNode> reset = current -> {
            ObjectNode next = entry.object().deepCopy();
            next.set("metadata", Objects.requireNonNull(current.get("metadata")).deepCopy());
            return next;
        };
        // After startup, the local replica shows that there is nothing to do without a request to the leader.
        boolean isSame = isComplete
                && localCopy(entry)
                        .filter(copy -> reset.apply(copy).equals(copy))
                        .isPresent();
        if (!isSame && !createUnlessThere(entry)) {
            update(entry, reset);
        }
    }

    private Optional<ObjectNode> localCopy(Entry entry) {
        ObjectPath path = path(entry);
        return registry.seek(path, "0").object().map(stored -> registry.tree(path.type(), stored));
    }

    /** @return false if the object already existed */
    private boolean createUnlessThere(Entry entry) {
        if (exists(() -> registry.get(path(entry)))) {
            return false;
        }
        try {
            registry.create(
                    type(entry),
                    Fields.namespace(entry.object()),
                    entry.object().deepCopy(),
                    WriteOptions.PLAIN);
            return true;
        } catch (ApiException e) {
            if (e.status().reason().equals("AlreadyExists")) {
                return false;
            }
            throw e;
        }
    }

    private static boolean exists(Runnable read) {
        try {
            read.run();
            return true;
        } catch (ApiException e) {
            if (e.status().code() == 404) {
                return false;
            }
            throw e;
        }
    }

    private void update(Entry entry, UnaryOperator<ObjectNode> change) {
        ObjectPath path = path(entry);
        ObjectNode current = registry.tree(path.type(), registry.get(path).object());
        if (!change.apply(current).equals(current)) {
            registry.update(path, WriteScope.OBJECT, change::apply, WriteOptions.PLAIN);
        }
    }

    private ObjectPath path(Entry entry) {
        return new ObjectPath(type(entry), Fields.namespace(entry.object()), Fields.name(entry.object()));
    }

    private ResourceType type(Entry entry) {
        return registry.kinds()
                .resource(entry.resource())
                .orElseThrow(() -> new IllegalStateException("the registry does not define the kind "
                        + entry.resource().qualified()));
    }
}
