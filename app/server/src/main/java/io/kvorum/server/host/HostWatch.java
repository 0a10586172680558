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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the host's address while a node starts, and requests a restart of the node when that address changes or one of its programs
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
    private final Consumer<String> status;
    private final NetworkEvents events = new NetworkEvents("host-watch", this::check);
    private final NonLocalBinding binding = new NonLocalBinding();
    /** Read once, so that a restart does not register another Node. */
    private @Nullable HostInfo host;
    /** True while the node starts with an address that the host may not have. */
    private volatile boolean isAssuming;
    /** Kept across the restart that follows a wrong assumption. */
    private OptionalLong waitStartNanos = OptionalLong.empty();

    private volatile OptionalLong confirmationNanos = OptionalLong.empty();

    /**
     * @param restart must not block
     * @param status receives each new description of what the node waits for
     */
    public HostWatch(Settings settings, Runnable restart, Consumer<String> status) {
        this.addresses = NodeAddresses.of(settings);
        this.programs = new ProgramLinks(NodePaths.under(settings.get(NodeOptions.DATA_DIR)));
        this.restart = restart;
        this.status = status;
    }

    /**
     * Returns the host for the next start of the node, which must call {@link #awaitAddress} before it uses the network.
     *
     * @param startsEarly true to return the previous address instead of waiting for it. Listeners can bind it.
     * @throws OperatorError if the thread is interrupted
     */
    public HostInfo prepareStart(boolean startsEarly) {
        confirmationNanos = OptionalLong.empty();
        addresses.forget();
        isAssuming = startsEarly && host == null && addresses.assumePrevious() && binding.allow();
        if (!isAssuming) {
            addresses.forget();
            waitForAddress();
        }
        if (host == null) {
            host = LocalHost.with(addresses::take);
            events.start();
        }
        return host;
    }

    /**
     * Returns when the host has the addresses that the node is starting with.
     *
     * @throws OperatorError after it has requested a restart with other addresses, or if the thread is interrupted
     */
    public void awaitAddress() {
        if (isAssuming) {
            binding.close();
            waitForAddress();
            if (!addresses.isAsAssumed()) {
                restart("the node has another address than before");
                throw new OperatorError("the node's address has changed");
            }
            isAssuming = false;
        }
    }

    /** Waits without a timeout, because a router may stay off for any time. */
    private void waitForAddress() {
        long startNanos = waitStartNanos.orElseGet(System::nanoTime);
        waitStartNanos = OptionalLong.of(startNanos);
        Optional<String> reported = Optional.empty();
        Supplier<Optional<String>> missing = () -> addresses.awaited(Duration.ofNanos(System.nanoTime() - startNanos));
        for (Optional<String> awaited = missing.get(); awaited.isPresent(); awaited = missing.get()) {
            if (!awaited.equals(reported)) {
                reported = awaited;
                status.accept("waiting for " + awaited.get());
                LOG.atWarn()
                        .addKeyValue("subject", awaited.get())
                        .addKeyValue(
                                "remedy",
                                "check the cable and the DHCP server; if `ip address` shows another address, set or correct --flannel-iface or --node-ip")
                        .log("waiting for the node's address");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new OperatorError("interrupted while waiting for the node's address");
            }
        }
        reported.ifPresent(_ -> status.accept(""));
    }

    /** Call it when the node has started, and so owns the data directory. */
    public void nodeHasStarted() {
        waitStartNanos = OptionalLong.empty();
        addresses.save(false);
        confirmationNanos = OptionalLong.of(System.nanoTime() + GUESS_CONFIRMATION.toNanos());
    }

    private void check() {
        if (isAssuming) {
            return;
        }
        if (confirmationNanos.stream().anyMatch(due -> System.nanoTime() - due > 0)) {
            confirmationNanos = OptionalLong.empty();
            addresses.save(true);
        }
        addresses
                .change()
                .or(() -> programs.findRemoved().map(program -> program + " was removed"))
                .ifPresent(this::restart);
    }

    /** Requests a restart, which also interrupts a start. Does not block, and any thread may call it. */
    public void restart(String reason) {
        LOG.atWarn().addKeyValue("reason", reason).log("restarting the node");
        restart.run();
    }

    @Override
    public void close() {
        events.close();
        binding.close();
    }
}
