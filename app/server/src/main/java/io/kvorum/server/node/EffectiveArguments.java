package io.kvorum.server.node;

import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.server.config.ComponentArguments;
import io.kvorum.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the lines that tools search for in K3s's log: the settings of each component, for the CIS benchmark, and the end of the startup, for
 * k3d and Testcontainers. A setting is listed only if Kvorum applies it. Stateless.
 */
public final class EffectiveArguments {
    private static final Logger LOG = LoggerFactory.getLogger(EffectiveArguments.class);

    private EffectiveArguments() {}

    public static void logControlPlane(ServerConfig config) {
        Path tls = NodeFile.TLS.inServer(config.serverDirectory());
        SortedMap<String, Object> api = supported(ComponentArguments.apiServer(), config.apiserverArguments());
        api.putAll(Map.of(
                "client-ca-file", tls.resolve("client-ca.crt"),
                "kubelet-certificate-authority", tls.resolve("server-ca.crt"),
                "kubelet-client-certificate", tls.resolve("client-kube-apiserver.crt"),
                "kubelet-client-key", tls.resolve("client-kube-apiserver.key"),
                "profiling", false,
                "tls-cert-file", tls.resolve("serving-kube-apiserver.crt"),
                "tls-private-key-file", tls.resolve("serving-kube-apiserver.key")));
        api.putIfAbsent("service-account-key-file", tls.resolve("service.key"));
        if (!(api.getOrDefault("disable-admission-plugins", "") + "," + api.get("enable-admission-plugins"))
                .contains("NodeRestriction")) {
            api.merge("enable-admission-plugins", "NodeRestriction", (given, implied) -> implied + "," + given);
        }
        Path encryption = config.serverDirectory().resolve("cred/encryption-config.json");
        if (Files.exists(encryption)) {
            api.putIfAbsent("encryption-provider-config", encryption);
        }
        // The audit commands would take the options of a disabled feature as evidence for it.
        api.keySet()
                .removeIf(key -> (key.startsWith("audit-log-") && !api.containsKey("audit-log-path"))
                        || (key.startsWith("encryption-provider-config")
                                && !api.containsKey("encryption-provider-config")));
        log("kube-apiserver", api);

        SortedMap<String, Object> controllers =
                supported(ComponentArguments.controllerManager(), config.controllerArguments());
        controllers.putAll(Map.of(
                "profiling",
                false,
                "root-ca-file",
                tls.resolve("server-ca.crt"),
                "service-account-private-key-file",
                api.getOrDefault("service-account-signing-key-file", tls.resolve("service.key")),
                "use-service-account-credentials",
                false));
        log("kube-controller-manager", controllers);

        SortedMap<String, Object> scheduler = supported(ComponentArguments.scheduler(), config.schedulerArguments());
        scheduler.put("profiling", false);
        log("kube-scheduler", scheduler);
    }

    public static void logKubelet(KubeletConfig.Limits limits, Path agentDirectory) {
        SortedMap<String, Object> kubelet = new TreeMap<>(Map.of(
                "anonymous-auth", false,
                "authorization-mode", "Webhook",
                "read-only-port", limits.get(KubeletOptions.READ_ONLY_PORT),
                "streaming-connection-idle-timeout",
                        limits.get(KubeletOptions.STREAMING_IDLE_TIMEOUT).toSeconds() + "s",
                "tls-cert-file",
                        limits.find(KubeletOptions.TLS_CERT_FILE)
                                .map(Object::toString)
                                .orElse(agentDirectory + "/serving-kubelet.crt"),
                "tls-private-key-file",
                        limits.find(KubeletOptions.TLS_PRIVATE_KEY_FILE)
                                .map(Object::toString)
                                .orElse(agentDirectory + "/serving-kubelet.key"),
                "tls-cipher-suites", String.join(",", limits.get(KubeletOptions.TLS_CIPHER_SUITES)),
                "tls-min-version", limits.get(KubeletOptions.TLS_MIN_VERSION)));
        if (limits.isolation().podMaxPids() > 0) {
            kubelet.put("pod-max-pids", limits.isolation().podMaxPids());
        }
        log("kubelet", kubelet);
    }

    public static void logServerReady() {
        LOG.atInfo().log("k3s is up and running. Node controller sync successful");
    }

    private static SortedMap<String, Object> supported(List<ComponentArgument> known, Map<String, String> given) {
        SortedMap<String, Object> values = new TreeMap<>();
        known.stream()
                .filter(argument -> !argument.name().contains("="))
                .forEach(argument ->
                        values.put(argument.name(), given.getOrDefault(argument.name(), argument.defaultText())));
        values.values().removeIf(""::equals);
        return values;
    }

    private static void log(String component, SortedMap<String, Object> values) {
        String arguments = values.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(""))
                .map(entry -> "--" + entry.getKey() + "="
                        + entry.getValue()
                                .toString()
                                .replaceAll("//[^/@]*@", "//")
                                .replaceAll("\\s", ""))
                .collect(Collectors.joining(" "));
        LOG.atInfo().log("Running {} {}", component, arguments);
    }
}
