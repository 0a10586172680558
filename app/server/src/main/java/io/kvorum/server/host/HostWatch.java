package io.kvorum.server.host;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.containerd.ProgramLinks;
import io.kvorum.model.OperatorError;
import io.kvorum.network.kernel.NetworkEvents;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.Settings;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the host's address before a node starts, and requests a restart of the node when that address changes or one of its programs
 * is removed. One thread starts the nodes and closes it.
 */
public final class HostWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostWatch.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The time after which a node without a default route keeps the interface that it has guessed. */
    private static final Duration GUESS_CONFIRMATION = Duration.ofMinutes(10);

    private final NodeAddresses addresses;
    private final ProgramLinks programs;
    private final Runnable restart;
    private final NetworkEvents events = new NetworkEvents("host-watch", this::check);

    /** Read once, so that a restart does not register another Node. */
    private @Nullable HostInfo host;

    private volatile OptionalLong confirmationNanos = OptionalLong.empty();

    /** @param restart must not block */
    public HostWatch(Settings settings, Runnable restart) {
        this.addresses = NodeAddresses.of(settings);
        this.programs = new ProgramLinks(NodePaths.under(settings.get(NodeOptions.DATA_DIR)));
        this.restart = restart;
    }

    /**
     * Waits without a timeout, because a router may stay off for any time.
     *
     * @param status receives each new description of what the node waits for
     * @throws OperatorError if the thread is interrupted
     */
    public HostInfo awaitAddress(Consumer<String> status) {
        confirmationNanos = OptionalLong.empty();
        addresses.forget();
        long startNanos = System.nanoTime();
        Optional<String> reported = Optional.empty();
        for (Optional<String> awaited = addresses.awaited(Duration.ZERO);
                awaited.isPresent();
                awaited = addresses.awaited(Duration.ofNanos(System.nanoTime() - startNanos))) {
            if (!awaited.equals(reported)) {
                reported = awaited;
                status.accept("waiting for " + awaited.get());
                LOG.atWarn()
                        .addKeyValue("subject", awaited.get())
                        .addKeyValue(
                                "remedy", "check the cable and the DHCP server, or set --flannel-iface or --node-ip")
                        .log("waiting for the node's address");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new OperatorError("interrupted while waiting for the node's address");
            }
        }
        reported.ifPresent(_ -> status.accept(""));
        if (host == null) {
            host = LocalHost.with(addresses::take);
            events.start();
        }
        return host;
    }

    /** Call it when the node has started, and so owns the data directory. */
    public void nodeHasStarted() {
        addresses.save(false);
        confirmationNanos = OptionalLong.of(System.nanoTime() + GUESS_CONFIRMATION.toNanos());
    }

    private void check() {
        if (confirmationNanos.stream().anyMatch(due -> System.nanoTime() - due > 0)) {
            confirmationNanos = OptionalLong.empty();
            addresses.save(true);
        }
        addresses
                .change()
                .or(() -> programs.findRemoved().map(program -> program + " was removed"))
                .ifPresent(reason -> {
                    LOG.atWarn().addKeyValue("reason", reason).log("restarting the node; containers keep running");
                    restart.run();
                });
    }

    @Override
    public void close() {
        events.close();
    }
}
