package io.kvorum.controlplane;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Clients;
import io.kvorum.client.RestClientMetrics;
import io.kvorum.client.informer.Informers;
import io.kvorum.controllers.manager.ControllerManager;
import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.http.Endpoint;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.scheduler.Scheduler;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.store.Fence;
import io.kvorum.store.LeaderRole;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controllers, the scheduler and other tasks only while this server is the datastore leader, or is elected for them. Starts and stops them in a
 * background task, because the datastore's leadership callback must not block.
 */
final class LeaderTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTasks.class);

    /** The leader sends its term with every write, so that a deposed leader's writes fail instead of racing. */
    private static final String TERM_HEADER = "Kvorum-Term";

    /** The API endpoint and the identities that the tasks use. */
    record ApiAccess(
            Endpoint api,
            ReloadableKeyManager supervisor,
            ReloadableKeyManager controllerManager,
            ReloadableKeyManager scheduler) {
        KubernetesClient clientOf(String program, ReloadableKeyManager keys, Fence fence, RestClientMetrics metrics) {
            String term = Long.toString(fence.term());
            Endpoint fenced = exchange -> {
                exchange.requestHeaders().set(TERM_HEADER, term);
                api.handle(exchange);
            };
            return Clients.inProcess(program, fenced, () -> keys.identity().chain(), metrics);
        }
    }

    /** The configuration of the controllers and the scheduler. */
    record Configs(ControllersConfig controllers, SchedulerConfig scheduler) {}

    /** @param preparation runs at the start of each term, before any component */
    record Duties(Set<LeaderRole> roles, Consumer<Fence> preparation, LeaderTask further) {}

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration QUIET = Duration.ofSeconds(20);
    private static final Duration FIRST_SETTLING = Duration.ofMillis(250);
    /** Limits the delay before the controllers start to 250 ms x 2^4 = 4 s. */
    private static final int MOST_RECENT_CHANGES = 4;

    private static final Duration START_DEADLINE = Duration.ofMinutes(15);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private record Change(long number, @Nullable Fence fence, boolean isLast) {}

    private final ApiAccess access;
    private final Configs configs;
    private final LeaderMetrics metrics;
    private final Duties duties;
    private final InstantSource clock;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final BackgroundTask task = BackgroundTask.named("leader-tasks")
            .every(this::untilStart)
            .backoff(RETRY, RETRY.multipliedBy(2))
            .deadline(START_DEADLINE)
            .expecting(KubernetesClientException.class, StoreException.class)
            .onPlatformThread()
            .uninterruptible()
            .build(this::followLeadership);

    /** Only the latest change matters. Written under this object's lock. */
    private volatile Change latest = new Change(0, null, false);
    /** The task's thread while the components start, which blocks until the API responds. Guarded by this object's lock. */
    private @Nullable Thread starter;

    /** The change that the task has seen. This field and the following ones belong to the task. */
    private Change current = latest;
    /** The components of the current leadership term. */
    private ShutdownStack running = new ShutdownStack();

    private long startAtNanos;
    private boolean isLeading;
    private long lastChange = System.nanoTime() - QUIET.toNanos() - 1;
    private int recentChanges;

    LeaderTasks(ApiAccess access, Configs configs, LeaderMetrics metrics, Duties duties, InstantSource clock) {
        this.access = access;
        this.configs = configs;
        this.metrics = metrics;
        this.duties = duties;
        this.clock = clock;
        task.start();
    }

    /** Records a leadership change reported by the datastore. The fence is null if this server is not the leader. */
    void leadership(@Nullable Fence fence) {
        announce(fence, false);
    }

    private void followLeadership() throws InterruptedException {
        Change change = latest;
        Fence fence = change.fence();
        if (!change.equals(current)) {
            end();
            current = change;
            startAtNanos = System.nanoTime() + (fence == null ? 0 : TimeUnit.MILLISECONDS.toNanos(settling()));
        }
        if (change.isLast()) {
            task.cancel();
            stopped.countDown();
        } else if (fence != null && !untilStart().isPositive()) {
            begin(fence);
        }
    }

    private Duration untilStart() {
        return current.fence() == null || isLeading
                ? ChronoUnit.FOREVER.getDuration()
                : Duration.ofNanos(startAtNanos - System.nanoTime());
    }

    /**
     * Returns the milliseconds for which this server must be the leader before the controllers start; zero if leadership has not changed
     * recently. If leadership changes rapidly, starting the controllers each time would keep the servers too busy to keep a stable
     * leader.
     */
    private long settling() {
        long now = System.nanoTime();
        boolean isQuiet = now - lastChange > QUIET.toNanos();
        lastChange = now;
        recentChanges = isQuiet ? 0 : Math.min(recentChanges + 1, MOST_RECENT_CHANGES);
        return isQuiet ? 0 : FIRST_SETTLING.toMillis() << recentChanges;
    }

    /**
     * Starts the tasks for a leadership term. A newer leadership change cancels the start. A failed start is retried until leadership
     * changes.
     */
    private void begin(Fence fence) throws InterruptedException {
        try {
            if (enterStart()) {
                start(fence);
                isLeading = true;
                LOG.atInfo()
                        .addKeyValue("term", fence.term())
                        .addKeyValue("roles", new TreeSet<>(duties.roles()))
                        .log("this server leads");
            }
        } catch (InterruptedException | RuntimeException e) {
            if (current.equals(latest)) {
                throw e;
            }
        } finally {
            leaveStart();
            if (!isLeading) {
                end();
            }
        }
    }

    private synchronized boolean enterStart() {
        starter = Thread.currentThread();
        return current.equals(latest);
    }

    private synchronized void leaveStart() {
        starter = null;
        var _ = Thread.interrupted(); // components wait for their threads to exit, which an interrupt would prevent
    }

    /**
     * Records the change and interrupts any start of the tasks that is in progress. A start lists all objects, which is wasted work if
     * the term is over or the API server is closing.
     */
    private synchronized void announce(@Nullable Fence fence, boolean isLast) {
        if (!latest.isLast()) {
            latest = new Change(latest.number() + 1, fence, isLast);
        }
        if (starter != null) {
            starter.interrupt();
        }
        task.wake();
    }

    private void start(Fence fence) throws InterruptedException {
        duties.preparation().accept(fence);
        running.started("leader metrics", () -> metrics.setLeading(duties.roles(), false));
        metrics.setLeading(duties.roles(), true);
        RestClientMetrics requests = metrics.requests();
        KubernetesClient controllerClient = running.started(
                "controllers' client",
                access.clientOf("kube-controller-manager", access.controllerManager(), fence, requests));
        KubernetesClient schedulerClient = running.started(
                "scheduler's client", access.clientOf("kube-scheduler", access.scheduler(), fence, requests));
        KubernetesClient supervisorClient = running.started(
                "supervisor's client", access.clientOf("k3s-supervisor", access.supervisor(), fence, requests));
        Informers informers = running.started("informers", new Informers(controllerClient));
        ControllerManager controllers = duties.roles().contains(LeaderRole.CONTROLLERS)
                ? running.started(
                        "controllers", new ControllerManager(controllerClient, informers, configs.controllers(), clock))
                : null;
        Scheduler scheduler = duties.roles().contains(LeaderRole.SCHEDULER)
                ? running.started(
                        "scheduler",
                        new Scheduler(schedulerClient, informers, configs.scheduler(), metrics.scheduler(), clock))
                : null;
        duties.further().begin(running, supervisorClient, informers);
        if (controllers != null) {
            controllers.forEachQueue(metrics.queues()::export);
            controllers.start();
        }
        if (scheduler != null) {
            scheduler.start();
        }
        informers.start(Duration.ZERO);
    }

    private void end() {
        running.close();
        running = new ShutdownStack();
        if (isLeading) {
            isLeading = false;
            LOG.atInfo().log("this server is no longer the leader");
        }
    }

    @Override
    public void close() {
        announce(null, true);
        try {
            var _ = stopped.await(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
