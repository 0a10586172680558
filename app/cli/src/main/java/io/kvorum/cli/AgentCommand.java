package io.kvorum.cli;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.cli.options.SettingsHelp;
import io.kvorum.cli.process.NodeProcess;
import io.kvorum.server.Agent;
import io.kvorum.server.config.AgentConfig;
import io.kvorum.server.config.AgentConfigReader;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** {@code agent}: runs a node without a control plane until SIGTERM. */
@Command(name = "agent", description = "Run this host as an agent node, without a control plane.")
final class AgentCommand implements Callable<Integer> {
    private static final List<String> USAGE = List.of(
            "usage: NAME agent --server https://HOST:6443 --token TOKEN [flags]",
            "",
            "HOST is any server, or a load balancer in front of the servers. TOKEN is in "
                    + "/var/lib/rancher/k3s/server/token",
            "on each server. The command runs in the foreground; to install it as a service, pass the same "
                    + "flags to install.sh.");

    @Spec
    private CommandSpec spec;

    /** The configuration layer reads the flags itself, so that it can report all problems at once. */
    @Unmatched
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            SettingsHelp.print(
                    OptionTable.agent(),
                    USAGE,
                    spec.root().name(),
                    spec.commandLine().getOut());
            return 0;
        }
        Settings settings = NodeSettings.read(OptionTable.agent(), arguments);
        new NodeProcess(settings, AgentCommand.class).run(false, context -> {
            AgentConfig config = AgentConfigReader.read(settings, context.host());
            return (tasks, stopRequest, _) -> Agent.start(config, tasks, stopRequest, context);
        });
        return 0;
    }
}
