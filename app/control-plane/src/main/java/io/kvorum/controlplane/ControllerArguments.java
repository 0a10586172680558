package io.kvorum.controlplane;

import io.kvorum.controllers.autoscaler.AutoscalerSettings;
import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.controllers.manager.OptionalController;
import io.kvorum.model.GoDuration;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.UnsupportedValue;
import io.kvorum.model.argument.ValueCheck;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Applies {@code --kube-controller-manager-arg} to the controllers' configuration. */
public final class ControllerArguments {
    private static final String FLAG = "--kube-controller-manager-arg";
    private static final ComponentArgument GRACE = ComponentArgument.of(
                    "node-monitor-grace-period",
                    "duration",
                    "Time without a heartbeat before a node is marked unreachable")
            .withDefault(ControllersConfig.NODE_MONITOR_GRACE.toSeconds() + "s");
    private static final ComponentArgument MASK =
            ComponentArgument.of("node-cidr-mask-size", "integer", "Prefix length of each node's pod CIDR");
    private static final ComponentArgument MASK_IPV4 =
            ComponentArgument.of("node-cidr-mask-size-ipv4", "integer", "Overrides node-cidr-mask-size");
    private static final ComponentArgument MASK_IPV6 = ComponentArgument.of(
                    "node-cidr-mask-size-ipv6", "integer", "Prefix length of each node's IPv6 pod CIDR")
            .withDefault(64);

    private static final ControllersConfig.Tuning DEFAULTS = ControllersConfig.Tuning.DEFAULT;
    private static final String HPA = "horizontal-pod-autoscaler-";

    private static final ComponentArgument MONITOR_PERIOD = duration(
            "node-monitor-period",
            "Interval between node checks, limited to a quarter of the grace period",
            DEFAULTS.nodeMonitorPeriod(),
            "100ms",
            "1h");
    private static final ComponentArgument ALLOCATE_CIDRS = ComponentArgument.of(
                    "allocate-node-cidrs",
                    "boolean",
                    "Assign pod CIDRs to nodes. With the built-in pod network, a node runs no pods until it has one")
            .withDefault(true)
            .checkedBy(ControllerArguments::allocatesCidrs);
    private static final ComponentArgument TERMINATED_PODS = ComponentArgument.of(
                    "terminated-pod-gc-threshold", "integer", "Number of terminated pods to keep; 0 or less keeps all")
            .withDefault(DEFAULTS.endedPodsKept())
            .checkedBy(ControllerArguments::terminatedPods);
    private static final ComponentArgument SIGNING_DURATION = ComponentArgument.of(
                    "cluster-signing-duration",
                    "duration",
                    "Maximum lifetime of certificates for CertificateSigningRequests; 10m to 8760h")
            .withDefault("8760h")
            .withCheck(ValueCheck.of(ControllerArguments::checkSigningDuration));
    private static final ComponentArgument HPA_PERIOD = duration(
            HPA + "sync-period",
            "Interval between evaluations of an autoscaler",
            DEFAULTS.autoscaler().syncPeriod(),
            "1s",
            "1h");
    private static final ComponentArgument HPA_STABILIZATION = duration(
            HPA + "downscale-stabilization",
            "Default stabilization window for scaling down",
            DEFAULTS.autoscaler().downscaleStabilization(),
            "0s",
            "1h");
    private static final ComponentArgument HPA_TOLERANCE = ComponentArgument.of(
                    HPA + "tolerance",
                    "number",
                    "Default fraction by which a metric may miss its target without scaling")
            .withDefault(DEFAULTS.autoscaler().tolerance())
            .checkedBy(ControllerArguments::tolerance);
    private static final ComponentArgument HPA_CPU_INITIALIZATION = duration(
            HPA + "cpu-initialization-period",
            "Time after a pod's start in which only CPU samples since its readiness count",
            DEFAULTS.autoscaler().cpuInitialization(),
            "0s",
            "24h");
    private static final ComponentArgument HPA_READINESS_DELAY = duration(
            HPA + "initial-readiness-delay",
            "Time after a pod's start in which a readiness change is part of its startup",
            DEFAULTS.autoscaler().initialReadinessDelay(),
            "0s",
            "24h");

    /** The supported keys, in the order of the reference. */
    public static final List<ComponentArgument> ALL = List.of(
            ControllerSelection.ARGUMENT,
            GRACE,
            MONITOR_PERIOD,
            ALLOCATE_CIDRS,
            MASK,
            MASK_IPV4,
            MASK_IPV6,
            TERMINATED_PODS,
            SIGNING_DURATION,
            HPA_PERIOD,
            HPA_STABILIZATION,
            HPA_TOLERANCE,
            HPA_CPU_INITIALIZATION,
            HPA_READINESS_DELAY);

    private ControllerArguments() {}

    static ControllersConfig apply(
            ControllersConfig config, ControlPlaneSettings.Arguments all, FailoverProfile failOver) {
        var arguments = new ArgumentValues(FLAG, all.controllers());
        Set<OptionalController> disabled = new HashSet<>(ControllerSelection.disabled(arguments));
        if (failOver == FailoverProfile.OFF) {
            disabled.add(OptionalController.REPLICA_SPREAD);
        }
        if (all.hasCloudLoadBalancers()) {
            disabled.add(OptionalController.LOAD_BALANCER_CLEANUP);
        }
        if (!allocatesCidrs(arguments)) {
            disabled.add(OptionalController.NODE_IPAM);
        }
        var autoscaler = new AutoscalerSettings(
                arguments.duration(HPA_PERIOD),
                arguments.duration(HPA_STABILIZATION),
                tolerance(arguments),
                arguments.duration(HPA_CPU_INITIALIZATION),
                arguments.duration(HPA_READINESS_DELAY));
        return config.withNodeMasks(
                        nodeMask(arguments, config.clusterCidrs(), IpFamily.IPV4)
                                .orElse(config.nodeMaskIpv4()),
                        nodeMask(arguments, config.clusterCidrs(), IpFamily.IPV6)
                                .orElse(config.nodeMaskIpv6()))
                .withNodeMonitorGrace(grace(all.controllers()))
                .withTuning(new ControllersConfig.Tuning(
                        terminatedPods(arguments),
                        arguments.duration(MONITOR_PERIOD),
                        autoscaler,
                        disabled,
                        failOver.heldTolerationSeconds(all.apiServer())));
    }

    static Duration signingDuration(Map<String, String> values) {
        return new ArgumentValues(FLAG, values).duration(SIGNING_DURATION);
    }

    private static ComponentArgument duration(String name, String help, Duration standard, String least, String most) {
        return ComponentArgument.of(name, "duration", "%s; %s to %s".formatted(help, least, most))
                .withDefault(standard.toSeconds() + "s")
                .withCheck(ValueCheck.of(text -> {
                    Duration value = GoDuration.parse(text);
                    if (value.compareTo(GoDuration.parse(least)) < 0 || value.compareTo(GoDuration.parse(most)) > 0) {
                        throw new UnsupportedValue("must be from %s to %s".formatted(least, most));
                    }
                }));
    }

    private static void checkSigningDuration(String text) {
        Duration value = GoDuration.parse(text);
        if (value.toMinutes() < 10) {
            throw new IllegalArgumentException("must be at least 10m");
        }
        if (value.compareTo(ClusterSigners.LONGEST_LIFE) > 0) {
            throw new UnsupportedValue("certificates are valid for at most 8760h");
        }
    }

    private static boolean allocatesCidrs(ArgumentValues arguments) {
        return arguments.isOn(ALLOCATE_CIDRS);
    }

    private static int terminatedPods(ArgumentValues arguments) {
        return arguments.number(TERMINATED_PODS);
    }

    private static double tolerance(ArgumentValues arguments) {
        double value = arguments.parse(HPA_TOLERANCE, "a number", text -> new BigDecimal(text).doubleValue());
        if (value < 0) {
            throw arguments.invalid(HPA_TOLERANCE, "0 or more");
        }
        return value;
    }

    /** Validates the arguments that have no check, and so stop every start if they are invalid. */
    static void rejectInvalid(Map<String, String> values, List<String> clusterCidrs) {
        var arguments = new ArgumentValues(FLAG, values);
        for (IpFamily family : IpFamily.values()) {
            var _ = nodeMask(arguments, clusterCidrs, family);
        }
        var _ = grace(values);
    }

    private static Optional<Integer> nodeMask(ArgumentValues arguments, List<String> clusterCidrs, IpFamily family) {
        ComponentArgument specific = family.select(MASK_IPV4, MASK_IPV6);
        boolean isGeneral = !arguments.isSet(specific)
                && arguments.isSet(MASK)
                && (family == IpFamily.IPV4 || clusterCidrs.size() == 1);
        ComponentArgument argument = isGeneral ? MASK : specific;
        IpNetwork clusterCidr = family.first(clusterCidrs).map(IpNetwork::parse).orElse(null);
        if (clusterCidr == null || (family == IpFamily.IPV4 && !arguments.isSet(argument))) {
            return Optional.empty();
        }
        String text = arguments.exactText(argument);
        int clusterPrefix = clusterCidr.prefix();
        int longest = family.select(Math.min(30, clusterPrefix + 16), 126);
        int mask = text.matches("\\d{1,3}") ? Integer.parseInt(text) : -1;
        if (mask < clusterPrefix || mask > longest) {
            throw arguments.invalid(
                    argument, "from %d to %d for this --cluster-cidr".formatted(clusterPrefix, longest));
        }
        return Optional.of(mask);
    }

    static Duration grace(Map<String, String> values) {
        return new ArgumentValues(FLAG, values).parse(GRACE, "a duration such as 40s", GoDuration::parse);
    }
}
