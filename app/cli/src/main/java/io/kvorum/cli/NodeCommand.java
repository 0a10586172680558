package io.kvorum.cli;

import io.kvorum.certificates.revocation.RevocationClient;
import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.site.InstallCommand;
import io.kvorum.server.host.Logging;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code node}: locks out a stolen or compromised agent. */
@Command(
        name = "node",
        mixinStandardHelpOptions = true,
        description = "Revoke an agent's credentials, or allow its name again.",
        subcommands = {NodeCommand.Revoke.class, NodeCommand.Allow.class, InstallCommand.class})
final class NodeCommand implements Runnable {
    private static final String SERVER_TOKEN = """
              The server token: run `k3s token rotate`. This token gives access to the CA keys. If the host could reach a
                server after it was stolen, also follow the procedure for a server in docs/operating/stolen-host.md.
            """;
    private static final String AGENT_TOKEN = """
              The agent token: change agent-token in the configuration of every server, and run `systemctl restart k3s`
                on one server at a time.
            """;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** The arguments of both subcommands. */
    static final class Target {
        @Option(
                names = {"-d", "--data-dir"},
                defaultValue = NodeSettings.DATA_DIR,
                description = "Data directory (default: ${DEFAULT-VALUE})")
        private Path dataDirectory;

        @Option(
                names = {"-s", "--server"},
                defaultValue = "https://127.0.0.1:6443",
                description = "URL of the server (default: ${DEFAULT-VALUE})")
        private URI server;

        @Parameters(paramLabel = "NAME", description = "Name of the node")
        private String node = "";

        RevocationClient client() {
            Logging.start(false);
            return new RevocationClient(dataDirectory.resolve("server"), server);
        }
    }

    /** {@code node revoke}. */
    @Command(
            name = "revoke",
            mixinStandardHelpOptions = true,
            description = "Revoke an agent's certificates and pod tokens, and delete its Node and pods.")
    static final class Revoke implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private Target target;

        @Option(names = "--force", description = "Revoke the name even if the cluster no longer knows it")
        private boolean isForced;

        @Override
        public Integer call() {
            RevocationClient.Result result = target.client().revoke(target.node, isForced);
            print(target.node, result, spec.commandLine().getOut());
            return exitCode(result, spec.commandLine().getErr());
        }
    }

    /** {@code node allow}. */
    @Command(
            name = "allow",
            mixinStandardHelpOptions = true,
            description = "Let a new host join with a revoked name. Rotate the join token first.")
    static final class Allow implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private Target target;

        @Override
        public Integer call() {
            RevocationClient.Result result = target.client().allow(target.node);
            spec.commandLine()
                    .getOut()
                    .printf("A new host can join as %s. The revoked credentials stay invalid.%n", target.node);
            return exitCode(result, spec.commandLine().getErr());
        }
    }

    static void print(String node, RevocationClient.Result result, PrintWriter out) {
        out.printf("Revoked the certificates and pod tokens of %s, and deleted its Node and pods.%n%n", node);
        out.println("Replace the Secrets that it could read, and those of pods that ran on it earlier:");
        result.secrets().forEach((secret, user) -> out.printf("  %s (as %s)%n", secret, user));
        if (result.secrets().isEmpty()) {
            out.println("  none found");
        }
        if (result.hasMoreSecrets()) {
            out.println("  The list is truncated; replace all Secrets.");
        }
        out.printf(
                "%nRotate its join token now, or the host can join with another name:%n%s",
                rotation(result.joinToken()));
        if (!result.unboundAgents().isEmpty()) {
            out.print("""

                    Warning: kube-proxy and k3s-controller certificates of some agents, such as those of K3s, name no node. They can
                    list Nodes, pods and Services, and are now accepted only from the addresses of these agents. If the revoked host can
                    use one of these addresses, for example through NAT, upgrade the agents there and restart them once more:
                    """);
            result.unboundAgents().forEach((address, agent) -> out.printf("  %s (%s)%n", address, agent));
        }
        out.printf("%nTo give the name to a new host afterwards, run `k3s node allow %s`.%n", node);
    }

    private static String rotation(String token) {
        return switch (token) {
            case "server" -> SERVER_TOKEN;
            case "agent" -> AGENT_TOKEN;
            case "" ->
                "  Its token was not recorded. Unless you gave it another one, it is the server token.\n" + SERVER_TOKEN
                        + AGENT_TOKEN + "  A bootstrap token: run `k3s token list` and `k3s token delete ID`.\n";
            default ->
                "  A bootstrap token: run `k3s token delete " + token.substring(token.indexOf(':') + 1)
                        + "`, unless it has expired.\n";
        };
    }

    static int exitCode(RevocationClient.Result result, PrintWriter err) {
        result.unconfirmed()
                .forEach((server, reason) ->
                        err.printf("The server %s did not confirm the change: %s%n", server, reason));
        if (result.unconfirmed().isEmpty()) {
            return 0;
        }
        err.println("A server applies the change when it rejoins the quorum.");
        return 1;
    }
}
