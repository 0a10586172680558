package io.kvorum.etcdctl.command.member;

import io.etcd.jetcd.api.MemberListRequest;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Session;
import picocli.CommandLine.Command;

/** The command {@code member list}: lists all members in the cluster. */
@Command(name = "list", customSynopsis = "member list", description = "Lists all members in the cluster")
public final class MemberListCommand extends Subcommand {
    public MemberListCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        session.printer().members(session.read(channel -> cluster(channel).memberList(request)));
    }
}
