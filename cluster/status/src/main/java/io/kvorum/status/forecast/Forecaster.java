package io.kvorum.status.forecast;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.scheduler.placement.WhatIf;
import io.kvorum.status.workload.Availability;
import io.kvorum.status.workload.Replicas;
import io.kvorum.status.workload.WorkloadObjects;
import io.kvorum.store.StoreException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Updates the stored {@link Forecast} after each change of a pod, node or volume, within a {@link CpuBudget}. It does nothing in a cluster
 * of one node. One instance per leadership: create it before the informers start, and close it once.
 */
public final class Forecaster implements AutoCloseable {
    /** A new leader first moves the pods of the previous one's host. */
    private static final Duration START_DELAY = Duration.ofSeconds(5);

    private static final Duration DELAY_INTERVAL = Duration.ofSeconds(10);
    /** Covers the inputs that cause no event, such as the deletion of the ConfigMap. */
    private static final Duration IDLE_INTERVAL = Duration.ofMinutes(5);

    private final ObjectApi api;
    private final Informers informers;
    private final Callable<WorkloadObjects> workloads;
    private final BooleanSupplier isFailoverFast;
    private final InstantSource clock;
    private final Informer<Node> nodes;
    private final Informer<Pod> pods;
    private final Supplier<WhatIf> cluster;
    private final FailoverRules rules;
    private final Coverage coverage = new Coverage();
    private final CpuBudget budget = new CpuBudget(now());
    private final AtomicBoolean isOutdated = new AtomicBoolean(true);
    private final BackgroundTask task = BackgroundTask.named("failover-forecast")
            .every(this::pause)
            .backoff(Duration.ofSeconds(1), DELAY_INTERVAL)
            .expecting(KubernetesClientException.class, StoreException.class, TimeoutException.class)
            .onPlatformThread()
            .build(this::step);

    private Duration earliest = now().plus(START_DELAY);

    public Forecaster(
            ObjectApi api,
            Informers informers,
            FailoverRules rules,
            Callable<WorkloadObjects> workloads,
            BooleanSupplier isFailoverFast,
            InstantSource clock) {
        this.api = api;
        this.informers = informers;
        this.workloads = workloads;
        this.isFailoverFast = isFailoverFast;
        this.clock = clock;
        this.cluster = WhatIf.reader(informers);
        this.rules = rules;
        this.nodes = informers.of(Node.class).onChange((_, _) -> changed());
        this.pods = informers.of(Pod.class).onChange((_, _) -> changed());
        informers.of(PersistentVolume.class).onChange((_, _) -> changed());
        informers.of(PersistentVolumeClaim.class).onChange((_, _) -> changed());
    }

    public void start() {
        task.start();
    }

    private void changed() {
        if (!isOutdated.getAndSet(true)) {
            task.wake();
        }
    }

    private Duration pause() {
        if (isOutdated.get()) {
            return earliest.minus(now());
        }
        return coverage.hasDelays() ? DELAY_INTERVAL : IDLE_INTERVAL;
    }

    private void step() throws Exception {
        if (now().compareTo(earliest) < 0) {
            isOutdated.set(true);
            return;
        }
        // The owner starts the informers, and this call only waits for them.
        if (!nodes.isListed() || !informers.start(START_DELAY)) {
            earliest = now().plus(START_DELAY);
            return;
        }
        isOutdated.set(false);
        List<Node> all = nodes.all();
        if (all.size() < 2) {
            earliest = now().plus(START_DELAY);
            return;
        }
        Duration before = cpuTime();
        try {
            update(all);
        } finally {
            earliest = budget.spend(cpuTime().minus(before), now());
        }
    }

    private void update(List<Node> all) throws Exception {
        Optional<ConfigMap> stored = api.find(ConfigMap.class, new ObjectKey(Forecast.NAMESPACE, Forecast.NAME));
        Forecast previous =
                stored.map(found -> Forecast.of(Json.of(found).path("data"))).orElse(Forecast.NONE);
        var loss = new HostLoss(cluster.get(), rules, all, pods.all(), isFailoverFast.getAsBoolean());
        List<Replicas> current = new Availability(workloads.call(), Set.of(), Set.of(), clock.instant())
                .replicas().stream().map(loss::known).toList();
        boolean areNodesInService = all.stream()
                .allMatch(node -> NodeState.isReady(node)
                        && !Boolean.TRUE.equals(node.getSpec().getUnschedulable()));
        Forecast next = coverage.next(previous, current, loss.risks(current), areNodesInService, now());
        ConfigMap wanted = stored.map(ConfigMapBuilder::new)
                .orElseGet(ConfigMapBuilder::new)
                .editOrNewMetadata()
                .withNamespace(Forecast.NAMESPACE)
                .withName(Forecast.NAME)
                .endMetadata()
                .withData(next.data())
                .build();
        if (stored.isEmpty()) {
            api.create(wanted);
        } else if (!stored.get().getData().equals(wanted.getData())) {
            api.update(wanted);
        }
    }

    private static Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }

    private static Duration cpuTime() {
        return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }

    @Override
    public void close() {
        task.cancel();
    }
}
