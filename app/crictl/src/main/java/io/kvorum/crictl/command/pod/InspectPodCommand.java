package io.kvorum.crictl.command.pod;

import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.cri.runtime.PodSandboxStatus;
import io.kvorum.cri.runtime.PodSandboxStatusResponse;
import io.kvorum.crictl.command.base.InspectFlags;
import io.kvorum.crictl.command.base.Statuses;
import io.kvorum.crictl.command.base.Subcommand;
import io.kvorum.crictl.print.HumanText;
import io.kvorum.crictl.print.Output;
import io.kvorum.crictl.session.Session;
import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

/** The command {@code inspectp}: shows the status of pods. */
@Command(
        name = "inspectp",
        customSynopsis = "POD-ID [POD-ID...]",
        description = "Display the status of one or more pods")
public final class InspectPodCommand extends Subcommand {
    @Mixin
    private PodFilters filters = new PodFilters();

    @Mixin
    private InspectFlags show = new InspectFlags();

    public InspectPodCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        Output format = show.format();
        Statuses statuses = new Statuses();
        for (String id : argumentsOr(
                () -> filters.ask(session, "").stream().map(PodSandbox::getId).toList())) {
            PodSandboxStatusResponse response = etcdPodNamed(id)
                    .map(etcd -> etcd.podStatus(show.isVerbose()))
                    .or(() -> session.runtime().podSandboxStatus(id, show.isVerbose()))
                    .orElseThrow(() -> noSuch("pod", id));
            if (format == Output.TABLE) {
                describe(response);
            } else {
                ObjectNode tree = Statuses.of(response.getStatus());
                tree.put("createdAt", Statuses.timestamp(response.getStatus().getCreatedAt(), session.zone()));
                statuses.add(tree, response.getInfoMap());
            }
        }
        show.print(statuses, session.out());
    }

    private void describe(PodSandboxStatusResponse response) {
        PodSandboxStatus status = response.getStatus();
        PrintStream out = session.out();
        out.println("ID: " + status.getId());
        out.println("Name: " + status.getMetadata().getName());
        out.println("UID: " + status.getMetadata().getUid());
        out.println("Namespace: " + status.getMetadata().getNamespace());
        out.println("Attempt: " + Integer.toUnsignedString(status.getMetadata().getAttempt()));
        out.println("Status: " + status.getState());
        out.println("Created: " + HumanText.wallClock(HumanText.ofNanoseconds(status.getCreatedAt()), session.zone()));
        if (status.hasNetwork()) {
            out.println("IP Addresses: " + status.getNetwork().getIp());
            status.getNetwork().getAdditionalIpsList().forEach(each -> out.println("Additional IP: " + each.getIp()));
        }
        HumanText.printPairs(out, "Labels:", status.getLabelsMap());
        HumanText.printPairs(out, "Annotations:", status.getAnnotationsMap());
        if (show.isVerbose()) {
            out.println("Info: " + HumanText.map(response.getInfoMap()));
        }
    }
}
