package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.AddressNotation;
import java.util.List;

/** Validates the session affinity, traffic policies and load balancer settings of a Service. */
final class ServiceTrafficRules {
    static final String TOPOLOGY_MODE = "service.kubernetes.io/topology-mode";
    static final String TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";
    private static final String SOURCE_RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";
    private static final int MAX_AFFINITY_SECONDS = 86_400;
    private static final String LOAD_BALANCER_ONLY = "may only be used when `type` is 'LoadBalancer'";
    private static final List<String> POLICIES = List.of("Cluster", "Local");

    private ServiceTrafficRules() {}

    static void check(Field service) {
        Field spec = service.get("spec");
        Field annotations = service.get("metadata", "annotations");
        boolean isLoadBalancer = spec.get("type").is("LoadBalancer");
        affinity(spec);
        sourceRanges(spec, annotations.key(SOURCE_RANGES), isLoadBalancer);
        if (isLoadBalancer) {
            spec.get("loadBalancerClass").checkIfPresent(Names::qualified);
        } else {
            spec.get("loadBalancerClass").ifPresent(field -> field.forbidden(LOAD_BALANCER_ONLY));
            spec.get("allocateLoadBalancerNodePorts").ifPresent(field -> field.forbidden(LOAD_BALANCER_ONLY));
        }
        externalTraffic(spec);
        spec.get("internalTrafficPolicy").oneOfIfPresent(POLICIES);
        spec.get("trafficDistribution").oneOfIfPresent(List.of("PreferClose", "PreferSameNode", "PreferSameZone"));
        Field mode = annotations.key(TOPOLOGY_MODE);
        Field hints = annotations.key(TOPOLOGY_HINTS);
        if (mode.isPresent() && hints.isPresent() && !mode.is(hints.text())) {
            mode.invalid("must match annotations[%s] when both are specified".formatted(TOPOLOGY_HINTS));
        }
    }

    private static void affinity(Field spec) {
        spec.get("sessionAffinity").requireOneOf(List.of("ClientIP", "None"));
        Field timeout = spec.get("sessionAffinityConfig", "clientIP", "timeoutSeconds");
        if (spec.get("sessionAffinity").is("ClientIP")
                && (timeout.number() <= 0 || timeout.number() > MAX_AFFINITY_SECONDS)) {
            timeout.invalid("must be greater than 0 and less than " + MAX_AFFINITY_SECONDS);
        }
    }

    /** Validates the load balancer source ranges. The annotation applies only if the spec field is empty. */
    private static void sourceRanges(Field spec, Field annotation, boolean isLoadBalancer) {
        Field ranges = spec.get("loadBalancerSourceRanges").reportedAt("spec.LoadBalancerSourceRanges");
        Field used = ranges.isEmpty() ? annotation : ranges;
        if (!isLoadBalancer && (!ranges.isEmpty() || annotation.isPresent())) {
            used.forbidden(LOAD_BALANCER_ONLY);
        }
        ranges.items().forEach(AddressNotation::checkNetwork);
        if (ranges.isEmpty() && !annotation.text().isBlank()) {
            for (String range : annotation.text().split(",", -1)) {
                AddressNotation.checkNetwork(
                        Field.of(Tree.array().stringNode(range.strip()), annotation.place(), spec.problems()));
            }
        }
    }

    private static void externalTraffic(Field spec) {
        Field policy = spec.get("externalTrafficPolicy");
        if (ServiceSpec.isReachableFromOutside(spec.value())) {
            policy.requireOneOf(POLICIES);
        } else if (!policy.isEmpty()) {
            policy.invalid("may only be set for externally-accessible services");
        }
        Field healthPort = spec.get("healthCheckNodePort");
        if (healthPort.number() == 0) {
            return;
        }
        if (ServiceSpec.needsHealthPort(spec.value())) {
            healthPort.port();
        } else {
            healthPort.invalid("may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
        }
    }
}
