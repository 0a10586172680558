package io.kvorum.testcluster;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.informer.Informers;
import io.kvorum.controllers.manager.ControllerManager;
import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.controlplane.ClusterSigners;
import io.kvorum.controlplane.DeviceExpressions;
import io.kvorum.http.Endpoint;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.Threads;
import io.kvorum.scheduler.Scheduler;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.scheduler.SchedulerObserver;
import io.kvorum.testcluster.node.SimulatedKubelet;
import io.kvorum.testcluster.node.SimulatedLoadBalancers;
import io.kvorum.testcluster.node.SimulatedVolumes;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controllers, the scheduler and the simulated nodes of a test cluster. They start in the background, so that the API serves
 * earlier. Thread-safe.
 */
final class Reconcilers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reconcilers.class);
    /** Simulated nodes send no heartbeats, and must stay ready while a test is stopped in a debugger. */
    private static final Duration NODE_GRACE = Duration.ofDays(3650);

    private final ShutdownStack parts = new ShutdownStack();
    private final CompletableFuture<Consumer<Duration>> timeSkipper = new CompletableFuture<>();
    private final Thread starter;
    private volatile boolean isClosed;

    Reconcilers(Endpoint api, Credentials credentials, InstantSource clock) {
        this.starter = Threads.startPlatform("kvorum-controllers", () -> {
            try {
                start(api, credentials, clock);
            } catch (InterruptedException | RuntimeException | LinkageError e) { // top-level handler of the thread
                timeSkipper.completeExceptionally(e);
                if (!isClosed) {
                    LOG.atError().setCause(e).log("failed to start the controllers of the test cluster");
                }
            }
        });
    }

    private void start(Endpoint api, Credentials credentials, InstantSource clock) throws InterruptedException {
        KubernetesClient client = parts.started(
                "client", Clients.inProcess("kube-controller-manager", api, credentials.components()::chain));
        Informers informers = parts.started("informers", new Informers(client));
        ControllersConfig config = ControllersConfig.defaults(
                        credentials.caPem(),
                        new ClusterSigners(credentials.ca(), credentials.ca()),
                        ClusterNetwork.STANDARD.clusterCidrs())
                .withNodeMonitorGrace(NODE_GRACE)
                .withLoopbackEndpoints()
                .withZone(ZoneOffset.UTC);
        var controllers = parts.started("controllers", new ControllerManager(client, informers, config, clock));
        var scheduler = parts.started(
                "scheduler",
                new Scheduler(
                        client,
                        informers,
                        SchedulerConfig.defaults(new Random(), "test", new DeviceExpressions()),
                        new SchedulerObserver() {},
                        clock));
        var objects = new ObjectApi(client);
        var kubelet = parts.started("kubelet", new SimulatedKubelet(objects, informers, clock));
        var volumes = parts.started("volumes", new SimulatedVolumes(objects, informers));
        var loadBalancers = parts.started("load balancers", new SimulatedLoadBalancers(objects, informers));
        controllers.start();
        scheduler.start();
        kubelet.start();
        volumes.start();
        loadBalancers.start();
        timeSkipper.complete(time -> {
            controllers.skipTime(time);
            scheduler.skipTime(time);
            kubelet.forEachQueue((_, queue) -> queue.skipTime(time));
        });
    }

    /** Waits until all components run, and returns the function that lets their delays elapse. */
    Consumer<Duration> awaitTimeSkipper() throws InterruptedException {
        try {
            return timeSkipper.get(ClusterReader.COMPONENT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("the controllers of the test cluster did not start", e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        starter.interrupt();
        try {
            starter.join(ClusterReader.COMPONENT_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        parts.close();
    }
}
