package io.kvorum.controllers.manager;

import io.kvorum.controllers.certificates.CertificateSigners;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;

/** The configuration of the controllers; the defaults are upstream's. */
public record ControllersConfig(
        String clusterAuthorityPem,
        CertificateSigners signers,
        List<String> clusterCidrs,
        int nodeMaskIpv4,
        int nodeMaskIpv6,
        Duration nodeMonitorGrace,
        int endedPodsKept,
        ZoneId zone,
        boolean allowsLoopbackEndpoints) {
    public ControllersConfig {
        clusterCidrs = List.copyOf(clusterCidrs);
    }

    /** Upstream's defaults: /24 (/64) per node, a node grace period of 40 s, 12500 terminated pods, and the host's time zone. */
    public static ControllersConfig defaults(
            String clusterAuthorityPem, CertificateSigners signers, List<String> clusterCidrs) {
        Duration grace = Duration.ofSeconds(40);
        ZoneId zone = ZoneId.systemDefault();
        return new ControllersConfig(clusterAuthorityPem, signers, clusterCidrs, 24, 64, grace, 12_500, zone, false);
    }

    public ControllersConfig withNodeMaskIpv4(int mask) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                mask,
                nodeMaskIpv6,
                nodeMonitorGrace,
                endedPodsKept,
                zone,
                allowsLoopbackEndpoints);
    }

    public ControllersConfig withZone(ZoneId other) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                nodeMonitorGrace,
                endedPodsKept,
                other,
                allowsLoopbackEndpoints);
    }

    public ControllersConfig withNodeMonitorGrace(Duration grace) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                grace,
                endedPodsKept,
                zone,
                allowsLoopbackEndpoints);
    }

    /** For a test cluster, whose API server accepts endpoints with loopback addresses. */
    public ControllersConfig withLoopbackEndpoints() {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                nodeMonitorGrace,
                endedPodsKept,
                zone,
                true);
    }
}
