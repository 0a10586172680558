package io.kvorum.server;

import io.kvorum.certificates.revocation.NodeNames;
import io.kvorum.membership.node.NodePassword;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.pki.Identity;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes this server the holder of its node name, and issues its kubelet's certificate for that name. Used by the starting thread. */
final class OwnNodeName {
    private static final Logger LOG = LoggerFactory.getLogger(OwnNodeName.class);
    private static final Duration CLAIM_RETRY = Duration.ofMillis(200);
    private static final Duration REGISTRATION_RETRY = Duration.ofSeconds(2);

    private final String name;
    private final Path agentDirectory;
    private final NodeNames names;
    private final ServerCertificates certificates;

    OwnNodeName(ServerConfig config, NodeNames names, ServerCertificates certificates) {
        this.name = config.node().name();
        this.agentDirectory = config.agentDirectory();
        this.names = names;
        this.certificates = certificates;
    }

    /**
     * Returns when no agent can act under the name. Only a server that does not hold it yet needs a quorum, for which it waits without a
     * timeout.
     *
     * @param stopCheck throws to end the wait
     */
    void claim(NodeHistory history, Runnable stopCheck) throws InterruptedException {
        // The replica of a new server may be outdated.
        boolean hasRun = !history.isNewServer() && history.identity().hasRunKubelet();
        for (int attempt = 1; ; attempt++) {
            try {
                if (!hasRun || !names.isOfServer(name)) {
                    names.claim(name, OwnNodeName::password);
                }
                return;
            } catch (IOException | StoreException | RequestRejected failure) {
                stopCheck.run();
                if (attempt == 2) {
                    LOG.atWarn()
                            .addKeyValue("reason", failure.getMessage())
                            .log("failed to claim the node name; the kubelet starts after the next successful attempt");
                }
                Thread.sleep(CLAIM_RETRY);
            }
        }
    }

    Identity kubeletIdentity() {
        return certificates.kubelet(names.binding(name), agentDirectory);
    }

    /** Stores the node password in the background. Call it when the node is ready, because hashing takes half a second on a slow CPU. */
    AutoCloseable registerPassword() {
        BackgroundTask task = BackgroundTask.named("node-password")
                .untilSuccess()
                .backoff(REGISTRATION_RETRY, REGISTRATION_RETRY)
                .expecting(
                        IOException.class,
                        UncheckedIOException.class,
                        PkiException.class,
                        StoreException.class,
                        RequestRejected.class)
                .uninterruptible()
                .start(() -> {
                    names.register(name, password());
                    var _ = kubeletIdentity(); // The name may have a new generation.
                });
        return task::cancel;
    }

    private static String password() {
        NodePassword.repair(NodeFile.NODE_PASSWORD.path(), false); // A server can register a new password.
        return NodePassword.ensure(NodeFile.NODE_PASSWORD.path());
    }
}
