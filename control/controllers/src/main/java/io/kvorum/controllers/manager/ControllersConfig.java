package io.kvorum.controllers.manager;

import io.kvorum.controllers.autoscaler.AutoscalerSettings;
import io.kvorum.controllers.certificates.CertificateSigners;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;

/** The configuration of the controllers; the defaults are upstream's. */
public record ControllersConfig(
        String clusterAuthorityPem,
        CertificateSigners signers,
        List<String> clusterCidrs,
        List<String> serviceCidrs,
        int nodeMaskIpv4,
        int nodeMaskIpv6,
        Duration nodeMonitorGrace,
        Tuning tuning,
        ZoneId zone,
        boolean allowsLoopbackEndpoints) {
    public static final Duration NODE_MONITOR_GRACE = Duration.ofSeconds(40);

    /**
     * @param endedPodsKept the number of terminated pods to keep; 0 or less for all
     * @param heldTolerationSeconds the default tolerations, which do not expire if that endangers a pod's data; empty if all expire
     */
    public record Tuning(
            int endedPodsKept,
            Duration nodeMonitorPeriod,
            AutoscalerSettings autoscaler,
            Set<OptionalController> disabled,
            Set<Long> heldTolerationSeconds) {
        /** Upstream does not spread replicas again. */
        public static final Tuning DEFAULT = new Tuning(
                12_500,
                Duration.ofSeconds(5),
                AutoscalerSettings.DEFAULT,
                Set.of(OptionalController.REPLICA_SPREAD),
                Set.of());

        public Tuning {
            disabled = Set.copyOf(disabled);
            heldTolerationSeconds = Set.copyOf(heldTolerationSeconds);
        }
    }

    public ControllersConfig {
        clusterCidrs = List.copyOf(clusterCidrs);
        serviceCidrs = List.copyOf(serviceCidrs);
    }

    /** Upstream's defaults: /24 (/64) per node, a node grace period of 40 s, and the host's time zone. */
    public static ControllersConfig defaults(
            String clusterAuthorityPem, CertificateSigners signers, List<String> clusterCidrs) {
        ZoneId zone = ZoneId.systemDefault();
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                List.of(),
                24,
                64,
                NODE_MONITOR_GRACE,
                Tuning.DEFAULT,
                zone,
                false);
    }

    public ControllersConfig withNodeMasks(int ipv4, int ipv6) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                serviceCidrs,
                ipv4,
                ipv6,
                nodeMonitorGrace,
                tuning,
                zone,
                allowsLoopbackEndpoints);
    }

    public ControllersConfig withServiceCidrs(List<String> cidrs) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                cidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                nodeMonitorGrace,
                tuning,
                zone,
                allowsLoopbackEndpoints);
    }

    public ControllersConfig withZone(ZoneId other) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                serviceCidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                nodeMonitorGrace,
                tuning,
                other,
                allowsLoopbackEndpoints);
    }

    public ControllersConfig withNodeMonitorGrace(Duration grace) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                serviceCidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                grace,
                tuning,
                zone,
                allowsLoopbackEndpoints);
    }

    public ControllersConfig withTuning(Tuning other) {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                serviceCidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                nodeMonitorGrace,
                other,
                zone,
                allowsLoopbackEndpoints);
    }

    /** For a test cluster, whose API server accepts endpoints with loopback addresses. */
    public ControllersConfig withLoopbackEndpoints() {
        return new ControllersConfig(
                clusterAuthorityPem,
                signers,
                clusterCidrs,
                serviceCidrs,
                nodeMaskIpv4,
                nodeMaskIpv6,
                nodeMonitorGrace,
                tuning,
                zone,
                true);
    }
}
