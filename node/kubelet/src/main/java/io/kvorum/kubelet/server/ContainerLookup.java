package io.kvorum.kubelet.server;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerStatus;
import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.cri.runtime.PodSandboxState;
import io.kvorum.kubelet.manifest.StaticPods;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Finds containers and sandboxes by pod and container name. Thread-safe; blocks briefly. */
final class ContainerLookup {
    private final CriClient cri;
    private final Supplier<List<Pod>> pods;

    ContainerLookup(CriClient cri, Supplier<List<Pod>> pods) {
        this.cri = cri;
        this.pods = pods;
    }

    /** All containers with that name, newest first. */
    List<Container> containers(String namespace, String pod, String container) {
        Map<String, String> labels = labels(pods.get(), namespace, pod);
        labels.put(PodLabels.CONTAINER_NAME, container);
        return cri.listContainers(labels).stream()
                .sorted(Comparator.comparingLong(Container::getCreatedAt).reversed())
                .toList();
    }

    Optional<PodSandbox> readySandbox(String namespace, String pod) {
        return cri.listPodSandboxes(labels(pods.get(), namespace, pod)).stream()
                .filter(sandbox -> sandbox.getState() == PodSandboxState.SANDBOX_READY)
                .max(Comparator.comparingLong(PodSandbox::getCreatedAt));
    }

    /**
     * Returns the labels that select a pod's containers. They include the pod's UID, because a deleted pod of the same name may still be
     * stopping. The UID of a mirror pod is not used, because its containers have a different UID.
     */
    static Map<String, String> labels(List<Pod> pods, String namespace, String name) {
        Map<String, String> labels =
                new TreeMap<>(Map.of(PodLabels.POD_NAMESPACE, namespace, PodLabels.POD_NAME, name));
        pods.stream()
                .filter(pod -> pod.getMetadata().getName().equals(name)
                        && pod.getMetadata().getNamespace().equals(namespace)
                        && !StaticPods.isMirror(pod))
                .findFirst()
                .ifPresent(
                        pod -> labels.put(PodLabels.POD_UID, pod.getMetadata().getUid()));
        return labels;
    }

    Optional<ContainerStatus> status(String containerId) {
        return cri.containerStatus(containerId);
    }
}
