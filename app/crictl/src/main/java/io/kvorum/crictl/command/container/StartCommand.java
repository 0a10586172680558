package io.kvorum.crictl.command.container;

import io.kvorum.crictl.command.base.Subcommand;
import io.kvorum.crictl.session.Session;
import picocli.CommandLine.Command;

/** The command {@code start}: starts containers that were created. */
@Command(
        name = "start",
        customSynopsis = "CONTAINER-ID [CONTAINER-ID...]",
        description = "Start one or more created containers")
public final class StartCommand extends Subcommand {
    public StartCommand(Session session) {
        super(session);
    }

    @Override
    public void act() throws InterruptedException {
        forEach(ids(), id -> {
            etcdNamed(id).ifPresent(etcd -> {
                throw etcd.rejection("started");
            });
            session.runtime().startContainer(id);
            session.out().println(id);
        });
    }
}
