package io.kvorum.kubelet.config;

/**
 * What this node's operator decides of its pods' isolation.
 *
 * @param seccompByDefault whether containers that name no seccomp profile get the runtime's instead of none
 */
public record PodSecurity(SysctlRules sysctls, boolean seccompByDefault) {
    /** As upstream's and K3s's defaults. */
    public static PodSecurity usual() {
        return new PodSecurity(SysctlRules.usual(), false);
    }
}
