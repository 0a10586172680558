package io.kvorum.cli.doctor;

import io.kvorum.http.client.ServerClient;
import io.kvorum.model.OperatorError;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.Trust;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.ServerOptions;
import io.kvorum.server.config.Settings;
import io.kvorum.server.health.ConfigurationCheck.Finding;
import io.kvorum.server.health.ConfigurationCheck.Result;
import io.kvorum.status.StatusService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Finds the reasons why this release must not replace the one that a node runs. Stateless. */
final class UpgradeObstacles {
    /** The installer stops at an error with this subject, even if it does not start the service. */
    private static final String SUBJECT = "release";

    private static final Duration VERSION_LIMIT = Duration.ofMinutes(2);
    private static final Pattern VERSION_LINE = Pattern.compile("\\A\\S+ version (\\S+)");

    private UpgradeObstacles() {}

    /** Finds none if the node has this release already, or only the data of another one. */
    static List<Finding> of(Invocation node, Settings settings) {
        return programsOf(node)
                .flatMap(program -> versionOf(program).stream())
                .filter(ReleaseWindow.CURRENT::isNewerThan)
                .findFirst()
                .map(installed -> of(installed, node.isServer(), settings))
                .orElse(List.of());
    }

    static List<Finding> of(String installed, boolean isServer, Settings settings) {
        Optional<String> refusal = ReleaseWindow.refusal("this host", installed);
        if (refusal.isPresent()) {
            return List.of(error(refusal.get()));
        }
        List<Finding> findings = new ArrayList<>();
        FrozenState.ofHost(settings, isServer).forEach(reason -> findings.add(error(reason)));
        if (isServer) {
            try {
                var server = new ServerClient(
                        URI.create("https://127.0.0.1:" + settings.get(ServerOptions.HTTPS_LISTEN_PORT)),
                        Trust.forLocalAdmin(NodeFile.TLS.in(settings.get(NodeOptions.DATA_DIR))));
                oldNodes(server.get(StatusService.PATH, JsonNode.class)).forEach(reason -> findings.add(error(reason)));
                FrozenState.ofCluster(settings, server).forEach(reason -> findings.add(error(reason)));
            } catch (IOException | UncheckedIOException | OperatorError | PkiException e) {
                // An upgrade can be the repair of a server that does not start.
                findings.add(new Finding(Result.WARNING, SUBJECT, "cannot check the cluster: " + e.getMessage()));
            }
        }
        return findings;
    }

    static Stream<String> oldNodes(JsonNode status) {
        return Stream.of("servers", "nodes")
                .flatMap(list -> status.path(list).valueStream())
                .flatMap(node ->
                        ReleaseWindow.refusal(
                                "node " + node.path("name").asString(""),
                                node.path("version").asString(""))
                                .stream())
                .distinct();
    }

    private static Finding error(String reason) {
        return new Finding(Result.ERROR, SUBJECT, reason);
    }

    /** The running release differs from the installed one if the administrator has already replaced the binary. */
    private static Stream<Path> programsOf(Invocation node) {
        Stream<Path> running = RunningNodes.find().stream()
                .filter(process -> process.isServer() == node.isServer())
                .flatMap(process -> Stream.ofNullable(process.environment().get("KVORUM_HOME")))
                .filter(home -> !home.equals(System.getenv("KVORUM_HOME")))
                .map(home -> Path.of(home, "bin/k3s"));
        return Stream.concat(
                running,
                InstalledServices.programOf(node)
                        .filter(binary -> !binary.toString().equals(System.getenv("KVORUM_SELF")))
                        .stream());
    }

    /** Returns empty for a program that does not run, so that it can be replaced. */
    private static Optional<String> versionOf(Path program) {
        try {
            return VERSION_LINE
                    .matcher(Command.of(VERSION_LIMIT, program.toString(), "--version")
                            .run()
                            .output())
                    .results()
                    .map(line -> line.group(1))
                    .findFirst();
        } catch (CommandFailed _) {
            return Optional.empty();
        }
    }
}
