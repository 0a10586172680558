package io.kvorum.kubelet.cgroup;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.HugepageLimit;
import io.kvorum.cri.runtime.LinuxContainerResources;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.desired.PodResources;
import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.desired.ResourceAmounts;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.CgroupValues;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.model.linux.CgroupUsage;
import io.kvorum.process.CommandFailed;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the cgroup of each pod, and adds the node's isolation settings to containers. Thread-safe, with one thread for each pod. */
public final class PodCgroups {
    private static final Logger LOG = LoggerFactory.getLogger(PodCgroups.class);
    private static final String OOM_GROUP = "memory.oom.group";
    private static final String FAILURE_REASON = "FailedToCreatePodContainer";
    /** Less than the default eviction threshold, so that no pod is killed before it could be evicted. */
    private static final long KEPT_FREE_BYTES = 84L << 20;

    private static final long LEAST_GROWTH_BYTES = 64L << 20;

    private final CgroupManager cgroups;
    private final QosCgroups classes;
    private final CpuManager cpus;
    private final IsolationSettings settings;
    private final HugePageLimits hugePages;
    private final long pidLimit;

    /** @param capacity names the huge page sizes, which do not change while the host runs */
    public PodCgroups(
            CgroupManager cgroups,
            QosCgroups classes,
            CpuManager cpus,
            IsolationSettings settings,
            NodeCapacity capacity) {
        this.cgroups = cgroups;
        this.classes = classes;
        this.cpus = cpus;
        this.settings = settings;
        this.hugePages = new HugePageLimits(capacity.hugePageKibibytes());
        this.pidLimit =
                settings.podMaxPids() == IsolationSettings.AUTOMATIC ? capacity.pids() / 2 : settings.podMaxPids();
    }

    /** The cgroup parent of the pod's sandbox. */
    public String path(Pod pod) {
        return cgroups.driver().path(name(pod));
    }

    public CgroupUsage usage(Pod pod) {
        return cgroups.files().usage(path(pod));
    }

    /**
     * Returns true if the pod has used up the automatic limit, or a container has used up systemd's. With a limit that the administrator has
     * set, a pod is left to cope.
     */
    public boolean leaksProcesses(Pod pod) {
        if (settings.podMaxPids() != IsolationSettings.AUTOMATIC) {
            return false;
        }
        long tasks = usage(pod).tasks();
        return tasks >= pidLimit * 95 / 100
                || (tasks >= pidLimit / 4 && usage(pod).hasChildWithoutFreeTasks());
    }

    /**
     * Creates or updates the pod's cgroup.
     *
     * @throws SetupFailed if the pod would run without it, or without its PID limit
     */
    public void apply(Pod pod, ResourceAmounts amounts) {
        var values = CgroupValues.of(
                amounts.cpuRequestMilli(), cpus.hasQuota(pod) ? amounts.cpuLimitMilli() : 0, amounts.memoryLimit());
        try {
            classes.ensureCreated();
            cgroups.apply(name(pod), values.withLimits(pidLimit, hugePages.ofPod(pod)));
        } catch (CommandFailed failure) {
            throw new SetupFailed(FAILURE_REASON, "unable to ensure pod container exists: " + failure.getMessage());
        }
        if (amounts.memoryLimit() == 0) {
            boundMemory(pod);
        }
        if (settings.podMaxPids() > 0 && !cgroups.files().hasPidsLimit(path(pod), settings.podMaxPids())) {
            throw new SetupFailed(
                    FAILURE_REASON,
                    "cannot enforce pod-max-pids on %s; enable the pids cgroup controller, or remove the setting"
                            .formatted(path(pod)));
        }
    }

    /**
     * Limits a pod without a memory limit to what the node can still give. Otherwise the OOM killer would choose the node's largest process,
     * which is a neighbour if the pod has many small ones or a memory volume. Call it periodically.
     */
    public void boundMemory(Pod pod) {
        ResourceAmounts amounts = new PodResources(pod).total();
        if (amounts.memoryLimit() == 0) {
            long growth = Math.max(LEAST_GROWTH_BYTES, new HostInfo().memoryForPods() - KEPT_FREE_BYTES);
            cgroups.files()
                    .limitMemory(
                            path(pod),
                            Math.max(amounts.memoryRequest(), usage(pod).unreclaimableBytes() + growth));
        }
    }

    /** Counts the pod's CPU request towards the weight of its QoS class and the exclusive CPUs, for as long as it is active. */
    public void account(Pod pod, boolean isActive) {
        cpus.observe(pod, isActive);
        if (QosClass.of(pod) == QosClass.BURSTABLE) {
            classes.setBurstableRequest(
                    pod.getMetadata().getUid(),
                    isActive ? new PodResources(pod).total().cpuRequestMilli() : 0);
        }
    }

    /** Returns true if a CFS quota enforces the container's CPU limit. */
    public boolean hasCpuQuota(Pod pod, Container container) {
        return cpus.hasQuota(pod, container);
    }

    /** Adds the CPUs and huge page limits and, on cgroup v2, has the OOM killer end all processes of the container together. */
    public ContainerConfig addTo(ContainerConfig config, Pod pod, Container container) {
        ContainerConfig.Builder complete = config.toBuilder();
        LinuxContainerResources.Builder resources = complete.getLinuxBuilder().getResourcesBuilder();
        resources.setCpusetCpus(cpus.allocate(pod, container).toString());
        if (!cpus.hasQuota(pod, container)) {
            resources.clearCpuQuota();
        }
        if (cgroups.files().hasController("hugetlb")) {
            hugePages
                    .ofContainer(pod, container)
                    .forEach((size, bytes) -> resources.addHugepageLimits(
                            HugepageLimit.newBuilder().setPageSize(size).setLimit(bytes)));
        }
        if (killsWholeContainers()) {
            resources.putUnified(OOM_GROUP, "1");
        }
        return complete.build();
    }

    /** Sets memory.oom.group again, because systemd clears it at each daemon-reload. */
    public void restoreOomGroup(Pod pod, String containerId) {
        if (killsWholeContainers()) {
            cgroups.files().write(cgroups.driver().containerPath(name(pod), containerId), OOM_GROUP, "1");
        }
    }

    /** The number of the pod's processes that the OOM killer has ended. It is 0 unless each kill ends a container. */
    public long oomKills(Pod pod) {
        return killsWholeContainers() ? cgroups.files().oomKills(path(pod)) : 0;
    }

    private boolean killsWholeContainers() {
        return cgroups.files().isUnified()
                && !settings.singleProcessOomKill()
                && cgroups.files().hasController("memory");
    }

    /** Removes the pod's cgroup, whatever its class. */
    public void remove(String podUid) {
        classes.setBurstableRequest(podUid, 0);
        cpus.release(podUid);
        for (QosClass each : QosClass.values()) {
            try {
                cgroups.remove(each.cgroup(podUid));
            } catch (CommandFailed failure) {
                LOG.atWarn()
                        .addKeyValue("pod", podUid)
                        .addKeyValue("why", failure.getMessage())
                        .log("failed to remove a pod's cgroup, will retry");
            }
        }
    }

    /** The UIDs of the pods that have a cgroup. */
    public List<String> podUids() {
        return Stream.of(QosClass.values())
                .flatMap(each -> cgroups.files().entries(cgroups.driver().path(each.cgroup())).stream())
                .flatMap(entry -> cgroups.driver().podUid(entry).stream())
                .toList();
    }

    private static String name(Pod pod) {
        return QosClass.of(pod).cgroup(pod.getMetadata().getUid());
    }
}
