package io.kvorum.cli;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.secretsencryption.SecretsEncryptionClient;
import io.kvorum.server.host.Logging;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code secrets-encrypt}: shows and changes the encryption of Secrets at rest. */
@Command(
        name = "secrets-encrypt",
        mixinStandardHelpOptions = true,
        description = "Show and change the encryption of Secrets at rest.",
        footer = {
            "",
            "status       show the encryption status, the active key, and whether all servers have it",
            "enable       encrypt new and existing Secrets",
            "disable      decrypt all Secrets and keep the keys",
            "rotate-keys  add a key, re-encrypt all Secrets and remove the old key; resumes an interrupted rotation",
            "prepare, rotate, reencrypt  rotate the keys in three separate steps"
        })
final class SecretsEncryptCommand implements Callable<Integer> {
    private static final List<String> MAY_FORCE = List.of("prepare", "rotate", "reencrypt");

    @Spec
    private CommandSpec spec;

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
            names = {"--token", "-t"},
            defaultValue = "${env:K3S_TOKEN}",
            description = "Server token (default: the token of the server on this host)")
    private @Nullable String token;

    @Option(
            names = {"--output", "-o"},
            defaultValue = "text",
            description = "Output format of status: text or json (default ${DEFAULT-VALUE})")
    private String output;

    @Option(
            names = {"--force", "-f"},
            description =
                    "With prepare, rotate or reencrypt: ignore the current stage and do not wait for other servers")
    private boolean isForced;

    @Option(names = "--skip", description = "With reencrypt: keep the old keys and the current stage")
    private boolean keepsKeys;

    @Parameters(
            paramLabel = "status|enable|disable|prepare|rotate|reencrypt|rotate-keys",
            description = "One of the actions above")
    private String act;

    @Override
    public Integer call() {
        Logging.start(false);
        if ((isForced && !MAY_FORCE.contains(act)) || (keepsKeys && !act.equals("reencrypt"))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--force applies only to prepare, rotate and reencrypt, and --skip only to reencrypt");
        }
        var admin = new SecretsEncryptionClient(NodeFile.SERVER.in(dataDir), server, token);
        PrintWriter out = spec.commandLine().getOut();
        out.print(answer(admin));
        out.flush();
        return 0;
    }

    /** Runs the action and returns K3s's output for it. */
    private String answer(SecretsEncryptionClient admin) {
        return switch (act) {
            case "status" -> output.toLowerCase(Locale.ROOT).equals("json") ? admin.statusJson() : admin.status();
            case "enable", "disable" -> {
                admin.enable(act.equals("enable"));
                yield "secrets-encryption %sd\n".formatted(act);
            }
            case "prepare", "rotate" -> {
                admin.stage(act, isForced, false);
                yield act + " completed successfully\n";
            }
            case "reencrypt" -> {
                admin.stage("reencrypt_active", isForced, keepsKeys);
                yield "reencryption started\n";
            }
            case "rotate-keys" -> {
                admin.stage("rotate_keys", false, false);
                yield "keys rotated, reencryption finished\n";
            }
            default ->
                throw new ParameterException(spec.commandLine(), "secrets-encrypt has no action \"%s\"".formatted(act));
        };
    }
}
