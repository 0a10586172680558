package io.kvorum.etcdctl.command.base;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.GoNumbers;
import io.kvorum.etcdctl.session.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** The base class of commands. Flags are fields of the subclass; positional arguments are collected here. Each instance runs once. */
public abstract class Subcommand {
    public final Session session;

    @Parameters(hidden = true)
    private @Nullable List<String> arguments;

    public Subcommand(Session session) {
        this.session = session;
    }

    public abstract void act() throws StatusException, InterruptedException;

    public final List<String> arguments() {
        return arguments == null ? List.of() : arguments;
    }

    public final String argument(int index) {
        return arguments().get(index);
    }

    /** Rejects the command unless the condition on its arguments holds. */
    public static void demand(boolean condition, String error) {
        if (!condition) {
            throw Failure.badArguments(error);
        }
    }

    public static long memberId(String text) {
        try {
            return GoNumbers.parseUnsigned(text, 16);
        } catch (GoNumbers.Malformed e) {
            throw Failure.badArguments("bad member ID arg (%s), expecting ID in Hex".formatted(e.reason()));
        }
    }

    public static long leaseId(String text) {
        try {
            return GoNumbers.parseInt(text, 16);
        } catch (GoNumbers.Malformed e) {
            throw Failure.badArguments("bad lease ID arg (%s), expecting ID in Hex".formatted(e.reason()));
        }
    }

    public final KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(session.flags().commandTimeout());
    }

    public final LeaseGrpc.LeaseBlockingStub lease(Channel channel) {
        return LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(session.flags().commandTimeout());
    }

    public final ClusterGrpc.ClusterBlockingStub cluster(Channel channel) {
        return ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(session.flags().commandTimeout());
    }

    public final MaintenanceGrpc.MaintenanceBlockingStub maintenance(Channel channel) {
        return MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(session.flags().commandTimeout());
    }

    public final AuthGrpc.AuthBlockingStub auth(Channel channel) {
        return AuthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(session.flags().commandTimeout());
    }
}
