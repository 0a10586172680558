package io.kvorum.crictl.command.pod;

import io.kvorum.crictl.command.base.Subcommand;
import io.kvorum.crictl.session.Session;
import picocli.CommandLine.Command;

/** The command {@code stopp}: stops pods. */
@Command(name = "stopp", customSynopsis = "POD-ID [POD-ID...]", description = "Stop one or more running pods")
public final class StopPodCommand extends Subcommand {
    public StopPodCommand(Session session) {
        super(session);
    }

    @Override
    public void act() throws InterruptedException {
        forEach(ids(), id -> {
            etcdPodNamed(id).ifPresent(etcd -> {
                throw etcd.rejection("stopped");
            });
            session.runtime().stopPodSandbox(id);
            session.out().println("Stopped sandbox " + id);
        });
    }
}
