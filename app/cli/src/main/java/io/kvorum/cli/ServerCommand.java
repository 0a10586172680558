package io.kvorum.cli;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.options.SettingsHelp;
import io.kvorum.cli.process.HeapSizeController;
import io.kvorum.cli.process.NodeProcess;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.server.ServerProcess;
import io.kvorum.server.config.FirstStart;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.ServerOptions;
import io.kvorum.server.config.Settings;
import io.kvorum.server.host.HostRecord;
import io.kvorum.server.host.LocalHost;
import io.kvorum.server.site.NodeContext;
import io.kvorum.server.site.SiteEntry;
import io.kvorum.server.store.ServerReset;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** {@code server}: runs the control plane and a kubelet until SIGTERM. */
@Command(name = "server", description = "Run the control plane and a kubelet on this host.")
final class ServerCommand implements Callable<Integer> {
    private static final List<String> USAGE = List.of(
            "usage: NAME server [flags]",
            "",
            "  NAME server                                               start a single server",
            "  NAME server --cluster-init                                start the first of several servers",
            "  NAME server --server https://FIRST:6443 --token TOKEN     join an additional server",
            "",
            "TOKEN is in /var/lib/rancher/k3s/server/token on the first server. The command runs in the foreground;",
            "to install it as a service, pass the same flags to install.sh.");

    @Spec
    private CommandSpec spec;

    /** The configuration layer reads the flags itself, so that it can report all problems at once. */
    @Unmatched
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            SettingsHelp.print(
                    OptionTable.server(),
                    USAGE,
                    spec.root().name(),
                    spec.commandLine().getOut());
            return 0;
        }
        Settings settings = NodeSettings.read(OptionTable.server(), arguments);
        if (settings.isOn(ServerOptions.CLUSTER_RESET)) {
            reset(settings);
        } else {
            var process = new NodeProcess(settings, ServerCommand.class)
                    .reloadingWith(() -> NodeSettings.read(OptionTable.server(), arguments));
            process.run(true, given -> {
                NodeContext context = given.with(given.currentSettings());
                ServerConfig config = ServerConfigReader.read(context.settings(), context.host());
                return (tasks, _, watch) -> {
                    NodeContext complete =
                            new SiteEntry(context, process::reloadSettings, process::reportSearch).complete(config);
                    return new ServerProcess(
                            complete.equals(context) && config.site().expectedServers() == 0
                                    ? config
                                    : ServerConfigReader.read(complete.settings(), complete.host()),
                            tasks,
                            watch,
                            complete);
                };
            });
        }
        return 0;
    }

    private void reset(Settings settings) {
        ServerConfig config = ServerConfigReader.read(settings, LocalHost.read(settings));
        FirstStart.check(settings);
        NodeSettings.startLogging(settings, config.isVerbose(), ServerCommand.class);
        TaskRegistry.install();
        PrintWriter out = spec.commandLine().getOut();
        try (var _ = new HeapSizeController(() -> {}).start()) {
            out.println(ServerReset.run(config, InstantSource.system(), note -> {
                out.println(note);
                out.flush();
            }));
        }
        HostRecord.clear(config.dataDir());
        out.flush();
    }
}
