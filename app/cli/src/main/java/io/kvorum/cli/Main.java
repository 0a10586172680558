package io.kvorum.cli;

import io.kvorum.cli.backup.BackupCommand;
import io.kvorum.cli.doctor.DoctorCommand;
import io.kvorum.cli.options.ConfiguredDefaults;
import io.kvorum.cli.site.SiteCommand;
import io.kvorum.cli.site.UpgradeCommand;
import io.kvorum.cli.snapshot.SnapshotArguments;
import io.kvorum.cli.snapshot.SnapshotCommand;
import io.kvorum.cli.status.StatusCommand;
import io.kvorum.cli.status.VolumeCommand;
import io.kvorum.http.client.ServerClient;
import io.kvorum.model.task.Threads;
import io.kvorum.pki.CertificateAuthority;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Entry point: selects and runs a command. Exit codes: 0 for success, 1 for failure, 2 for a usage error. A command may define more. */
@Command(
        name = "kvorum",
        versionProvider = VersionLine.class,
        description = "A highly available Kubernetes distribution for the edge.",
        footer = {
            "",
            "When invoked as k3s, kubectl, crictl, ctr or etcdctl, it behaves as that tool;",
            "`kvorum kubectl ...`, `kvorum crictl ...` and so on do the same."
        })
public final class Main implements Runnable {
    /** The launcher passes the arguments in this variable, because any user can read a process's command line. */
    private static final String ARGUMENTS = "KVORUM_ARGUMENTS";

    private static final List<String> VERSION = List.of("-v", "-V", "--version");

    /** The commands that always open a TLS connection. */
    private static final List<String> ALWAYS_CONNECTING = List.of("status", "token", "secrets-encrypt");

    /** The commands, in the order in which the help lists them. To save startup time, only the invoked command's class is inspected. */
    private static final Map<String, Class<?>> COMMANDS = commands();

    @Spec
    private CommandSpec spec;

    @SuppressWarnings("UnusedVariable") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    private boolean isHelp;

    @SuppressWarnings("UnusedVariable") // read by picocli
    @Option(
            names = {"-v", "-V", "--version"},
            versionHelp = true,
            description = "Show the version and exit.")
    private boolean isVersion;

    public static void main(String[] args) {
        ServerClient.deferDefaultSocketFactory();
        String handedOn = System.getenv(ARGUMENTS);
        System.exit(run(handedOn == null ? args : split(handedOn)));
    }

    static int run(String[] arguments) {
        if (arguments.length > 0 && ALWAYS_CONNECTING.contains(arguments[0])) {
            // The first use of P-256 computes a table, which is a third of the command's work. Another core can do it
            // meanwhile.
            Threads.startPlatform("p256-table", CertificateAuthority::newKeys);
        }
        CommandLine root =
                commandLine(arguments.length == 0 ? "" : arguments[0], arguments.length < 2 ? "" : arguments[1]);
        return execute(root, SnapshotArguments.inOrder(root, arguments));
    }

    /** Handles an {@link Error} like an exception. Otherwise, components that have already started would keep the process running. */
    static int execute(CommandLine command, String... arguments) {
        try {
            return command.execute(arguments);
        } catch (Error e) {
            command.getErr().println(command.getCommandName() + ": " + e);
            e.printStackTrace(command.getErr());
            return 1;
        }
    }

    private static Map<String, Class<?>> commands() {
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        commands.put("server", ServerCommand.class);
        commands.put("agent", AgentCommand.class);
        commands.put("status", StatusCommand.class);
        commands.put("doctor", DoctorCommand.class);
        commands.put("notify", NotifyCommand.class);
        commands.put("site", SiteCommand.class);
        commands.put("upgrade", UpgradeCommand.class);
        commands.put("token", TokenCommand.class);
        commands.put("node", NodeCommand.class);
        commands.put("certificate", CertificateCommand.class);
        commands.put("secrets-encrypt", SecretsEncryptCommand.class);
        commands.put("etcd-snapshot", SnapshotCommand.class);
        commands.put("backup", BackupCommand.class);
        commands.put("volume", VolumeCommand.class);
        commands.put("check-config", CheckConfigCommand.class);
        commands.put("completion", CompletionCommand.class);
        commands.put("help", HelpCommand.class);
        return commands;
    }

    /** Builds the command line with all commands. */
    public static CommandLine commandLine() {
        return commandLine("", "");
    }

    /**
     * Builds the command line with only the command that the arguments name. For help, completion and unknown names, it includes all
     * commands.
     */
    private static CommandLine commandLine(String first, String second) {
        String name = System.getenv().getOrDefault("KVORUM_NAME", "kvorum");
        boolean isAlone = COMMANDS.containsKey(first) && !first.equals("completion") && !first.equals("help");
        CommandLine root = new CommandLine(new Main());
        COMMANDS.forEach((command, type) -> {
            if (isAlone ? command.equals(first) : !VERSION.contains(first)) {
                root.addSubcommand(command, withThoseBelow(type, second));
            }
        });
        return root.setCommandName(name)
                .setExecutionExceptionHandler(new FailureReport())
                .setDefaultValueProvider(ConfiguredDefaults.of(System.getenv()))
                .setUnmatchedOptionsAllowedAsOptionParameters(true);
    }

    private static CommandLine withThoseBelow(Class<?> type, String next) {
        var command = new CommandLine(type);
        List<Class<?>> below = type == TokenCommand.class
                ? TokenCommand.BELOW
                : type == SnapshotCommand.class ? SnapshotCommand.BELOW : List.of();
        List<Class<?>> wanted =
                below.stream().filter(each -> isCalled(each, next)).toList();
        (wanted.isEmpty() ? below : wanted).forEach(command::addSubcommand);
        return command;
    }

    private static boolean isCalled(Class<?> command, String name) {
        Command described = command.getAnnotation(Command.class);
        return described.name().equals(name) || List.of(described.aliases()).contains(name);
    }

    private static String[] split(String handedOn) {
        List<String> arguments = new ArrayList<>();
        int start = 0;
        for (int end = handedOn.indexOf('\u001f'); end >= 0; end = handedOn.indexOf('\u001f', start)) {
            arguments.add(handedOn.substring(start, end));
            start = end + 1;
        }
        return arguments.toArray(String[]::new);
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
