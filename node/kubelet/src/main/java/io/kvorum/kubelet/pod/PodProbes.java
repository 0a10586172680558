package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.pod.state.ContainerRecord;
import io.kvorum.kubelet.pod.state.ContainerRecordUpdater;
import io.kvorum.kubelet.pod.state.PodEvents;
import io.kvorum.kubelet.pod.state.PodObservation;
import io.kvorum.kubelet.probe.Checks;
import io.kvorum.kubelet.probe.ContainerProbes;
import io.kvorum.kubelet.probe.ProbeResults;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the probes of one pod's running containers and stores the results in {@link ContainerRecord}s. Used only by the pod worker's
 * thread, except for {@link #close}.
 */
final class PodProbes {
    private final PodRef ref;
    private final PodEvents events;
    private final ProbeResults results;
    private final Checks checks;
    private final ContainerRecordUpdater news;
    private final Map<String, ContainerProbes> byContainerId = new ConcurrentHashMap<>();

    PodProbes(PodRef ref, PodWorkerContext environment, Checks checks, ContainerRecordUpdater news) {
        this.ref = ref;
        this.events = environment.events();
        this.results = environment.probeResults();
        this.checks = checks;
        this.news = news;
        results.begin(ref);
    }

    void begin(Pod pod, Checks.Subject subject, boolean alreadyStarted) {
        ContainerProbes fresh =
                new ContainerProbes(ref.namespace() + "/" + ref.name(), checks, subject, new Findings(pod, subject));
        byContainerId.put(subject.containerId(), fresh);
        fresh.begin(alreadyStarted);
    }

    void end(String containerId) {
        Optional.ofNullable(byContainerId.remove(containerId)).ifPresent(ContainerProbes::close);
    }

    /**
     * Stops all probes except the readiness probes. A terminating pod is not restarted, but Services still need to know whether it
     * serves traffic.
     */
    void keepOnlyReadiness() {
        byContainerId.values().forEach(ContainerProbes::keepOnlyReadiness);
    }

    /** Stops the probes of containers that are no longer running. */
    void endAllBut(PodObservation observed) {
        byContainerId.entrySet().removeIf(probed -> {
            boolean gone = observed.containers().stream()
                    .noneMatch(each -> each.id().equals(probed.getKey()) && each.isRunning());
            if (gone) {
                probed.getValue().close();
            }
            return gone;
        });
    }

    void close() {
        byContainerId.values().forEach(ContainerProbes::close);
        results.end(ref);
    }

    /** Receives results on the probes' threads. */
    private final class Findings implements ContainerProbes.Listener {
        private final Pod pod;
        private final String id;
        private final String name;

        Findings(Pod pod, Checks.Subject subject) {
            this.pod = pod;
            this.id = subject.containerId();
            this.name = subject.container().getName();
        }

        @Override
        public boolean wasPausedSince(long nanos) {
            return results.pauses().wasPausedSince(pod.getMetadata().getUid(), nanos);
        }

        @Override
        public void started() {
            news.about(id, name, old -> old.withStarted(true));
        }

        @Override
        public void ready(boolean ready) {
            news.about(id, name, old -> old.withReady(ready));
        }

        @Override
        public void failed(String kind, Optional<Duration> grace) {
            String message = "Container %s failed %s probe".formatted(name, kind);
            news.about(id, name, old -> old.withFailure(new ContainerRecord.Failure(message, grace)));
        }

        @Override
        public void checked(String kind, boolean isHealthy) {
            results.count(new ProbeResults.Result(ref, name, kind, isHealthy));
        }

        @Override
        public void unhealthy(String message) {
            events.warning(pod, Optional.of(name), "Unhealthy", message);
        }

        @Override
        public void warning(String message) {
            events.warning(pod, Optional.of(name), "ProbeWarning", message);
        }
    }
}
