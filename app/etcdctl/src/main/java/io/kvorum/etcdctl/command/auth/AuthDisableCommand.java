package io.kvorum.etcdctl.command.auth;

import io.etcd.jetcd.api.AuthDisableRequest;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Session;
import picocli.CommandLine.Command;

/** The command {@code auth disable}: disables authentication. */
@Command(name = "disable", customSynopsis = "auth disable", description = "Disables authentication")
public final class AuthDisableCommand extends Subcommand {
    public AuthDisableCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        demand(arguments().isEmpty(), "auth disable command does not accept any arguments");
        AuthDisableRequest request = AuthDisableRequest.getDefaultInstance();
        var _ = session.write(channel -> auth(channel).authDisable(request));
        session.out().println("Authentication Disabled");
    }
}
