package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.SetupFailed;

/** Resolves a pod's RuntimeClass to a containerd runtime handler. Stateless; may block. */
public final class RuntimeHandler {
    private static final String REASON = "FailedCreatePodSandBox";

    private RuntimeHandler() {}

    /**
     * The handler of the pod's RuntimeClass; empty for the default.
     *
     * @throws SetupFailed if the class does not exist or cannot be read
     */
    public static String of(Pod pod, ClusterObjects objects) {
        String name = pod.getSpec().getRuntimeClassName();
        if (name == null || name.isEmpty()) {
            return "";
        }
        try {
            return objects.runtimeHandler(name)
                    .orElseThrow(() -> new SetupFailed(
                            REASON, "Failed to create pod sandbox: RuntimeClass \"%s\" not found".formatted(name)));
        } catch (KubernetesClientException unreachable) {
            throw new SetupFailed(
                    REASON,
                    "Failed to create pod sandbox: RuntimeClass \"%s\" cannot be read: %s"
                            .formatted(name, unreachable.getMessage()));
        }
    }
}
