package io.kvorum.kubelet.pod.runtime;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.cri.runtime.ContainerStatus;
import io.kvorum.cri.runtime.Mount;
import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.cri.runtime.PodSandboxState;
import io.kvorum.cri.runtime.PodSandboxStatus;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.pod.state.ObservedContainer;
import io.kvorum.kubelet.pod.state.ObservedSandbox;
import io.kvorum.kubelet.pod.state.PodObservation;
import io.kvorum.model.IpFamily;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Reads a pod's sandboxes and containers from the runtime, by their labels. Thread-safe. */
public final class RuntimeObserver {
    private static final int LONGEST_MESSAGE_BYTES = 4096;
    private static final int LONGEST_LOG_EXTRACT_BYTES = 2048;

    private final CriClient cri;
    private final IpFamily primary;
    /** Caches exited containers, which no longer change, until they are removed. */
    private final Map<String, ObservedContainer> ended = new ConcurrentHashMap<>();

    public RuntimeObserver(CriClient cri, IpFamily primary) {
        this.primary = primary;
        this.cri = cri;
    }

    /** @param previous saves requests: a sandbox that stays ready and a container that keeps running have not changed */
    public PodObservation observe(String podUid, PodObservation previous) {
        Map<String, String> ofPod = Map.of(PodLabels.POD_UID, podUid);
        List<ObservedSandbox> sandboxes = new ArrayList<>();
        for (PodSandbox sandbox : cri.listPodSandboxes(ofPod)) {
            boolean isReady = sandbox.getState() == PodSandboxState.SANDBOX_READY;
            sandboxes.add(previous.sandboxes().stream()
                    .filter(known -> isReady
                            && known.id().equals(sandbox.getId())
                            && !known.addresses().isEmpty())
                    .findFirst()
                    .orElseGet(() -> new ObservedSandbox(
                            sandbox.getId(),
                            sandbox.getMetadata().getAttempt(),
                            isReady,
                            isReady ? addresses(sandbox.getId()) : List.of())));
        }
        List<ObservedContainer> containers = new ArrayList<>();
        for (Container container : cri.listContainers(ofPod)) {
            boolean isRunning = container.getState() == ContainerState.CONTAINER_RUNNING;
            previous.containers().stream()
                    .filter(known ->
                            isRunning && known.isRunning() && known.id().equals(container.getId()))
                    .findFirst()
                    .or(() -> observe(container))
                    .ifPresent(containers::add);
        }
        return new PodObservation(sandboxes, containers);
    }

    private List<String> addresses(String sandboxId) {
        List<String> addresses = new ArrayList<>();
        cri.podSandboxStatus(sandboxId).map(PodSandboxStatus::getNetwork).ifPresent(network -> {
            if (!network.getIp().isEmpty()) {
                addresses.add(network.getIp());
            }
            network.getAdditionalIpsList().forEach(more -> addresses.add(more.getIp()));
        });
        return primary.sortFirst(addresses);
    }

    private Optional<ObservedContainer> observe(Container container) {
        ObservedContainer known = ended.get(container.getId());
        if (known != null) {
            return Optional.of(known);
        }
        Optional<ObservedContainer> observed =
                cri.containerStatus(container.getId()).map(status -> of(container.getPodSandboxId(), status));
        observed.filter(ObservedContainer::isExited).ifPresent(over -> ended.put(over.id(), over));
        return observed;
    }

    private static ObservedContainer of(String sandboxId, ContainerStatus status) {
        ObservedContainer.State state = switch (status.getState()) {
            case CONTAINER_CREATED -> ObservedContainer.State.CREATED;
            case CONTAINER_RUNNING -> ObservedContainer.State.RUNNING;
            case CONTAINER_EXITED -> ObservedContainer.State.EXITED;
            case CONTAINER_UNKNOWN, UNRECOGNIZED -> ObservedContainer.State.UNKNOWN;
        };
        boolean over = state == ObservedContainer.State.EXITED;
        return new ObservedContainer(
                status.getId(),
                sandboxId,
                status.getMetadata().getName(),
                status.getMetadata().getAttempt(),
                state,
                instant(status.getCreatedAt()),
                instant(status.getStartedAt()),
                instant(status.getFinishedAt()),
                status.getExitCode(),
                over ? status.getReason() : "",
                over ? lastWords(status) : "",
                status.getImage().getImage(),
                status.getImageRef(),
                status.getAnnotationsOrDefault(PodLabels.DEFINITION, ""),
                status.getLogPath(),
                status.getUser().hasLinux() ? Optional.of(status.getUser().getLinux()) : Optional.empty());
    }

    private static Instant instant(long nanoseconds) {
        return Instant.EPOCH.plusNanos(nanoseconds);
    }

    /** The termination message: from its file, or from the log if the container's policy specifies that. */
    private static String lastWords(ContainerStatus status) {
        String inside = status.getAnnotationsOrDefault(PodLabels.MESSAGE_PATH, "");
        String written = status.getMountsList().stream()
                .filter(mount -> mount.getContainerPath().equals(inside))
                .map(Mount::getHostPath)
                // A volume may be mounted at the same path; the message file is mounted later and hides it.
                .reduce((earlier, last) -> last)
                .map(file -> tail(Path.of(file)))
                .orElse("");
        if (!written.isEmpty()) {
            return written;
        }
        if (status.getExitCode() == 128 && !status.getMessage().isEmpty()) {
            return status.getMessage(); // the container did not start, so it has no log
        }
        boolean fromLog =
                status.getAnnotationsOrDefault(PodLabels.MESSAGE_POLICY, "").equals("FallbackToLogsOnError");
        if (fromLog && status.getExitCode() != 0) {
            return LogLines.tail(Path.of(status.getLogPath()), LONGEST_LOG_EXTRACT_BYTES);
        }
        return "";
    }

    private static String tail(Path file) {
        try (SeekableByteChannel channel =
                Files.newByteChannel(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            channel.position(Math.max(0, channel.size() - LONGEST_MESSAGE_BYTES));
            return new String(
                    Channels.newInputStream(channel).readNBytes(LONGEST_MESSAGE_BYTES), StandardCharsets.UTF_8);
        } catch (IOException notThere) {
            return "";
        }
    }

    public void forget(String containerId) {
        ended.remove(containerId);
    }

    public Map<String, Map<String, Long>> layerBytes() {
        Map<String, Map<String, Long>> bytes = new HashMap<>();
        for (RunningContainer running : RunningContainer.list(cri)) {
            bytes.computeIfAbsent(running.pod().uid(), _ -> new HashMap<>()).put(running.name(), running.layerBytes());
        }
        return bytes;
    }

    /** The pods in the runtime, each with a fingerprint that changes with its state. */
    public SortedMap<PodRef, String> census() {
        SortedMap<PodRef, String> marks = new TreeMap<>(java.util.Comparator.comparing(PodRef::uid));
        for (PodSandbox sandbox : cri.listPodSandboxes(Map.of())) {
            PodLabels.podOf(sandbox.getLabelsMap())
                    .ifPresent(pod -> marks.merge(pod, sandbox.getId() + sandbox.getStateValue(), String::concat));
        }
        for (Container container : cri.listContainers(Map.of())) {
            PodLabels.podOf(container.getLabelsMap())
                    .ifPresent(pod -> marks.merge(pod, container.getId() + container.getStateValue(), String::concat));
        }
        return marks;
    }
}
