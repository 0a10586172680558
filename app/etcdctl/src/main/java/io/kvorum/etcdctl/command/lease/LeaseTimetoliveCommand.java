package io.kvorum.etcdctl.command.lease;

import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code lease timetolive}: prints a lease's remaining TTL. */
@Command(
        name = "timetolive",
        customSynopsis = "lease timetolive <leaseID> [options]",
        description = "Get lease information")
public final class LeaseTimetoliveCommand extends Subcommand {

    @Option(names = "--keys", arity = "0..1", fallbackValue = "true", description = "Get keys attached to this lease")
    private boolean keys;

    public LeaseTimetoliveCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        demand(arguments().size() == 1, "lease timetolive command needs lease ID as argument");
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                .setID(leaseId(argument(0)))
                .setKeys(keys)
                .build();
        session.printer().timeToLive(session.read(channel -> lease(channel).leaseTimeToLive(request)), keys);
    }
}
