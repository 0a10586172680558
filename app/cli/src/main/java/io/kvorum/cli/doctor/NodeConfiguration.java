package io.kvorum.cli.doctor;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.model.OperatorError;
import io.kvorum.model.UrlHost;
import io.kvorum.pki.BackedUpFile;
import io.kvorum.server.config.AgentConfig;
import io.kvorum.server.config.AgentConfigReader;
import io.kvorum.server.config.ConfigurationProblems;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.Option;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.server.health.DoctorSettings;
import io.kvorum.server.host.DataDisks;
import io.kvorum.server.host.HostRecord;
import io.kvorum.server.host.LocalHost;
import io.kvorum.status.doctor.bundle.LogTail;
import io.kvorum.status.doctor.bundle.Redactor;
import io.kvorum.status.doctor.facts.HostPlan;
import io.kvorum.status.doctor.facts.LocalNode;
import io.kvorum.status.doctor.probe.KnownServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of this host's node, whether or not it is running.
 *
 * @param annotations the Node annotations that record its flags and environment
 */
record NodeConfiguration(Invocation invocation, LocalNode node, Map<String, String> annotations, Redactor redactor) {
    private static final Path NO_FILE = Path.of("/dev/null/config.yaml");
    private static final Pattern SECRET_VARIABLE =
            Pattern.compile(".*(TOKEN|SECRET|PASSWORD|ACCESS_KEY|ACCESS_KEY_ID)");

    /**
     * Prefers the running process to the installed service, and that to the configuration files alone.
     *
     * @param dataDir selects the node; null for the first one found
     * @throws OperatorError if this host has no node
     */
    static NodeConfiguration find(@Nullable Path dataDir, Instant now) {
        Invocation invocation = Stream.concat(
                        RunningNodes.find().stream(), InstalledServices.find(Path.of("/etc")).stream())
                .filter(each -> dataDir == null
                        || dataDirOf(each).equals(dataDir.toAbsolutePath().normalize()))
                .findFirst()
                .orElseGet(() -> ofFiles(dataDir));
        Path directory = dataDirOf(invocation);
        if (!isOwnerOrRoot(directory)) {
            throw new OperatorError("cannot read the certificates in %s; run this as root".formatted(directory));
        }
        var redactor = new Redactor(secrets(invocation, directory));
        try {
            return read(invocation, invocation.settings(NodeSettings.CONFIG_FILE), List.of(), redactor, now);
        } catch (ConfigurationProblems e) {
            var defaults = new Invocation(
                    List.of(invocation.words().getFirst(), "--data-dir", directory.toString()),
                    joinVariables(directory),
                    "",
                    "",
                    null);
            return read(
                    invocation,
                    defaults.settings(NO_FILE),
                    e.problems().stream().map(redactor::redact).toList(),
                    redactor,
                    now);
        }
    }

    private static Path dataDirOf(Invocation invocation) {
        return invocation
                .settings(NodeSettings.CONFIG_FILE)
                .get(NodeOptions.DATA_DIR)
                .toAbsolutePath()
                .normalize();
    }

    private static boolean isOwnerOrRoot(Path directory) {
        String user = System.getProperty("user.name", "");
        try {
            return user.equals("root") || Files.getOwner(directory).getName().equals(user);
        } catch (IOException e) {
            return false;
        }
    }

    private static Invocation ofFiles(@Nullable Path dataDir) {
        Path directory = dataDir != null
                ? dataDir
                : NodeSettings.read(OptionTable.server(), List.of()).get(NodeOptions.DATA_DIR);
        boolean isServer = Files.exists(directory.resolve("server"));
        if (!isServer && !Files.exists(directory.resolve("agent"))) {
            DataDisks.rejectUnmounted(directory);
            throw new OperatorError("found no server or agent in %s; run this as root on a node, or set --data-dir"
                    .formatted(directory));
        }
        List<String> words = List.of(isServer ? "server" : "agent", "--data-dir", directory.toString());
        Map<String, String> environment = new TreeMap<>(isServer ? Map.of() : joinVariables(directory));
        environment.putAll(System.getenv());
        return new Invocation(words, environment, Invocation.usualService(words), "the configuration files only", null);
    }

    /** Returns the settings that an agent requires, for use when the agent's actual settings are unknown. The token is never sent. */
    private static Map<String, String> joinVariables(Path dataDir) {
        return Map.of(
                "K3S_URL",
                KnownServers.joinUrl(dataDir).orElse("https://127.0.0.1:6443"),
                "K3S_TOKEN",
                "placeholder-for-an-unknown-token");
    }

    private static NodeConfiguration read(
            Invocation invocation, Settings settings, List<String> problems, Redactor redactor, Instant now) {
        if (invocation.isServer()) {
            ServerConfig config = ServerConfigReader.read(settings, readOnlyHost(settings));
            var server = new LocalNode.Server(DoctorSettings.profile(config), localUrl(config.listener()));
            var node = new LocalNode(
                    config.node().name(),
                    DoctorSettings.host(config, now),
                    server,
                    config.cluster().server(),
                    service(
                            invocation,
                            settings,
                            problems,
                            redactor,
                            new HostRecord(config.dataDir(), config.node().address())));
            return new NodeConfiguration(
                    invocation, node, problems.isEmpty() ? config.node().startAnnotations() : Map.of(), redactor);
        }
        AgentConfig config = AgentConfigReader.read(settings, readOnlyHost(settings));
        var node = new LocalNode(
                config.node().name(),
                new HostPlan(config.node().address(), config.dataDir(), null),
                null,
                config.server(),
                service(
                        invocation,
                        settings,
                        problems,
                        redactor,
                        new HostRecord(config.dataDir(), config.node().address())));
        return new NodeConfiguration(
                invocation, node, problems.isEmpty() ? config.node().startAnnotations() : Map.of(), redactor);
    }

    private static LocalNode.Service service(
            Invocation invocation, Settings settings, List<String> problems, Redactor redactor, HostRecord host) {
        List<String> unsupported = settings.unacknowledged().stream()
                .map(setting -> setting.redacted(redactor::redact).message())
                .toList();
        return new LocalNode.Service(
                invocation.service(),
                invocation.process() != null,
                invocation.source(),
                problems,
                unsupported,
                invocation.process() == null
                        ? DataDisks.problem(settings.get(NodeOptions.DATA_DIR))
                                .or(host::refusalIfCopy)
                                .orElse("")
                        : host.pendingConfirmation().orElse(""));
    }

    static HostInfo readOnlyHost(Settings settings) {
        HostInfo host = LocalHost.read(settings);
        return new HostInfo(host.hostName(), host.address(), NodeConfiguration::nodeId);
    }

    /** Reads the node ID. Unlike a starting node, this command must not create a missing ID. */
    private static String nodeId() {
        String id = InstalledServices.text(Path.of("/etc/rancher/node/id")).strip();
        return id.isEmpty() ? "unassigned" : id;
    }

    private static URI localUrl(ServerConfig.Listener listener) {
        String bound = listener.bindAddress();
        String host = InetAddress.ofLiteral(bound).isAnyLocalAddress() ? "127.0.0.1" : bound;
        return URI.create("https://%s:%d".formatted(UrlHost.of(host), listener.port()));
    }

    /** Collects the node's secrets, so that they can be removed from logs and messages. */
    static List<String> secrets(Invocation invocation, Path dataDir) {
        Settings settings = invocation.settings(NodeSettings.CONFIG_FILE);
        List<Option<?>> options = new ArrayList<>(invocation.options().ignored());
        invocation.options().groups().forEach(group -> options.addAll(group.options()));
        List<String> secrets = new ArrayList<>();
        for (Option<?> option : options) {
            if (option.isSecret()) {
                settings.list(option).stream()
                        .map(String::valueOf)
                        .filter(value -> !value.startsWith("sqlite"))
                        .forEach(secrets::add);
            } else if (option.name().endsWith("token-file")) {
                settings.find(option).ifPresent(file -> secrets.add(InstalledServices.text(Path.of(file.toString()))));
            }
        }
        invocation.environment().forEach((name, value) -> {
            if (SECRET_VARIABLE.matcher(name).matches()) {
                secrets.add(value);
            }
        });
        secrets.addAll(storedTokens(dataDir));
        secrets.addAll(withBackup(Path.of("/etc/rancher/node/password")));
        return secrets;
    }

    static List<String> storedTokens(Path dataDir) {
        return Stream.of("server/token", "server/agent-token")
                .flatMap(name -> withBackup(dataDir.resolve(name)).stream())
                .toList();
    }

    /** Returns the file's text and, in case the file is damaged, the text that the node uses. */
    private static List<String> withBackup(Path file) {
        String text = InstalledServices.text(file);
        try {
            return List.of(text, new BackedUpFile(file, "rw-------").read().orElse(""));
        } catch (UncheckedIOException e) {
            return List.of(text); // the user may not be root
        }
    }

    /** Returns the end of the node's log, from its log file, its redirected output or the journal. */
    String log() {
        return Stream.of(
                        invocation.settings(NodeSettings.CONFIG_FILE).find(NodeOptions.LOG),
                        Optional.ofNullable(invocation.process()).map(process -> process.resolve("fd/2")),
                        Optional.of(Path.of("/var/log", invocation.service() + ".log")))
                .flatMap(Optional::stream)
                .filter(Files::isRegularFile)
                .findFirst()
                .map(LogTail::ofFile)
                .orElseGet(() -> LogTail.ofJournal(invocation.service()));
    }
}
