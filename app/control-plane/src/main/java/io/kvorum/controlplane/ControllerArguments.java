package io.kvorum.controlplane;

import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.model.GoDuration;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.OperatorError;
import java.util.Map;

/** Applies {@code --kube-controller-manager-arg} to the controllers' configuration. */
public final class ControllerArguments {
    private ControllerArguments() {}

    static ControllersConfig apply(ControllersConfig config, Map<String, String> arguments) {
        return withNodeMask(withGrace(config, arguments), arguments);
    }

    private static ControllersConfig withNodeMask(ControllersConfig config, Map<String, String> arguments) {
        String text = arguments.getOrDefault("node-cidr-mask-size-ipv4", arguments.get("node-cidr-mask-size"));
        if (text == null) {
            return config;
        }
        int clusterPrefix = IpNetwork.parse(config.clusterCidrs().getFirst()).prefix();
        int longest = Math.min(30, clusterPrefix + 16);
        int mask = text.matches("\\d{1,2}") ? Integer.parseInt(text) : -1;
        if (mask < clusterPrefix || mask > longest) {
            throw new OperatorError(
                    "--kube-controller-manager-arg node-cidr-mask-size must be from %d to %d for this --cluster-cidr, not \"%s\""
                            .formatted(clusterPrefix, longest, text));
        }
        return config.withNodeMaskIpv4(mask);
    }

    private static ControllersConfig withGrace(ControllersConfig config, Map<String, String> arguments) {
        String grace = arguments.get("node-monitor-grace-period");
        if (grace == null) {
            return config;
        }
        try {
            return config.withNodeMonitorGrace(GoDuration.parse(grace));
        } catch (IllegalArgumentException e) {
            throw new OperatorError(
                    "--kube-controller-manager-arg node-monitor-grace-period must be a duration such as 40s, not \"%s\""
                            .formatted(grace),
                    e);
        }
    }
}
