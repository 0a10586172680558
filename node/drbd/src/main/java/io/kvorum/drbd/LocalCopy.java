package io.kvorum.drbd;

import io.kvorum.model.task.Backoff;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyPlan;
import io.kvorum.replication.CopyPlan.Fact;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.CopyReport.Activity;
import io.kvorum.replication.CopyStep;
import io.kvorum.replication.CopyStep.Action;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.DeviceState.Link;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.Transition;
import io.kvorum.replication.VolumePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes one copy, and executes the steps of its {@link CopyPlan}. Used by the copy's worker only. */
final class LocalCopy {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCopy.class);
    /** The owner notices a lost link up to a ping interval later than its peer, and should win if it is alive. */
    private static final Duration OWNER_TIMEOUT = Duration.ofMillis(1500);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);
    /** Longer than a leader election. After it, the pods may have been replaced, and must not serve cached data. */
    private static final Duration ISOLATION_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration FIRST_SYNCHRONIZATION = Duration.ofSeconds(30);
    private static final Duration STABLE = Duration.ofSeconds(10);
    private static final Backoff REPETITION = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private final DrbdHost host;
    private final RecordClient records;
    private final DrbdDevice device;
    private final VolumeFileSystem fileSystem;
    private final CopyStorage storage;
    private final Operations operations;
    private final CopyMaintenance maintenance;
    private final HangRecovery recovery;
    private final Stopwatch disconnected = new Stopwatch();
    private final Stopwatch connecting = new Stopwatch();
    private final Stopwatch frozen = new Stopwatch();
    private final Stopwatch mounted = new Stopwatch();
    private final Stopwatch stable = new Stopwatch();
    /** Attaching and connecting succeed even if the disk or the handshake fails right afterwards, so their repetition is limited too. */
    private final Map<Action, Repetition> repetitions = new EnumMap<>(Action.class);

    private volatile boolean hasFormatted;
    private boolean isIsolated;

    private record Repetition(int count, long nextNanos) {}

    /** @param isSettled true if nothing happens before the record or the device changes */
    record Outcome(CopyReport report, boolean isSettled, boolean awaitsOtherCopy) {}

    private record Observation(CopyPlan plan, @Nullable DeviceState state, long resynchronizations) {}

    LocalCopy(DrbdHost host, RecordClient records, VolumeFileSystem fileSystem, CopyStorage storage, Runnable wake) {
        this.storage = storage;
        this.host = host;
        this.records = records;
        this.device = fileSystem.device();
        this.fileSystem = fileSystem;
        this.operations = new Operations(fileSystem.volume(), wake);
        this.maintenance = new CopyMaintenance(host, fileSystem, storage, operations);
        this.recovery = new HangRecovery(host, fileSystem.volume(), device);
    }

    int minor() {
        return device.minor();
    }

    CopyStorage storage() {
        return storage;
    }

    /** Returns the block devices below an attached copy, without I/O. Any thread may call it. */
    List<Path> disks() throws IOException {
        return device.status().isPresent() ? device.disks() : List.of();
    }

    /** See {@link CopyPlan#isFinal}. */
    boolean isFinal(ReplicatedVolume volume, Copy self) throws IOException {
        return volume.spec().deleting()
                && new CopyPlan(volume.record(), volume.spec(), self, Set.of())
                        .isFinal(device.status().map(DeviceStatus::state).orElse(null));
    }

    /** Runs the checks that need no arbiter. */
    void checkDevice() throws IOException {
        Optional<DeviceStatus> status = device.status();
        recovery.observe(status.orElse(null));
        checkIsolation(status.map(DeviceStatus::state));
        // The owner's time also runs while the next request waits for a leader election.
        var _ = disconnected.hasHeld(
                status.filter(now -> !now.state().isConnected()).isPresent(), OWNER_TIMEOUT);
    }

    /** Stops the pods of a volume that has been frozen for too long, and lets them start when the link returns. */
    private void checkIsolation(Optional<DeviceState> state) throws IOException {
        if (frozen.hasHeld(state.filter(DeviceState::frozen).isPresent(), ISOLATION_TIMEOUT)) {
            frozen.reset();
            fileSystem.withdraw("this node reaches neither the other copy nor the cluster's quorum");
            if (fileSystem.users().kill() > 0 && !isIsolated) {
                LOG.atWarn()
                        .addKeyValue("volume", fileSystem.volume())
                        .log("killed the containers of a replicated volume, because this node is isolated");
            }
            isIsolated = true;
        } else if (isIsolated && state.filter(DeviceState::isSynchronized).isPresent() && fileSystem.isMounted()) {
            fileSystem.publish();
            isIsolated = false;
        }
    }

    /** The owner needs the arbiter to exclude this copy, so its time starts again. */
    void arbiterFailed() {
        disconnected.reset();
    }

    Outcome reconcile(ReplicatedVolume volume, Copy self) throws IOException {
        boolean isBusy = operations.isBusy();
        DeviceStatus status = device.status().orElse(null);
        Observation seen = observe(volume, self, status == null ? null : status.state(), isBusy);
        CopyPlan plan = seen.plan();
        CopyStep step = plan.next(seen.state());
        boolean isPublished = updateLink(seen);
        if (status != null
                && recovery.isRebootDue()
                && HungRequest.survivesReboot(volume.record(), self, status.state())) {
            if (records.requestReboot()) {
                recovery.reboot();
            } else {
                recovery.postpone();
            }
        } else if (!step.equals(CopyStep.WAIT)) {
            take(step, seen, volume);
        } else if (status != null
                && !volume.record().isRecovering()
                && !volume.spec().deleting()) {
            followAddresses(plan, status.state());
            maintenance.run(volume, status, isPublished);
        }
        boolean awaitsOwner = !plan.isOwner()
                && self.isCurrent()
                && status != null
                && !status.state().isConnected();
        boolean awaitsPeer = plan.facts().contains(Fact.PEER_UNCONFIRMED)
                && status != null
                && status.state().isSynchronized();
        boolean isDamaged = plan.facts().contains(Fact.MOUNTED) && fileSystem.hasErrors();
        HungRequest hung = recovery.request();
        boolean isSettled = step.equals(CopyStep.WAIT)
                && !volume.spec().deleting()
                && hung.state() == HungRequest.State.NONE
                && !awaitsOwner
                && !awaitsPeer
                && !operations.hasFailures()
                && (isPublished || !plan.facts().contains(Fact.MOUNTED));
        var report = new CopyReport(
                hung.isHung() ? Activity.HUNG : isDamaged ? Activity.STOPPED : activity(seen),
                status == null ? 0 : status.percent(),
                hung.isHung()
                        ? recovery.problem(plan.isOwner())
                        : isDamaged ? "the file system is read-only after an error; see dmesg" : operations.problem(),
                maintenance.results(volume.report(self.id()).results()));
        return new Outcome(report, isSettled, awaitsOwner || awaitsPeer);
    }

    private Observation observe(ReplicatedVolume volume, Copy self, @Nullable DeviceState state, boolean isBusy)
            throws IOException {
        boolean isPrimary = state != null && state.primary();
        long resynchronizations = state == null ? 0 : device.resynchronizations();
        boolean isMoving = new CopyPlan(volume.record(), volume.spec(), self, Set.of()).isMoving();
        if (!isPrimary) {
            hasFormatted = false;
        }
        storage.marks().observe(volume);
        if (state != null) {
            maintenance.observe(state);
            storage.marks().observe(state);
        }
        if (stable.hasHeld(state != null && state.isSynchronized(), STABLE)) {
            repetitions.clear();
        }
        if (state != null && state.isSynchronized()) {
            repetitions.remove(Action.CONNECT);
        }
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        for (Fact fact : Fact.values()) {
            boolean holds = switch (fact) {
                case HAS_STORAGE -> device.hasStorage();
                case RESYNCHRONIZED -> !device.isNoted(resynchronizations);
                case PEER_UNCONFIRMED ->
                    volume.record()
                            .peer()
                            .filter(peer -> peer.state() == Copy.State.JOINING)
                            .filter(peer -> volume.report(peer.id()).isCatchingUp())
                            .isPresent();
                case MOUNTED -> isPrimary && fileSystem.isMounted();
                case IN_USE ->
                    isPrimary && isMoving && !fileSystem.users().processes().isEmpty();
                case BUSY -> isBusy;
                case HAS_FORMATTED -> hasFormatted;
                case OWNER_TIMED_OUT ->
                    disconnected.hasHeld(
                            state != null
                                    && !state.isConnected()
                                    && !volume.record().isRecovering(),
                            OWNER_TIMEOUT);
                case CONNECT_TIMED_OUT ->
                    connecting.hasHeld(state != null && state.link() == Link.CONNECTING, CONNECT_TIMEOUT);
            };
            if (holds) {
                facts.add(fact);
            }
        }
        return new Observation(new CopyPlan(volume.record(), volume.spec(), self, facts), state, resynchronizations);
    }

    /** Returns true if pods may use the volume. */
    private boolean updateLink(Observation seen) throws IOException {
        CopyPlan plan = seen.plan();
        boolean isMounted = plan.facts().contains(Fact.MOUNTED);
        boolean hasWaited = mounted.hasHeld(isMounted, FIRST_SYNCHRONIZATION);
        if (seen.state() != null && seen.state().frozen()) {
            return false;
        }
        isIsolated = false;
        if (!plan.isOwner()) {
            fileSystem.withdraw("node %s has not released it"
                    .formatted(plan.record().owner().node()));
        } else if (!isMounted || plan.isMoving() || plan.spec().deleting()) {
            fileSystem.withdraw("it is not mounted on this node; see k3s volume list");
        } else if (!hasWaited && plan.record().peer().filter(Copy::initial).isPresent()) {
            fileSystem.withdraw("its second copy is being created");
        } else {
            fileSystem.publish();
            return true;
        }
        return false;
    }

    private void take(CopyStep step, Observation seen, ReplicatedVolume volume) throws IOException {
        Action action = step.action();
        Transition transition = step.transition();
        String name = action.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        Repetition repetition = repetitions.getOrDefault(action, new Repetition(0, System.nanoTime()));
        boolean becomesOwner = transition == Transition.ACQUIRE || transition == Transition.TAKE_OVER;
        if (!operations.isDue(name)
                || System.nanoTime() - repetition.nextNanos() < 0
                || (becomesOwner && !operations.run("flush", device::flush))
                || (transition == Transition.JOIN && !keepDifferences(volume))
                || (transition != null && !records.request(transition))) {
            return;
        }
        LOG.atDebug()
                .addKeyValue("volume", volume.name())
                .addKeyValue("request", step)
                .addKeyValue("status", seen.state())
                .log("changing a copy of a replicated volume");
        if (action == Action.ATTACH || action == Action.CONNECT) {
            repetitions.put(
                    action,
                    new Repetition(
                            repetition.count() + 1,
                            System.nanoTime()
                                    + REPETITION.after(repetition.count() + 1).toNanos()));
        }
        if (action == Action.FORMAT || action == Action.MOUNT || action == Action.RELEASE) {
            operations.start(name, () -> execute(action, seen, volume));
        } else {
            operations.run(name, () -> execute(action, seen, volume));
        }
    }

    /** The owner connects, and overwrites the marked blocks, only after this copy has joined. Returns true if it may join. */
    private boolean keepDifferences(ReplicatedVolume volume) throws IOException {
        Optional<DeviceStatus> status =
                device.status().filter(found -> storage.marks().areDifferences(volume, found));
        return status.isEmpty()
                || (operations.run(
                                "keep differing blocks",
                                () -> storage.keepDifferences(
                                        volume, status.get().outOfSyncBytes(), this::stop))
                        && device.isReserved());
    }

    private void execute(Action action, Observation seen, ReplicatedVolume volume) throws IOException {
        CopyPlan plan = seen.plan();
        switch (action) {
            case NONE -> {}
            case CREATE -> {
                storage.makeRoom(volume);
                device.create(
                        plan.spec().sizeBytes(), plan.isOwner(), plan.self().initial());
            }
            case ATTACH -> device.attach(plan.isOwner() && plan.record().isOwnerAlone());
            case NOTE_RESYNCHRONIZATION -> device.note(seen.resynchronizations());
            case CONNECT -> connect(plan);
            case DISCONNECT -> device.disconnect();
            case CLOSE_LINK -> device.closeLink();
            case PROMOTE -> device.promote(false);
            case PROMOTE_ALONE -> {
                device.disconnect();
                device.promote(Objects.requireNonNull(seen.state()).disk() == DeviceState.Disk.OUTDATED);
            }
            case RESUME -> {
                device.disconnect();
                // Without a disk, frozen writes would be acknowledged and lost.
                if (device.status()
                        .filter(now -> now.state().frozen() && now.state().disk() == DeviceState.Disk.UP_TO_DATE)
                        .isPresent()) {
                    device.resume();
                }
            }
            case FORMAT -> {
                fileSystem.format(!volume.awaitsData());
                hasFormatted = true;
            }
            case MOUNT -> {
                device.flushResynchronization();
                fileSystem.mount();
                fileSystem.registerKeptData(host.replaced());
            }
            case RELEASE -> {
                if (volume.spec().deleting()) {
                    fileSystem.release();
                } else {
                    fileSystem.unmount();
                }
                device.demote();
            }
            case STOP -> {
                LOG.atWarn()
                        .addKeyValue("volume", volume.name())
                        .addKeyValue("status", seen.state())
                        .log("stopping a copy of a replicated volume that has lost its disk or its ownership");
                stop();
            }
        }
    }

    private void connect(CopyPlan plan) throws IOException {
        ReplicationLink link =
                link(plan).orElseThrow(() -> new IOException("the address of this node or its peer is unknown"));
        if (plan.self().isCurrent() || plan.self().initial()) {
            device.connect(link, !plan.self().isCurrent());
        } else {
            Erasure.erase(
                    "the outdated blocks of " + device.path(),
                    new Grounds.OtherCopy("node " + plan.record().owner().node()),
                    () -> device.connect(link, true));
        }
    }

    private Optional<ReplicationLink> link(CopyPlan plan) {
        return plan.record().copies().stream()
                .filter(copy -> !copy.equals(plan.self()))
                .findFirst()
                .flatMap(other -> host.linkTo(other.node(), device.minor(), records.secret()));
    }

    /** The plan connects again, with the new addresses or secret. */
    private void followAddresses(CopyPlan plan, DeviceState state) throws IOException {
        Optional<ReplicationLink> link = link(plan);
        if (state.link() != Link.STANDALONE
                && link.isPresent()
                && !device.uses(link.get())
                && records.request(Transition.CONFIRM)) {
            operations.run("disconnect", device::closeLink);
        }
    }

    private static Activity activity(Observation seen) {
        DeviceState state = seen.state();
        if (state == null) {
            return seen.plan().facts().contains(Fact.HAS_STORAGE)
                            || seen.plan().self().state() == Copy.State.NEW
                    ? Activity.STOPPED
                    : Activity.MISSING;
        }
        if (seen.plan().facts().contains(Fact.MOUNTED)) {
            return state.link() == Link.VERIFYING ? Activity.VERIFYING : Activity.MOUNTED;
        }
        return switch (state.disk()) {
            case INCONSISTENT -> state.link() == Link.RESYNCHRONIZING ? Activity.RESYNCHRONIZING : Activity.INCOMPLETE;
            case FAILED, UNKNOWN -> Activity.STOPPED;
            case OUTDATED, CONSISTENT, UP_TO_DATE ->
                isConnecting(seen.plan(), state) ? Activity.CONNECTING : Activity.STANDBY;
        };
    }

    private static boolean isConnecting(CopyPlan plan, DeviceState state) {
        return !plan.isOwner()
                && !plan.self().isCurrent()
                && (!state.isSynchronized() || plan.facts().contains(Fact.RESYNCHRONIZED));
    }

    /** Removes the device unless a container still writes to it, and returns true if it is gone. */
    boolean stopIfUnused() throws IOException {
        if (!device.isReserved()) {
            return true;
        }
        if (device.status().filter(status -> status.state().frozen()).isEmpty()) {
            if (!fileSystem.users().processes().isEmpty()) {
                return false;
            }
            Files.deleteIfExists(VolumePaths.link(fileSystem.volume()));
            fileSystem.unmount();
            device.remove();
        }
        stop();
        return true;
    }

    void stop() throws IOException {
        if (!device.isReserved()) {
            return;
        }
        Files.deleteIfExists(VolumePaths.link(fileSystem.volume()));
        if (device.status().filter(status -> status.state().primary()).isPresent()) {
            fileSystem.users().kill();
            device.failAllWrites();
            fileSystem.unmount();
        }
        device.remove();
    }
}
