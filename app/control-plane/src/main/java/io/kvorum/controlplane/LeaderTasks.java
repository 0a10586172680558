package io.kvorum.controlplane;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.RestClientMetrics;
import io.kvorum.client.informer.Informers;
import io.kvorum.controllers.manager.ControllerManager;
import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.http.Endpoint;
import io.kvorum.model.ShutdownStack;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.scheduler.Scheduler;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.store.Fence;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controllers, the scheduler and other tasks only while this server is the datastore leader. Starts and stops them on its own
 * thread, because the datastore's leadership callback must not block.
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

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration QUIET = Duration.ofSeconds(20);
    private static final Duration FIRST_SETTLING = Duration.ofMillis(250);
    /** Limits the delay before the controllers start to 250 ms x 2^4 = 4 s. */
    private static final int MOST_RECENT_CHANGES = 4;

    private record Change(@Nullable Fence fence, boolean isLast) {}

    private final ApiAccess access;
    private final Configs configs;
    private final LeaderMetrics metrics;
    private final LeaderTask further;
    private final InstantSource clock;
    /** Leadership changes are rare. If the queue is full, the oldest is dropped, because only the newest matters. */
    private final BlockingQueue<Change> changes = new ArrayBlockingQueue<>(64);

    private final Thread thread;
    /** The components of the current leadership term. */
    private ShutdownStack running = new ShutdownStack();

    /** True while the tasks start, which blocks until the API responds. */
    private boolean isStarting;

    private boolean isLeading;
    private long lastChange = System.nanoTime() - QUIET.toNanos() - 1;
    private int recentChanges;

    LeaderTasks(ApiAccess access, Configs configs, LeaderMetrics metrics, LeaderTask further, InstantSource clock) {
        this.access = access;
        this.configs = configs;
        this.metrics = metrics;
        this.further = further;
        this.clock = clock;
        this.thread = Thread.ofPlatform().name("leader-tasks").start(this::run);
    }

    /** Queues a leadership change reported by the datastore. The fence is null if this server is not the leader. */
    void leadership(@Nullable Fence fence) {
        announce(new Change(fence, false));
    }

    private void enqueue(Change latest) {
        while (!changes.offer(latest)) {
            changes.poll();
        }
    }

    private void run() {
        try {
            Change latest = changes.take();
            while (!latest.isLast()) {
                end();
                @Nullable
                Change newer = latest.fence() == null ? null : changes.poll(settling(), TimeUnit.MILLISECONDS);
                if (latest.fence() != null && newer == null) {
                    begin(latest, latest.fence());
                }
                latest = newer == null ? changes.take() : newer;
            }
        } catch (InterruptedException e) {
            end(); // before the interrupt flag is restored, because components wait for their threads to exit
            Thread.currentThread().interrupt();
        } finally {
            end();
        }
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
    private void begin(Change latest, Fence fence) throws InterruptedException {
        try {
            try {
                if (!enterStart()) {
                    return;
                }
                start(fence);
            } finally {
                leaveStart();
            }
            isLeading = true;
            LOG.atInfo().addKeyValue("term", fence.term()).log("this server leads");
        } catch (InterruptedException | RuntimeException e) {
            end();
            if (changes.isEmpty()) {
                LOG.atError().setCause(e).log("failed to start the controllers and the scheduler, retrying");
                Thread.sleep(RETRY);
                retryUnlessChanged(latest);
            }
        }
    }

    private synchronized void retryUnlessChanged(Change latest) {
        if (changes.isEmpty()) {
            enqueue(latest);
        }
    }

    private synchronized boolean enterStart() {
        isStarting = changes.isEmpty();
        return isStarting;
    }

    private synchronized void leaveStart() {
        isStarting = false;
        var _ = Thread.interrupted(); // the leadership change that caused this exception is in the queue
    }

    /**
     * Queues the change and interrupts any start of the tasks that is in progress. A start lists all objects, which is wasted work if
     * the term is over or the API server is closing.
     */
    private synchronized void announce(Change change) {
        enqueue(change);
        if (isStarting) {
            thread.interrupt();
        }
    }

    private void start(Fence fence) throws InterruptedException {
        running.started("leader metrics", () -> metrics.setLeading(false));
        metrics.setLeading(true);
        RestClientMetrics requests = metrics.requests();
        KubernetesClient controllerClient = running.started(
                "controllers' client",
                access.clientOf("kube-controller-manager", access.controllerManager(), fence, requests));
        KubernetesClient schedulerClient = running.started(
                "scheduler's client", access.clientOf("kube-scheduler", access.scheduler(), fence, requests));
        KubernetesClient supervisorClient = running.started(
                "supervisor's client", access.clientOf("k3s-supervisor", access.supervisor(), fence, requests));
        Informers informers = running.started("informers", new Informers(controllerClient));
        var controllers = running.started(
                "controllers", new ControllerManager(controllerClient, informers, configs.controllers(), clock));
        controllers.forEachQueue(metrics.queues()::export);
        var scheduler = running.started(
                "scheduler",
                new Scheduler(schedulerClient, informers, configs.scheduler(), metrics.scheduler(), clock));
        further.begin(running, supervisorClient, informers);
        controllers.start();
        scheduler.start();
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
        announce(new Change(null, true));
        try {
            thread.join(10_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
