package io.kvorum.server.health;

import io.kvorum.controlplane.ApiSettings;
import io.kvorum.ingress.TraefikValues;
import io.kvorum.kubelet.registry.RegistriesFile;
import io.kvorum.manifests.ManifestPreview;
import io.kvorum.membership.node.NodeBootstrap;
import io.kvorum.model.OperatorError;
import io.kvorum.network.dns.ClusterDns;
import io.kvorum.server.config.AgentConfig;
import io.kvorum.server.config.AgentConfigReader;
import io.kvorum.server.config.ConfigurationProblems;
import io.kvorum.server.config.FirstStart;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.server.config.catalogue.IgnoredSetting;
import io.kvorum.server.config.catalogue.Impact;
import io.kvorum.server.host.DataDisks;
import io.kvorum.server.node.FirewallOpenings;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.node.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/** Lists the parts of a node's configuration that Kvorum rejects or treats differently from K3s. Writes nothing. Not thread-safe. */
public final class ConfigurationCheck {
    /** The install script matches these names. */
    public enum Result {
        OK,
        IGNORED,
        WARNING,
        BLOCKED,
        ERROR
    }

    /** One line of the report. */
    public record Finding(Result result, String subject, String detail) {
        public boolean stopsNode() {
            return result == Result.BLOCKED || result == Result.ERROR;
        }
    }

    private final Settings settings;
    private final UnaryOperator<String> redactor;
    private final List<Finding> findings = new ArrayList<>();

    public ConfigurationCheck(Settings settings, UnaryOperator<String> redactor) {
        this.settings = settings;
        this.redactor = redactor;
    }

    public List<Finding> ofServer(HostInfo host) {
        checkDisks();
        attempt("configuration", () -> checkServer(ServerConfigReader.read(settings, host)));
        return withSettings();
    }

    public List<Finding> ofAgent(HostInfo host) {
        checkDisks();
        attempt("configuration", () -> {
            AgentConfig config = AgentConfigReader.read(settings, host);
            checkNode(config.dataDir(), config.node());
            findings.addAll(firewalls(FirewallOpenings.ofAgent(NodeBootstrap.lastSettings(config.joiningNode()))));
        });
        return withSettings();
    }

    /** Returns the findings for a host that has no configuration yet. */
    public static List<Finding> ofDefaultServer() {
        return firewalls(FirewallOpenings.ofDefaultServer());
    }

    private static List<Finding> firewalls(FirewallOpenings openings) {
        return openings.advice(Path.of("/")).entrySet().stream()
                .map(firewall -> new Finding(Result.WARNING, firewall.getKey(), firewall.getValue()))
                .toList();
    }

    private void checkDisks() {
        attempt("disk", () -> DataDisks.rejectUnmounted(settings.get(NodeOptions.DATA_DIR)));
    }

    private void checkServer(ServerConfig config) {
        findings.addAll(firewalls(FirewallOpenings.of(config)));
        attempt(
                "setting",
                () -> new UnappliedSettings(config)
                        .inFiles()
                        .forEach(detail -> add(Result.WARNING, "setting", detail)));
        attempt("configuration", () -> config.controlPlane().rejectInvalidComponentArguments());
        attempt("configuration", () -> ApiSettings.of(config.controlPlane()));
        attempt("configuration", () -> ApiSettings.tls(config.apiserverArguments()));
        if (config.runsAgent()) {
            attempt(
                    "configuration",
                    () -> KubeletStartup.podNetwork(config.cluster().flannelBackend()));
            checkNode(config.dataDir(), config.node());
        }
        try {
            config.storeGuard(InstantSource.system()).rejectK3sEtcd();
        } catch (OperatorError e) {
            add(Result.BLOCKED, "datastore", String.valueOf(e.getMessage()));
        }
        try {
            ManifestPreview.of(config.serverDirectory().resolve("manifests"), Set.copyOf(config.disabled()))
                    .forEach(manifest -> checkManifest(manifest, config.disabled()));
        } catch (IOException e) {
            add(Result.WARNING, "manifest", "cannot list the manifests: " + e);
        }
    }

    private void checkNode(Path dataDir, ServerConfig.NodeSettings node) {
        attempt("kubelet", () -> KubeletStartup.validate(dataDir, node));
        Prerequisites.snapshotterFailure(dataDir, node).ifPresent(reason -> add(Result.WARNING, "snapshotter", reason));
        Prerequisites.seLinux(Path.of("/"), node.containers().hasSeLinux())
                .ifPresent(finding -> add(Result.WARNING, finding.what(), finding.detail()));
        attempt(
                "registries",
                () -> RegistriesFile.read(node.registriesFile())
                        .warnings()
                        .forEach(warning -> add(Result.WARNING, "registries", warning)));
    }

    private void checkManifest(ManifestPreview manifest, List<String> disabled) {
        switch (manifest.state()) {
            case APPLIED -> manifest.objects().forEach(object -> checkObject(object, disabled));
            case REPLACED ->
                add(Result.IGNORED, "manifest", manifest.file() + " is not applied: the component is built in");
            case INVALID ->
                add(
                        Result.WARNING,
                        "manifest",
                        manifest.file() + " is not applied: it is unreadable, too large or invalid");
        }
    }

    private void checkObject(JsonNode object, List<String> disabled) {
        if (!disabled.contains("traefik")) {
            TraefikValues.review(object)
                    .forEach(finding -> add(
                            Result.WARNING,
                            "Traefik values",
                            (finding.isRejected() ? "rejected: " : "") + finding.message()));
        }
        if (!disabled.contains("coredns") && isSystemConfigMap(object, "coredns")) {
            add(Result.WARNING, "DNS", "the Corefile in the ConfigMap coredns has no effect; use coredns-custom");
        }
        if (!disabled.contains("coredns") && isSystemConfigMap(object, "coredns-custom")) {
            Map<String, String> data = new TreeMap<>();
            object.path("data").forEachEntry((key, value) -> data.put(key, value.asString("")));
            ClusterDns.unsupportedParts(data).forEach(part -> add(Result.WARNING, "coredns-custom", part));
        }
    }

    private static boolean isSystemConfigMap(JsonNode object, String name) {
        return object.path("kind").asString("").equals("ConfigMap")
                && object.at("/metadata/namespace").asString("").equals("kube-system")
                && object.at("/metadata/name").asString("").equals(name);
    }

    private List<Finding> withSettings() {
        settings.otherWarnings().forEach(warning -> add(Result.WARNING, "configuration", warning));
        settings.ignored().forEach(setting -> findings.add(finding(setting)));
        return findings.stream().distinct().toList();
    }

    private Finding finding(IgnoredSetting setting) {
        IgnoredSetting shown = setting.redacted(redactor);
        if (FirstStart.blockingSettings(settings).contains(setting)) {
            return new Finding(Result.BLOCKED, "setting", FirstStart.message(shown));
        }
        if (!settings.unacknowledged().contains(setting)) {
            return new Finding(Result.IGNORED, "setting", shown.message());
        }
        String risk = setting.impact() == Impact.RESTRICTING ? " It may restrict access or protect data." : "";
        return new Finding(
                Result.WARNING,
                "setting",
                "%s.%s To accept this, add --acknowledge-unsupported=%s"
                        .formatted(shown.message(), risk, shown.name()));
    }

    private void attempt(String subject, Runnable validation) {
        try {
            validation.run();
        } catch (ConfigurationProblems e) {
            e.problems().forEach(problem -> add(Result.ERROR, subject, problem));
        } catch (OperatorError | UncheckedIOException e) {
            add(Result.ERROR, subject, String.valueOf(e.getMessage()));
        }
    }

    private void add(Result result, String subject, String detail) {
        findings.add(new Finding(result, subject, redactor.apply(detail).replaceAll("\\s+", " ")));
    }
}
