package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnExitCodesRequirement;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.OptionalFields;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Evaluates a Job's {@code podFailurePolicy} for a failed pod; the first matching rule applies. Pure functions. */
final class FailurePolicy {
    /** {@code Count}, {@code Ignore}, {@code FailIndex} or {@code FailJob}, and why. */
    record Ruling(String action, String message) {
        boolean is(String wanted) {
            return action.equals(wanted);
        }
    }

    private static final Ruling COUNT = new Ruling("Count", "");

    private FailurePolicy() {}

    static Ruling on(Job job, Pod pod) {
        List<PodFailurePolicyRule> rules = job.getSpec().getPodFailurePolicy() == null
                ? List.of()
                : job.getSpec().getPodFailurePolicy().getRules();
        for (int index = 0; index < rules.size(); index++) {
            PodFailurePolicyRule rule = rules.get(index);
            Optional<String> match = match(rule, pod);
            if (match.isPresent()) {
                String behind = " matching " + rule.getAction() + " rule at index " + index;
                return new Ruling(rule.getAction(), match.get() + behind);
            }
        }
        return COUNT;
    }

    private static Optional<String> match(PodFailurePolicyRule rule, Pod pod) {
        if (rule.getOnExitCodes() != null) {
            return containers(pod)
                    .filter(container -> matches(rule.getOnExitCodes(), container))
                    .findFirst()
                    .map(container -> "Container %s for pod %s failed with exit code %d"
                            .formatted(container.getName(), ObjectKey.of(pod), exitCode(container)));
        }
        return rule.getOnPodConditions().stream()
                .filter(wanted -> PodState.condition(pod, wanted.getType())
                        .filter(found ->
                                OptionalFields.or(wanted.getStatus(), "True").equals(found.getStatus()))
                        .isPresent())
                .findFirst()
                .map(wanted -> "Pod %s has condition %s".formatted(ObjectKey.of(pod), wanted.getType()));
    }

    private static Stream<ContainerStatus> containers(Pod pod) {
        return pod.getStatus() == null
                ? Stream.empty()
                : Stream.concat(
                        pod.getStatus().getContainerStatuses().stream(),
                        pod.getStatus().getInitContainerStatuses().stream());
    }

    private static boolean matches(PodFailurePolicyOnExitCodesRequirement wanted, ContainerStatus container) {
        boolean isMeant =
                wanted.getContainerName() == null || wanted.getContainerName().equals(container.getName());
        int code = exitCode(container);
        return isMeant && code != 0 && wanted.getValues().contains(code) == "In".equals(wanted.getOperator());
    }

    /** Returns the container's exit code, or zero if it has not terminated. */
    private static int exitCode(ContainerStatus container) {
        return container.getState() == null || container.getState().getTerminated() == null
                ? 0
                : OptionalFields.or(container.getState().getTerminated().getExitCode(), 0);
    }
}
