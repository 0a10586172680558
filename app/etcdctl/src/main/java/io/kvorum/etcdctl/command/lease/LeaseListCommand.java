package io.kvorum.etcdctl.command.lease;

import io.etcd.jetcd.api.LeaseLeasesRequest;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Session;
import picocli.CommandLine.Command;

/** The command {@code lease list}: lists all active leases. */
@Command(name = "list", customSynopsis = "lease list", description = "List all active leases")
public final class LeaseListCommand extends Subcommand {
    public LeaseListCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        LeaseLeasesRequest request = LeaseLeasesRequest.getDefaultInstance();
        session.printer().leases(session.read(channel -> lease(channel).leaseLeases(request)));
    }
}
