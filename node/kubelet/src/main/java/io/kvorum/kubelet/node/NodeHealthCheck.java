package io.kvorum.kubelet.node;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.Image;
import io.kvorum.cri.runtime.RuntimeCondition;
import io.kvorum.cri.runtime.StatusResponse;
import io.kvorum.cri.runtime.VersionResponse;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.devices.DeviceCount;
import io.kvorum.kubelet.eviction.Pressure;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Checks that this node can run pods: background tasks, runtime, network, memory, disk and PIDs. Thread-safe; blocks briefly. */
public final class NodeHealthCheck {
    /** Since 1.7, containerd also has a condition that is false while its configuration uses deprecated settings. */
    private static final List<String> REQUIRED_CONDITIONS = List.of("RuntimeReady", "NetworkReady");

    /** A task that recovers within this time does not make the node not Ready. */
    private static final Duration FAILURE_GRACE = Duration.ofSeconds(10);

    private final CriClient cri;
    private final TaskRegistry tasks;
    private final Readiness readiness;
    private final Supplier<Pressure> pressure;
    private final Supplier<List<String>> volumesInUse;
    private final Supplier<SortedMap<String, DeviceCount>> devices;
    private final RecentValue<List<NodeHealth.NodeImage>> recentImages = new RecentValue<>(System::nanoTime);
    private final RecentValue<Optional<String>> recentCondition = new RecentValue<>(System::nanoTime);
    private volatile boolean isShuttingDown;
    private volatile StatusResponse runtimeStatus = StatusResponse.getDefaultInstance();
    private volatile String runtimeVersion = "containerd://unknown";

    /**
     * @param obstacle the reason why no pod could work, such as a missing capability of the kernel
     * @param networkAdvice the probable cause if the runtime's network is not ready
     */
    public record Readiness(
            BooleanSupplier runtimeIsUp, Supplier<Optional<String>> obstacle, Optional<String> networkAdvice) {}

    public NodeHealthCheck(
            CriClient cri,
            TaskRegistry tasks,
            Readiness readiness,
            Supplier<Pressure> pressure,
            Supplier<List<String>> volumesInUse,
            Supplier<SortedMap<String, DeviceCount>> devices) {
        this.cri = cri;
        this.tasks = tasks;
        this.readiness = readiness;
        this.pressure = pressure;
        this.volumesInUse = volumesInUse;
        this.devices = devices;
    }

    public NodeHealth now() {
        Optional<String> trouble = trouble();
        Set<EvictionSignal.Condition> conditions = pressure.get().conditions();
        return new NodeHealth(
                trouble,
                dnsFailure(),
                conditions.contains(EvictionSignal.Condition.MEMORY),
                conditions.contains(EvictionSignal.Condition.DISK),
                conditions.contains(EvictionSignal.Condition.PIDS),
                trouble.isPresent() ? List.of() : recentImages.get(list -> !list.isEmpty(), this::images),
                volumesInUse.get(),
                devices.get(),
                runtimeStatus);
    }

    /** Marks the node as not Ready from now on. */
    public void shutDown() {
        isShuttingDown = true;
    }

    private Optional<String> trouble() {
        if (isShuttingDown) {
            return Optional.of("node is shutting down");
        }
        return brokenTask(tasks.broken()).or(readiness.obstacle()).or(this::runtimeTrouble);
    }

    /** Omits the duration and the reason, because each change of the message is a write to the Node. */
    static Optional<String> brokenTask(List<TaskHealth> broken) {
        return broken.stream()
                .filter(TaskHealth::isNeededForPods)
                .filter(task ->
                        task.state() == TaskHealth.State.HUNG || task.duration().compareTo(FAILURE_GRACE) >= 0)
                .map(task -> "background task %s %s; see the node's log"
                        .formatted(task.name(), task.state() == TaskHealth.State.HUNG ? "hangs" : "has failed"))
                .findFirst();
    }

    private Optional<String> dnsFailure() {
        return tasks.unhealthy().stream()
                .filter(task -> task.name().equals("dns-start") && task.state() == TaskHealth.State.RETRYING)
                .map(TaskHealth::reason)
                .findFirst();
    }

    private Optional<String> runtimeTrouble() {
        if (!readiness.runtimeIsUp().getAsBoolean()) {
            recentCondition.forget();
            return Optional.of("container runtime is down");
        }
        return recentCondition.get(Optional::isEmpty, this::failedCondition);
    }

    private Optional<String> failedCondition() {
        try {
            runtimeStatus = readRuntimeStatus();
            return runtimeStatus.getStatus().getConditionsList().stream()
                    .filter(condition -> REQUIRED_CONDITIONS.contains(condition.getType()) && !condition.getStatus())
                    .map(this::describe)
                    .findFirst();
        } catch (CriException failure) {
            return Optional.of("container runtime is down: " + failure.reason());
        }
    }

    /** Repeats a call that timed out, because its deadline also passes while this process is stalled. */
    private StatusResponse readRuntimeStatus() {
        try {
            return cri.statusOf(false);
        } catch (CriException failure) {
            if (failure.kind() != CriException.Kind.TIMEOUT) {
                throw failure;
            }
            return cri.statusOf(false);
        }
    }

    private String describe(RuntimeCondition condition) {
        String what = condition.getType().equals("NetworkReady")
                ? readiness.networkAdvice().map(advice -> advice + ": ").orElse("")
                        + "container runtime network not ready"
                : "container runtime not ready";
        return "%s: %s=false reason:%s message:%s"
                .formatted(what, condition.getType(), condition.getReason(), condition.getMessage());
    }

    private List<NodeHealth.NodeImage> images() {
        List<NodeHealth.NodeImage> images = new ArrayList<>();
        try {
            for (Image image : cri.listImages()) {
                List<String> names = new ArrayList<>(image.getRepoDigestsList());
                names.addAll(image.getRepoTagsList());
                if (!names.isEmpty()) {
                    images.add(new NodeHealth.NodeImage(names, image.getSize()));
                }
            }
        } catch (CriException failure) {
            return List.of();
        }
        return images;
    }

    /** As in the Node's status, such as {@code containerd://1.6.20}. */
    public String runtimeVersion() {
        if (runtimeVersion.endsWith("unknown")) {
            try {
                VersionResponse version = cri.version();
                runtimeVersion = version.getRuntimeName() + "://"
                        + version.getRuntimeVersion().replaceFirst("[~+].*$", "");
            } catch (CriException failure) {
                return runtimeVersion;
            }
        }
        return runtimeVersion;
    }
}
