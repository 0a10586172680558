package io.kvorum.server.config;

import io.kvorum.apiserver.admission.identity.NodeLabels;
import io.kvorum.kubelet.config.KubeletFiles;
import io.kvorum.kubelet.config.KubeletOption;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.kubelet.config.KubeletSettings;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.OperatorError;
import io.kvorum.model.argument.ValueCheck;
import java.net.InetAddress;
import java.util.List;

/** The checks of kubelet settings that need more than the kubelet's module knows. Stateless. */
final class KubeletChecks {
    private KubeletChecks() {}

    static ValueCheck of(KubeletOption<?> option) {
        return option.equals(KubeletOptions.NODE_LABELS)
                ? new ValueCheck(option.check().test().andThen((label, _) -> requirePermitted(label)), true)
                : option.check();
    }

    /** Reports the settings that do not fit the node's name or address. */
    static void report(Settings settings, String node, List<String> addresses) {
        NodePaths paths = NodePaths.under(settings.get(NodeOptions.DATA_DIR));
        KubeletSettings kubelet;
        try {
            kubelet = KubeletFiles.with(settings.arguments(NodeOptions.KUBELET_ARG), paths.kubeletConfigs());
        } catch (OperatorError _) {
            return; // The kubelet reports the unreadable file when it starts.
        }
        boolean isOtherAddress = kubelet.get(KubeletOptions.NODE_IP).stream()
                .anyMatch(each -> !addresses.contains(IpNetwork.canonical(each))
                        && !InetAddress.ofLiteral(each).isAnyLocalAddress());
        if (isOtherAddress) {
            settings.reportUnsupported(
                    NodeOptions.KUBELET_ARG,
                    KubeletOptions.NODE_IP.name(),
                    "only an external cloud controller manager uses it; set --node-ip to change the node's address from "
                            + String.join(",", addresses));
        }
        try {
            KubeletServingCertificate.load(kubelet, node, paths);
        } catch (IllegalArgumentException e) {
            settings.reject(
                    NodeOptions.KUBELET_ARG, KubeletOptions.TLS_CERT_FILE.name(), String.valueOf(e.getMessage()));
        }
    }

    /** The API server would reject the node's registration. */
    private static void requirePermitted(String label) {
        if (!NodeLabels.mayBeSetByNode(label.substring(0, label.indexOf('=')))) {
            throw new IllegalArgumentException("a node may not set this label on itself; use kubectl label node");
        }
    }
}
