package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvorum.cri.runtime.SecurityProfile;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.SecurityModules;
import io.kvorum.kubelet.pod.state.PodPhase;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Checks that this node can isolate a pod as the pod requests. Pure. */
public final class PodIsolationCheck {
    private final SecurityModules security;
    private final BooleanSupplier keepsToGivenGroups;

    /** @param keepsToGivenGroups true if the runtime supports the Strict supplemental groups policy; evaluated on demand */
    public PodIsolationCheck(SecurityModules security, BooleanSupplier keepsToGivenGroups) {
        this.security = security;
        this.keepsToGivenGroups = keepsToGivenGroups;
    }

    /** @throws SetupFailed if the pod would run with less isolation than it requests */
    public void check(Pod pod) {
        PodSpec spec = pod.getSpec();
        if (spec.getOs() != null && !"linux".equals(spec.getOs().getName())) {
            throw new SetupFailed("PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS");
        }

        if (!security.appArmor() && wantsAppArmor(pod)) {
            throw new SetupFailed("AppArmor", "Cannot enforce AppArmor: AppArmor is not enabled on the host");
        }
        if (SandboxSpec.wantsGivenGroupsOnly(pod) && !keepsToGivenGroups.getAsBoolean()) {
            throw new SetupFailed(
                    "SupplementalGroupsPolicyNotSupported",
                    "SupplementalGroupsPolicy=Strict is not supported in this node");
        }
    }

    /** Returns a warning for a pod with SELinux options. The runtime gets the options, but ignores them by default. */
    public Optional<String> shortcoming(Pod pod) {
        boolean isLabelled = security.ignoresSeLinux()
                && (PodPhase.allContainers(pod).stream()
                                .anyMatch(container -> container.getSecurityContext() != null
                                        && container.getSecurityContext().getSeLinuxOptions() != null)
                        || (pod.getSpec().getSecurityContext() != null
                                && pod.getSpec().getSecurityContext().getSeLinuxOptions() != null));
        return isLabelled
                ? Optional.of(
                        "seLinuxOptions take effect only with --selinux, or with a runtime that is configured for SELinux")
                : Optional.empty();
    }

    private static boolean wantsAppArmor(Pod pod) {
        return PodPhase.allContainers(pod).stream()
                .map(container -> AppArmor.of(pod, container))
                .flatMap(Optional::stream)
                .anyMatch(profile -> profile.getProfileType() != SecurityProfile.ProfileType.Unconfined);
    }
}
