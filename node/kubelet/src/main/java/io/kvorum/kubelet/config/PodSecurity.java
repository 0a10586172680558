package io.kvorum.kubelet.config;

/**
 * Node-level security settings for pods.
 *
 * @param seccompByDefault true if containers without a seccomp profile get RuntimeDefault instead of Unconfined
 */
public record PodSecurity(SysctlRules sysctls, boolean seccompByDefault) {
    static PodSecurity of(KubeletSettings settings) {
        return new PodSecurity(
                new SysctlRules(settings.get(KubeletOptions.ALLOWED_UNSAFE_SYSCTLS)),
                settings.get(KubeletOptions.SECCOMP_DEFAULT));
    }
}
