package io.kvorum.server;

import io.kvorum.http.BindFailed;
import io.kvorum.http.HttpsServer;
import io.kvorum.membership.succession.Departure;
import io.kvorum.model.FinalStop;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.HostWatch;
import io.kvorum.server.site.NodeContext;
import io.kvorum.server.store.ServerStore;
import io.kvorum.server.store.StartAttempt;
import io.kvorum.store.StoreException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Server}, and replaces it within this process to migrate to embedded etcd or to recover from damaged etcd data. Used by
 * one thread.
 */
public final class ServerProcess implements RunningNode {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);

    private final ServerConfig config;
    private final TaskRegistry tasks;
    private final HostWatch host;
    private final NodeContext context;
    /** The running server. Empty during a restart, so that the previous server's memory can be collected. */
    private final Queue<Server> running = new ArrayDeque<>(1);

    /**
     * Starts the server, and returns when the node is ready to run pods. An interrupt cancels the start.
     *
     * @throws OperatorError if startup fails; nothing is left running
     */
    public ServerProcess(ServerConfig config, TaskRegistry tasks, HostWatch host, NodeContext context) {
        this.context = context;
        this.config = config;
        this.tasks = tasks;
        this.host = host;
        running.add(start(new StartAttempt(null, () -> {}), null));
    }

    /**
     * Blocks until a stop is requested, and restarts the server when necessary.
     *
     * @throws OperatorError if the server can no longer serve, for example after its removal from the cluster
     */
    @Override
    public void awaitStop(CountDownLatch stopRequest) throws InterruptedException {
        while (!stopRequest.await(StartupWaits.STORE_CHECK.toMillis(), TimeUnit.MILLISECONDS)) {
            ServerStore store = running.element().store();
            try {
                store.rejectStopped();
            } catch (OperatorError e) {
                if (restartsToRejoin(store, e)) {
                    return;
                }
                MemberDamaged damage = store.damage().orElseThrow(() -> e);
                LOG.atWarn()
                        .addKeyValue("reason", damage.getMessage())
                        .log("restarting because the etcd data is damaged");
                running.remove().close();
                restart(stopRequest, damage, null);
                continue;
            }
            if (store.isMigrationPending()) {
                LOG.atInfo().log("restarting to migrate to embedded etcd, as requested by a client or another server");
                running.element().rejectNewConnections();
                HttpsServer portHolder = UnavailableApi.open(config);
                running.remove().stopComponents();
                restart(stopRequest, null, portHolder);
            }
        }
    }

    private void restart(CountDownLatch stopRequest, @Nullable MemberDamaged damage, @Nullable HttpsServer portHolder) {
        Runnable stopCheck = () -> {
            if (stopRequest.getCount() == 0) {
                throw new OperatorError("received a stop request during startup");
            }
        };
        try {
            running.add(start(new StartAttempt(damage, stopCheck), portHolder));
        } catch (OperatorError e) {
            if (stopRequest.getCount() > 0) {
                throw e;
            }
            LOG.atInfo().addKeyValue("reason", e.getMessage()).log("the server was stopped during its restart");
        }
    }

    /** Starts a server, and a second one if the etcd member turns out to be damaged, to replace it or report the remedy. */
    private Server start(StartAttempt attempt, @Nullable HttpsServer portHolder) {
        var next = new Server(config, tasks, attempt, context, portHolder);
        try {
            startComponents(next);
            return next;
        } catch (RuntimeException e) {
            next.close();
            if (restartsToRejoin(next.store(), e)) {
                throw e;
            }
            MemberDamaged damage = MemberDamaged.in(e).or(next.store()::damage).orElse(null);
            if (attempt.damage() != null || damage == null) {
                throw e;
            }
            return start(new StartAttempt(damage, attempt.stopCheck()), null);
        }
    }

    /** Records the end of this server's membership, if that is the failure. Returns true if the node then starts again, to rejoin or as a spare. */
    private boolean restartsToRejoin(ServerStore store, RuntimeException failure) {
        if (store.isSuperseded()) {
            context.restart().accept("this server joins the successor of its cluster");
            return true;
        }
        FinalStop.Reason reason = FinalStop.reasonOf(failure).orElse(null);
        if (reason != FinalStop.Reason.REMOVED && reason != FinalStop.Reason.NOT_NEEDED) {
            return false;
        }
        boolean isRemoved = reason == FinalStop.Reason.REMOVED;
        Departure.record(
                config.serverDirectory(), isRemoved ? Departure.Cause.REMOVED : Departure.Cause.NOT_NEEDED, "");
        // On a full disk, the next start would not know of the departure.
        boolean becomesSpare = (!isRemoved || config.site().expectedServers() > 0)
                && Departure.read(config.serverDirectory()).isPresent();
        if (becomesSpare) {
            context.restart().accept("this server is no longer a member, and becomes a spare");
        }
        return becomesSpare;
    }

    private void startComponents(Server server) {
        try {
            server.start(host::awaitAddress);
        } catch (BindFailed e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperatorError("interrupted while starting", e);
        } catch (StoreException.Stopped e) {
            // Reports the cause with its remedy, for example that this server was removed while it was off.
            server.store().rejectStopped();
            throw e;
        }
    }

    @Override
    public void close() {
        running.forEach(Server::close);
    }
}
