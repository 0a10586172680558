package io.kvorum.crictl.command;

import io.kvorum.cri.runtime.StatusResponse;
import io.kvorum.crictl.command.base.Statuses;
import io.kvorum.crictl.command.base.Subcommand;
import io.kvorum.crictl.command.base.TemplateFlag;
import io.kvorum.crictl.print.Output;
import io.kvorum.crictl.session.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code info}: shows the runtime's status and configuration. */
@Command(name = "info", description = "Display information of the container runtime")
final class InfoCommand extends Subcommand {
    @Option(
            names = {"-o", "--output"},
            description = "Output format, One of: json|yaml|go-template (default: json)")
    private String output = "";

    @Option(
            names = {"-q", "--quiet"},
            description = "Do not show verbose information")
    private boolean quiet;

    @Mixin
    private TemplateFlag template = new TemplateFlag();

    InfoCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        demandNoArguments();
        Output format = template.format(output);
        StatusResponse response = session.runtime().statusOf(!quiet);
        Statuses statuses = new Statuses();
        statuses.add(Statuses.of(response.getStatus()), response.getInfoMap());
        template.print(statuses, format, session.out());
    }
}
