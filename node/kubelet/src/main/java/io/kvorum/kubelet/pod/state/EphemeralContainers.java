package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EphemeralContainer;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.SetupFailed;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Rules for ephemeral containers: they start once, never restart, and do not affect the pod's phase. Pure. */
public final class EphemeralContainers {
    private EphemeralContainers() {}

    static List<Container> of(Pod pod) {
        return definitions(pod).stream().map(EphemeralContainers::usual).toList();
    }

    private static List<EphemeralContainer> definitions(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getEphemeralContainers()).orElse(List.of());
    }

    /**
     * Returns the ID of the running target container, whose processes the named ephemeral container sees.
     *
     * @throws SetupFailed if the target has not been created yet
     */
    public static Optional<String> targetId(Pod pod, String name, PodObservation observed) {
        return targetOf(pod, name)
                .map(target -> observed.latest(target)
                        .orElseThrow(() -> new SetupFailed(
                                "CreateContainerConfigError", "unable to find target container " + target)))
                .filter(ObservedContainer::isRunning)
                .map(ObservedContainer::id);
    }

    private static Optional<String> targetOf(Pod pod, String name) {
        return definitions(pod).stream()
                .filter(each -> each.getName().equals(name))
                .map(EphemeralContainer::getTargetContainerName)
                .filter(Objects::nonNull)
                .filter(target -> !target.isEmpty())
                .findFirst();
    }

    private static Container usual(EphemeralContainer from) {
        return new ContainerBuilder()
                .withName(from.getName())
                .withImage(from.getImage())
                .withImagePullPolicy(from.getImagePullPolicy())
                .withCommand(from.getCommand())
                .withArgs(from.getArgs())
                .withWorkingDir(from.getWorkingDir())
                .withEnv(from.getEnv())
                .withEnvFrom(from.getEnvFrom())
                .withVolumeMounts(from.getVolumeMounts())
                .withVolumeDevices(from.getVolumeDevices())
                .withSecurityContext(from.getSecurityContext())
                .withStdin(from.getStdin())
                .withStdinOnce(from.getStdinOnce())
                .withTty(from.getTty())
                .withTerminationMessagePath(from.getTerminationMessagePath())
                .withTerminationMessagePolicy(from.getTerminationMessagePolicy())
                .build();
    }
}
