package io.kvorum.network.virtualip;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.NetworkUpdateFailed;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs an {@link AddressElection} for each virtual IP, and applies the results to this node's interface. Thread-safe. */
public final class VirtualAddresses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VirtualAddresses.class);
    /** Limits the CPU time during a flood of frames. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(5);
    /** Long enough for another server to take the addresses that this one failed to assign. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private static final Duration HANDOVER_TIMEOUT = Duration.ofMillis(500);
    private static final long INTERFACE_CHECK_MILLIS = 10_000;
    private static final int LIFETIME_SECONDS = 2;
    /** Enough for a standby to start on a slow host. */
    private static final int LIFETIME_WITH_STANDBY_SECONDS = 8;

    /**
     * This server's cluster.
     *
     * @param id distinguishes the clusters on one network segment
     * @param writes returns the number of writes in its history, by which the older of two clusters keeps an address
     */
    public record Cluster(int id, LongSupplier writes) {}

    /**
     * This server's host. None of the functions may block.
     *
     * @param address the node's address, which selects the interface
     * @param hasStandby true if a standby keeps the addresses while the server's process does not run
     * @param mayInherit returns true once this process can serve on the addresses that an earlier one has left on the interface
     */
    public record Host(String address, boolean hasStandby, BooleanSupplier mayInherit, Supplier<Readiness> readiness) {}

    private final InetAddress nodeAddress;
    private final Host host;
    private final Cluster cluster;
    private final Supplier<List<InetAddress>> wanted;

    private final BackgroundTask task;
    private final CountDownLatch handedOver = new CountDownLatch(1);

    /** This and the following fields are guarded by this object. */
    private final Map<InetAddress, AddressElection> elections = new LinkedHashMap<>();

    private final HeldAddresses held;
    private final AddressConflicts conflicts;
    private @Nullable Segment segment;
    private long interfaceCheckedAtMillis;
    private boolean isStopping;

    /**
     * @param wanted returns the addresses that this server can hold; must not block
     * @param warning receives the descriptions of address conflicts; must not block
     */
    public VirtualAddresses(Host host, Cluster cluster, Supplier<List<InetAddress>> wanted, Consumer<String> warning) {
        this.nodeAddress = InetAddress.ofLiteral(host.address());
        this.host = host;
        this.held = new HeldAddresses(host.hasStandby() ? LIFETIME_WITH_STANDBY_SECONDS : LIFETIME_SECONDS);
        this.cluster = cluster;
        this.wanted = wanted;

        this.conflicts = new AddressConflicts(warning);
        this.task = BackgroundTask.named("virtual-addresses")
                .every(MIN_PAUSE)
                .backoff(RETRY, RETRY)
                .expecting(NetworkUpdateFailed.class)
                .onPlatformThread()
                .build(() -> step().run());
        task.start();
    }

    public synchronized boolean holds(InetAddress address) {
        return held.contains(address);
    }

    public List<NodeProblem> problems() {
        return conflicts.problems(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** Returns the wait for the next step, which runs without the lock. */
    private synchronized Runnable step() {
        if (task.isClosed()) {
            return () -> {};
        }
        long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        try {
            Segment on = connect(now);
            long pauseMillis = on.device().isEthernet() ? elect(on, now) : followLeader(on, now);
            if (isStopping && held.isEmpty()) {
                handedOver.countDown();
            }
            return on.claimWait(pauseMillis);
        } catch (EnvironmentFailed failure) {
            disconnect();
            throw new NetworkUpdateFailed(
                    "failed to manage this node's virtual IP addresses: " + failure.getMessage(), failure);
        }
    }

    private Segment connect(long now) {
        if (segment == null || now - interfaceCheckedAtMillis >= INTERFACE_CHECK_MILLIS) {
            Interface device = Interface.with(nodeAddress);
            interfaceCheckedAtMillis = now;
            if (segment == null || !segment.update(device)) {
                disconnect();
                segment = new Segment(device, cluster.id());
            }
        }
        return segment;
    }

    /** A link without Ethernet frames, such as a tunnel, cannot carry an election. */
    private long followLeader(Segment on, long now) {
        var _ = on.receiveClaims(); // clears a socket error, which would end every wait at once
        held.set(host.readiness().get().isLeader() && !isStopping ? wanted.get() : List.of(), on.device(), now);
        return AddressElection.CLAIM_INTERVAL;
    }

    private long elect(Segment on, long now) {
        List<InetAddress> addresses = wanted.get();
        elections.keySet().retainAll(Set.copyOf(addresses));
        addresses.forEach(address -> elections.computeIfAbsent(address, _ -> enter(address, on.device(), now)));
        receive(on, now);
        Readiness current = host.readiness().get();
        Map<InetAddress, AddressElection.Actions> actions = new LinkedHashMap<>();
        List<InetAddress> won = new ArrayList<>();
        elections.forEach((address, election) -> {
            actions.put(address, election.step(current, isStopping, now));
            if (election.isHolder()) {
                won.add(address);
            }
            election.rival().ifPresent(mac -> conflicts.reportRival(address, mac, now));
            election.foreignHost().ifPresent(mac -> conflicts.report(address, mac, election.isHolder(), now));
        });
        held.set(won, on.device(), now);
        send(on, actions);
        return actions.values().stream()
                .mapToLong(AddressElection.Actions::pauseMillis)
                .min()
                .orElse(AddressElection.CLAIM_INTERVAL);
    }

    /** Returns null while the standby keeps the address, because the claims of two processes on one host would contradict each other. */
    private @Nullable AddressElection enter(InetAddress address, Interface device, long now) {
        if (!HeldAddresses.isAssigned(address, device)) {
            return new AddressElection(device.mac(), now);
        }
        return host.mayInherit().getAsBoolean() ? AddressElection.asHolder(device.mac(), now) : null;
    }

    private void receive(Segment on, long now) {
        for (ClaimFrame frame : on.receiveClaims()) {
            for (ClaimFrame.Entry entry : frame.entries()) {
                election(entry.address()).ifPresent(each -> {
                    if (frame.clusterId() == cluster.id()) {
                        each.onClaim(frame.interfaces(), entry.claim(), now);
                    } else {
                        each.onRivalClaim(
                                frame.interfaces(),
                                entry.claim(),
                                Seniority.of(frame.writes(), cluster.writes().getAsLong()),
                                now);
                    }
                });
            }
        }
        for (NeighbourFrames.Answer answer : on.receiveAnswers()) {
            election(answer.address()).ifPresent(each -> each.onAnswer(answer.from(), now));
        }
    }

    private Optional<AddressElection> election(InetAddress address) {
        return Optional.ofNullable(elections.get(address));
    }

    /** Sends the claims first, so that the other servers recognise the sender of the announcements. */
    private void send(Segment on, Map<InetAddress, AddressElection.Actions> actions) {
        List<ClaimFrame.Entry> claims = new ArrayList<>();
        actions.forEach((address, action) -> {
            if (action.claim() != null) {
                claims.add(new ClaimFrame.Entry(address, action.claim()));
            }
        });
        on.claim(claims, cluster.writes().getAsLong());
        actions.forEach((address, action) -> {
            if (action.probes()) {
                on.probe(address);
            }
            if (action.announces()) {
                on.announce(address);
            }
        });
    }

    private void disconnect() {
        elections.clear();
        if (segment != null) {
            held.set(List.of(), segment.device(), 0);
            segment.close();
            segment = null;
        }
    }

    /** Stops without releasing the addresses, which another process of this host inherits. */
    public synchronized void leave() {
        if (!isStopping) {
            isStopping = true;
            task.cancel();
            if (segment != null) {
                segment.close();
            }
            held.close();
        }
    }

    /** Releases the addresses when other servers have taken them, or after half a second. */
    @Override
    public void close() {
        synchronized (this) {
            if (isStopping) {
                return;
            }
            isStopping = true;
        }
        try {
            var _ = step(); // the task may be waiting for a claim
            var _ = handedOver.await(HANDOVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (NetworkUpdateFailed e) {
            LOG.atWarn().addKeyValue("reason", e.getMessage()).log("failed to hand over the virtual IP addresses");
        }
        task.cancel();
        synchronized (this) {
            disconnect();
            held.close();
        }
    }
}
