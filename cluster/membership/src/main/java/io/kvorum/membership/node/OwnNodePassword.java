package io.kvorum.membership.node;

import io.kvorum.pki.PkiException;
import io.kvorum.supervisor.NodePasswords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the password of this server's own node, so that a holder of the agent token cannot join under its name. Runs once after
 * startup, on a virtual thread.
 */
public final class OwnNodePassword implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OwnNodePassword.class);
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Path file;
    private final NodePasswords passwords;
    private final String nodeName;
    private final CountDownLatch closing = new CountDownLatch(1);

    /** @param file the node password file, normally {@code /etc/rancher/node/password} */
    public OwnNodePassword(Path file, NodePasswords passwords, String nodeName) {
        this.file = file;
        this.passwords = passwords;
        this.nodeName = nodeName;
        Thread.ofVirtual().name("node-password").start(this::run);
    }

    private void run() {
        try {
            while (!isNoted() && !closing.await(RETRY.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.atDebug().log("the node password is not registered yet");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isNoted() {
        try {
            String password = NodePassword.ensure(file);
            if (!passwords.admits(nodeName, password)) {
                // the host was reinstalled; a server is trusted with any node name
                passwords.replace(nodeName, password);
            }
            return true;
        } catch (IOException | UncheckedIOException | PkiException e) {
            LOG.atDebug().setCause(e).log("failed to register the node password");
            return false;
        }
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
