package io.kvorum.membership.node;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.PkiException;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.NodePasswords;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Registers the password of this server's own node, so that a holder of the agent token cannot join under its name. Runs once after
 * startup, in the background.
 */
public final class OwnNodePassword implements AutoCloseable {
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final BackgroundTask task;

    /**
     * @param file the node password file, normally {@code /etc/rancher/node/password}
     * @param revokeAgent revokes the certificates of an agent that got this name before the server registered it
     */
    public OwnNodePassword(Path file, NodePasswords passwords, String nodeName, Runnable revokeAgent) {
        this.task = BackgroundTask.named("node-password")
                .untilSuccess()
                .backoff(RETRY, RETRY)
                .expecting(
                        IOException.class,
                        UncheckedIOException.class,
                        PkiException.class,
                        StoreException.class,
                        RequestRejected.class)
                .uninterruptible()
                .start(() -> register(file, passwords, nodeName, revokeAgent));
    }

    private static void register(Path file, NodePasswords passwords, String nodeName, Runnable revokeAgent)
            throws IOException {
        NodePassword.repair(file, false); // a server can register a new password
        String password = NodePassword.ensure(file);
        if (!passwords.admits(nodeName, password)) {
            if (!passwords.joinToken(nodeName).orElse("").isEmpty()) {
                revokeAgent.run();
            }
            // the host is new or was reinstalled; a server is trusted with any node name
            passwords.replace(nodeName, password);
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
