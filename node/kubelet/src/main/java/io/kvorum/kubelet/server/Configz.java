package io.kvorum.kubelet.server;

import io.kvorum.kubelet.config.CpuSettings;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.kubelet.config.Threshold;
import io.kvorum.kubelet.config.ThresholdValue;
import io.kvorum.kubelet.linux.CgroupDriver;
import java.time.Duration;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The body of {@code /configz}: this node's settings with upstream's field names. Pure. */
final class Configz {
    private Configz() {}

    static ObjectNode of(KubeletConfig config, CgroupDriver driver) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ObjectNode settings = root.putObject("kubeletconfig");
        settings.put("kind", "KubeletConfiguration")
                .put("apiVersion", "kubelet.config.k8s.io/v1beta1")
                .put("enableServer", true)
                .put(
                        "staticPodPath",
                        config.staticPodPaths().isEmpty()
                                ? ""
                                : config.staticPodPaths().getLast().toString())
                .put("podLogsDir", config.paths().podLogs().toString())
                .put(
                        "address",
                        config.limits()
                                .find(KubeletOptions.ADDRESS)
                                .orElse(config.listener().bindAddress()))
                .put("port", config.listener().port())
                .put("healthzPort", config.limits().get(KubeletOptions.HEALTHZ_PORT))
                .put("healthzBindAddress", config.limits().get(KubeletOptions.HEALTHZ_BIND_ADDRESS))
                .put("clusterDomain", config.clusterDomain());
        config.podDns().servers().forEach(settings.putArray("clusterDNS")::add);
        IsolationSettings isolation = config.limits().isolation();
        settings.put("resolvConf", config.podDns().resolvConf())
                .put("maxPods", config.limits().maxPods())
                .put("imageMinimumGCAge", text(config.limits().images().minimumAge()))
                .put("imageGCHighThresholdPercent", config.limits().images().highPercent())
                .put("imageGCLowThresholdPercent", config.limits().images().lowPercent())
                .put("containerLogMaxSize", Long.toString(config.limits().containerLogBytes()))
                .put("containerLogMaxFiles", config.limits().containerLogFiles())
                .put("seccompDefault", config.limits().security().seccompByDefault())
                .put("cgroupDriver", driver.text())
                .put("podPidsLimit", isolation.podMaxPids() == 0 ? -1 : isolation.podMaxPids())
                .put("singleProcessOOMKill", isolation.singleProcessOomKill())
                .put("shutdownGracePeriod", text(config.limits().shutdown().total()))
                .put("containerRuntimeEndpoint", "unix://" + config.paths().containerdSocket());
        eviction(settings, config);
        hardening(settings, config.limits());
        cpus(settings, CpuSettings.of(config.limits()));
        return root;
    }

    private static void hardening(ObjectNode settings, KubeletConfig.Limits limits) {
        settings.put("tlsMinVersion", limits.get(KubeletOptions.TLS_MIN_VERSION))
                .put("streamingConnectionIdleTimeout", text(limits.get(KubeletOptions.STREAMING_IDLE_TIMEOUT)))
                .put("readOnlyPort", limits.get(KubeletOptions.READ_ONLY_PORT))
                .put("enableSystemLogHandler", limits.get(KubeletOptions.ENABLE_SYSTEM_LOG_HANDLER));
        limits.get(KubeletOptions.TLS_CIPHER_SUITES)
                .forEach(suite -> settings.withArrayProperty("tlsCipherSuites").add(suite));
    }

    private static void cpus(ObjectNode settings, CpuSettings cpus) {
        settings.put("cpuManagerPolicy", cpus.isStatic() ? "static" : "none").put("cpuCFSQuota", cpus.enforcesLimits());
        if (!cpus.reserved().isEmpty()) {
            settings.put("reservedSystemCPUs", cpus.reserved().toString());
        }
    }

    private static void eviction(ObjectNode settings, KubeletConfig config) {
        for (Threshold threshold : config.limits().eviction().thresholds()) {
            String signal = threshold.signal().text();
            String kind = threshold.grace().isEmpty() ? "evictionHard" : "evictionSoft";
            settings.withObjectProperty(kind).put(signal, text(threshold.least()));
            threshold
                    .grace()
                    .ifPresent(grace -> settings.withObjectProperty("evictionSoftGracePeriod")
                            .put(signal, text(grace)));
            if (!threshold.reclaim().equals(ThresholdValue.NONE)) {
                settings.withObjectProperty("evictionMinimumReclaim").put(signal, text(threshold.reclaim()));
            }
        }
        settings.put(
                        "evictionPressureTransitionPeriod",
                        text(config.limits().eviction().transition()))
                .put(
                        "evictionMaxPodGracePeriod",
                        config.limits().eviction().longestGrace().toSeconds());
    }

    private static String text(ThresholdValue amount) {
        return amount.share() > 0 ? Math.round(amount.share() * 100) + "%" : Long.toString(amount.count());
    }

    /** Formats a duration as Go does: {@code 2m0s}. */
    private static String text(Duration duration) {
        String hours = duration.toHours() > 0 ? duration.toHours() + "h" : "";
        String minutes = duration.toMinutes() > 0 ? duration.toMinutesPart() + "m" : "";
        String seconds = duration.toSecondsPart() + "s";
        return hours + minutes + seconds;
    }
}
