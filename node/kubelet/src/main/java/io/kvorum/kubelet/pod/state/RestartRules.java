package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerRestartRule;
import io.fabric8.kubernetes.api.model.ContainerRestartRuleOnExitCodes;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether an exited container restarts: by its first restart rule that matches the exit code, otherwise by its own restart
 * policy, otherwise by the pod's restart policy. Pure.
 */
final class RestartRules {
    private RestartRules() {}

    static boolean restarts(Pod pod, Container container, ObservedContainer ended) {
        boolean init = pod.getSpec().getInitContainers().contains(container);
        if (init && PodPhase.isSidecar(container)) {
            return true;
        }
        boolean done = init && ended.succeeded();
        if (done || EphemeralContainers.of(pod).contains(container)) {
            return false;
        }
        return Optional.ofNullable(container.getRestartPolicyRules()).orElse(List.of()).stream()
                .filter(rule -> fits(rule, ended.exitCode()))
                .findFirst()
                .map(rule -> "Restart".equals(rule.getAction()))
                .orElseGet(() -> restartsByPolicy(pod, container, ended));
    }

    private static boolean fits(ContainerRestartRule rule, int exitCode) {
        ContainerRestartRuleOnExitCodes codes = rule.getExitCodes();
        return codes != null && codes.getValues().contains(exitCode) == "In".equals(codes.getOperator());
    }

    /** True if the API accepts a status in which the container runs again after it was reported with this exit code. */
    static boolean apiAllowsRestart(Pod pod, Container container, int exitCode) {
        String policy = policy(pod, container);
        return policy.equals("Always")
                || (policy.equals("OnFailure") && exitCode != 0)
                || !container.getRestartPolicyRules().isEmpty();
    }

    /**
     * Returns true if the container restarts after a failed probe. A container that was killed because of a probe counts as failed,
     * whatever its exit code.
     */
    static boolean restartsAfterFailedProbe(Pod pod, Container container) {
        return !policy(pod, container).equals("Never");
    }

    private static String policy(Pod pod, Container container) {
        return Optional.ofNullable(container.getRestartPolicy())
                .or(() -> Optional.ofNullable(pod.getSpec().getRestartPolicy()))
                .orElse("Always");
    }

    private static boolean restartsByPolicy(Pod pod, Container container, ObservedContainer ended) {
        return switch (policy(pod, container)) {
            case "Never" -> false;
            case "OnFailure" -> !ended.succeeded();
            default -> true;
        };
    }
}
