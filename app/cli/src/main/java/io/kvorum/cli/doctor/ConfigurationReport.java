package io.kvorum.cli.doctor;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.Settings;
import io.kvorum.server.health.ConfigurationCheck;
import io.kvorum.server.health.ConfigurationCheck.Finding;
import io.kvorum.status.doctor.bundle.Redactor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Selects and checks the configurations for {@code check-config}. Stateless. */
public final class ConfigurationReport {
    private static final Path ETC = Path.of("/etc");

    private ConfigurationReport() {}

    /** Prefers the installed services, which determine the next start, to a running node, and that to the configuration files alone. */
    public static List<Finding> ofThisHost() {
        List<Invocation> nodes = nodes();
        if (!nodes.isEmpty()) {
            return nodes.stream()
                    .flatMap(node -> Stream.concat(
                            UpgradeObstacles.of(node, node.settings(NodeSettings.CONFIG_FILE)).stream(),
                            check(node).stream()))
                    .toList();
        }
        boolean hasFiles =
                Files.exists(NodeSettings.CONFIG_FILE) || Files.exists(Path.of(NodeSettings.CONFIG_FILE + ".d"));
        return hasFiles ? ofArguments(List.of()) : ConfigurationCheck.ofDefaultServer();
    }

    private static List<Invocation> nodes() {
        String unit = System.getenv("KVORUM_SERVICE_FILE");
        List<Invocation> installed = unit == null
                ? InstalledServices.find(ETC)
                : InstalledServices.read(ETC, Path.of(unit)).stream().toList();
        return installed.isEmpty() ? RunningNodes.find() : installed;
    }

    /** Returns the settings of this host's first node, or else those of the configuration files. */
    public static Settings settings() {
        return nodes().stream()
                .findFirst()
                .map(node -> node.settings(NodeSettings.CONFIG_FILE))
                .orElseGet(() -> NodeSettings.read(OptionTable.server(), List.of()));
    }

    /** @param arguments flags, optionally after {@code server} or {@code agent} */
    public static List<Finding> ofArguments(List<String> arguments) {
        List<String> words = Invocation.startsNode(arguments)
                ? arguments
                : Stream.concat(Stream.of("server"), arguments.stream()).toList();
        return check(new Invocation(words, System.getenv(), Invocation.usualService(words), "this command", null));
    }

    private static List<Finding> check(Invocation node) {
        Settings settings = node.settings(NodeSettings.CONFIG_FILE);
        var redactor = new Redactor(NodeConfiguration.secrets(node, settings.get(NodeOptions.DATA_DIR)));
        var check = new ConfigurationCheck(settings, redactor::redact);
        HostInfo host = NodeConfiguration.readOnlyHost(settings);
        var source = new Finding(
                ConfigurationCheck.Result.OK,
                node.words().getFirst(),
                "read the configuration files and the flags of " + node.source());
        return Stream.concat(Stream.of(source), (node.isServer() ? check.ofServer(host) : check.ofAgent(host)).stream())
                .toList();
    }
}
