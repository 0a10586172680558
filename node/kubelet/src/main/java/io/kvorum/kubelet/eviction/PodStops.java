package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.kubelet.pod.state.PodPlan;
import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the containers of a pod that endangers its node. Thread-safe. */
public final class PodStops {
    private static final Logger LOG = LoggerFactory.getLogger(PodStops.class);

    private final CriClient cri;
    private final EventRecorder events;

    public PodStops(CriClient cri, EventRecorder events) {
        this.cri = cri;
        this.events = events;
    }

    /**
     * Returns the grace period, without waiting. The pod stays, and its restart policy applies.
     *
     * @param cause a clause
     */
    public Duration stop(Pod pod, Duration longestGrace, String reason, String cause) {
        LOG.atWarn()
                .addKeyValue("pod", ObjectKey.of(pod))
                .addKeyValue("reason", cause)
                .log("stopping the containers of a pod to protect the node");
        events.warning(pod, reason, "Stopping the containers, because " + cause);
        Duration grace = Duration.ofSeconds(
                Math.min(longestGrace.toSeconds(), PodPlan.graceOf(pod).toSeconds()));
        stopRunning(pod, grace);
        return grace;
    }

    void stopRunning(Pod pod, Duration grace) {
        cri.listContainers(Map.of(PodLabels.POD_UID, pod.getMetadata().getUid())).stream()
                .filter(container -> container.getState() == ContainerState.CONTAINER_RUNNING)
                .forEach(container -> Threads.start("pod-stop", () -> stop(container.getId(), grace)));
    }

    private void stop(String container, Duration grace) {
        try {
            cri.stopContainer(container, grace);
        } catch (CriException failure) {
            LOG.atWarn()
                    .addKeyValue("container", container)
                    .addKeyValue("reason", failure.reason())
                    .log("failed to stop a container that endangers the node");
        }
    }
}
