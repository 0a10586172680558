package io.kvorum.apiserver.admission;

import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.apiserver.admission.podsecurity.PodSecuritySettings;

/**
 * Settings of the built-in admission plugins.
 *
 * @param allowsLoopbackEndpoints whether endpoints and proxied pods may have loopback addresses: only for a control plane that
 *     itself listens on the loopback interface
 */
public record AdmissionSettings(
        NodeTolerationDefaults lostNodes, PodSecuritySettings podSecurity, boolean allowsLoopbackEndpoints) {}
