package io.kvorum.cli;

import io.kvorum.certificates.BootstrapToken;
import io.kvorum.certificates.TokenClient;
import io.kvorum.cli.options.CommandGroup;
import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.options.OutputFormat;
import io.kvorum.model.GoDuration;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerToken;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code token}: manages the tokens that nodes join with. */
@Command(
        name = "token",
        mixinStandardHelpOptions = true,
        description = "Create, list and delete bootstrap tokens for agents, and rotate the server token.",
        footer = {
            "",
            "Servers can join only with the server token, which is in /var/lib/rancher/k3s/server/token on "
                    + "each server."
        })
final class TokenCommand extends CommandGroup {
    /** The subcommands. */
    static final List<Class<?>> BELOW =
            List.of(Create.class, Delete.class, Generate.class, Listing.class, Rotate.class);

    /** Flags that locate the server. */
    static final class Where {
        @Option(
                names = {"--data-dir", "-d"},
                defaultValue = NodeSettings.DATA_DIR,
                description = "Data directory (default ${DEFAULT-VALUE})")
        private Path dataDir;

        @Option(
                names = {"--server", "-s"},
                defaultValue = "${env:K3S_URL:-https://127.0.0.1:6443}",
                description = "URL of the server (default ${DEFAULT-VALUE})")
        private URI server;

        @Option(
                names = "--kubeconfig",
                description =
                        "Kubeconfig file with the server and credentials to use (default: the local server, as administrator)")
        private @Nullable Path kubeconfig;

        TokenClient open() {
            Path serverDirectory = NodeFile.SERVER.in(dataDir);
            return kubeconfig == null
                    ? new TokenClient(serverDirectory, server)
                    : new TokenClient(serverDirectory, kubeconfig);
        }
    }

    /** {@code token create}: creates a bootstrap token for agents. */
    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Create a bootstrap token that agents can join with.")
    static final class Create implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private Where where;

        @Option(
                names = "--description",
                defaultValue = "",
                description = "Description of the token, shown by token list")
        private String description;

        @Option(
                names = "--groups",
                split = ",",
                defaultValue = "system:bootstrappers:k3s:default-node-token",
                description = "Groups that the token authenticates as (default ${DEFAULT-VALUE})")
        private List<String> groups = new ArrayList<>();

        @Option(
                names = "--usages",
                split = ",",
                defaultValue = "signing,authentication",
                description = "Allowed usages of the token (default ${DEFAULT-VALUE})")
        private List<String> usages = new ArrayList<>();

        @Option(
                names = "--ttl",
                defaultValue = "24h0m0s",
                description = "Time until the token expires, such as 1h; 0 for never (default 24h)")
        private String ttl;

        @Parameters(arity = "0..1", description = "<6 letters or digits>.<16 letters or digits> (default: random)")
        private @Nullable String token;

        @Override
        public Integer call() {
            Duration life = ttl.equals("0") ? Duration.ZERO : GoDuration.parse(ttl);
            TokenClient admin = where.open();
            spec.commandLine().getOut().println(admin.create(token, description, usages, groups, life));
            return 0;
        }
    }

    /** {@code token delete}: deletes bootstrap tokens. */
    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete bootstrap tokens.")
    static final class Delete implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private Where where;

        @Parameters(arity = "1..*", description = "Token IDs or full tokens")
        private List<String> tokens = new ArrayList<>();

        @Override
        public Integer call() {
            TokenClient admin = where.open();
            for (String token : tokens) {
                admin.delete(token);
                spec.commandLine()
                        .getOut()
                        .printf("bootstrap token \"%s\" deleted%n", token.substring(0, Math.min(6, token.length())));
            }
            return 0;
        }
    }

    /** {@code token generate}: prints a random token for {@code create}. */
    @Command(
            name = "generate",
            mixinStandardHelpOptions = true,
            description = "Print a random token. It is not valid until you create it with `token create`.")
    static final class Generate implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @SuppressWarnings(
                "UnusedVariable") // accepted for compatibility with K3s, whose command contacts no server either
        @Mixin
        private Where where;

        @Override
        public Integer call() {
            spec.commandLine().getOut().println(TokenClient.generate());
            return 0;
        }
    }

    /** {@code token list}: lists the valid bootstrap tokens. */
    @Command(name = "list", mixinStandardHelpOptions = true, description = "List bootstrap tokens.")
    static final class Listing implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        enum Output {
            text,
            json
        }

        @Mixin
        private Where where;

        @Option(
                names = {"-o", "--output"},
                defaultValue = "text",
                description = "Output format: text or json (default: text)")
        private Output output = Output.text;

        @Override
        public Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            TokenClient admin = where.open();
            if (output == Output.json) {
                out.println(OutputFormat.JSON.text(document(admin.list())));
                return 0;
            }
            Instant now = Instant.now();
            out.printf("%-8s %-12s %-22s %-24s %s%n", "TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION");
            for (BootstrapToken token : admin.list()) {
                out.printf(
                        "%-8s %-12s %-22s %-24s %s%n",
                        token.id(),
                        left(token.left(now)),
                        token.expires() == null ? "<never>" : token.expires().toString(),
                        String.join(",", token.usages()),
                        token.description());
            }
            return 0;
        }

        /** Returns the tokens as JSON. Omits their secrets, as the table output does. */
        static ArrayNode document(List<BootstrapToken> tokens) {
            ArrayNode all = JsonMapper.shared().createArrayNode();
            for (BootstrapToken token : tokens) {
                ObjectNode entry = all.addObject().put("token", token.id()).put("description", token.description());
                if (token.expires() != null) {
                    entry.put("expires", token.expires().toString());
                }
                token.usages().forEach(entry.putArray("usages")::add);
                token.groups().forEach(entry.putArray("groups")::add);
            }
            return all;
        }

        private static String left(@Nullable Duration left) {
            if (left == null) {
                return "<forever>";
            }
            return left.isNegative() ? "<expired>" : left.toHours() + "h" + left.toMinutesPart() + "m";
        }
    }

    /** {@code token rotate}: replaces the server token on all servers. */
    @Command(
            name = "rotate",
            mixinStandardHelpOptions = true,
            description = "Rotate the server token. Keep the old token to restore earlier snapshots.")
    static final class Rotate implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private Where where;

        @Option(
                names = {"--token", "-t"},
                description = "Current token (default: the token in the data directory)")
        private @Nullable String token;

        @Option(names = "--new-token", description = "New token (default: random)")
        private @Nullable String newToken;

        @Override
        public Integer call() {
            TokenClient admin = where.open();
            String password = newToken == null
                    ? ServerToken.newPassword()
                    : ServerToken.parse(newToken).password();
            String answer = admin.rotate(token == null ? admin.currentToken() : token, password, newToken != null);
            if (!answer.equals(TokenClient.ROTATED)) {
                spec.commandLine().getErr().println(answer);
                return 1;
            }
            spec.commandLine()
                    .getOut()
                    .println(
                            "Token rotated; the new token is in server/token on every server. Nodes that have already joined "
                                    + "need no restart.\nWith backups, store the new token away from the site. Keep the old one until k3s backup confirm-token succeeds.");
            return 0;
        }
    }
}
