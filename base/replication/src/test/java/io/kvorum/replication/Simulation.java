package io.kvorum.replication;

import io.kvorum.replication.CopyPlan.Fact;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the real plan and record against two simulated devices. Reading, deciding, committing and acting are separate events, and faults come
 * between any two. Timeouts expire at random.
 */
final class Simulation {
    private final Random random;
    /** The transition that copies skip, to show that the checks detect it; null for none. */
    private final Transition bypassed;

    private final List<Host> hosts;
    private final BitSet acknowledged = new BitSet();
    private final List<Runnable> delayedRequests = new ArrayList<>();
    private final Set<Transition> accepted = EnumSet.noneOf(Transition.class);
    private final Deque<List<Object>> trace = new ArrayDeque<>();
    private VolumeRecord record;
    private VolumeRecord snapshot;
    private VolumeSpec spec = spec("", "");
    private int writes;
    private boolean hasFaults = true;

    Simulation(long seed, Transition bypassed) {
        this.random = new Random(seed);
        this.bypassed = bypassed;
        this.record = VolumeRecord.of(List.of(Copy.on("a", true, random), Copy.on("b", true, random)));
        this.snapshot = record;
        this.hosts = record.copies().stream().map(Host::new).toList();
        hosts.getFirst().device.other = hosts.getLast().device;
        hosts.getLast().device.other = hosts.getFirst().device;
        hosts.getLast().device.storedDisk = Disk.INCONSISTENT;
    }

    static VolumeSpec spec(String podNode, String lostNode) {
        return new VolumeSpec(
                new VolumeSpec.Storage(17_000, "", 1),
                1,
                new VolumeSpec.Placement(podNode, lostNode, "", null),
                0,
                "",
                false);
    }

    /** Returns the kinds of transitions that occurred. */
    Set<Transition> run() {
        for (int phase = 0; phase < 30; phase++) {
            int eventsPerFault = 4 << random.nextInt(8);
            Host paused = random.nextInt(3) == 0 ? anyHost() : null;
            for (int event = 0; event < 150; event++) {
                if (random.nextInt(eventsPerFault) == 0) {
                    fault(anyHost());
                    trace();
                }
                progress(anyHost(), paused);
            }
        }
        hasFaults = false;
        spec = spec("", "");
        for (int event = 0; event < 2000; event++) {
            progress(anyHost(), null);
        }
        check(
                record.isRedundant() && hosts.stream().anyMatch(host -> host.device.mounted),
                "the volume did not recover");
        check(hosts.stream().allMatch(host -> hasAllWrites(host.device)), "a recovered copy lacks a write");
        delete();
        return accepted;
    }

    /** Deletes the volume while the owner has a write in its cache. In half of the runs, links fail and timeouts expire meanwhile. */
    private void delete() {
        spec = new VolumeSpec(spec.storage(), 1, spec.placement(), 0, "", true);
        boolean isUndisturbed = random.nextBoolean();
        int before = acknowledged.length();
        for (int event = 0; event < 2000; event++) {
            hasFaults = !isUndisturbed;
            SimulatedDevice device = anyHost().device;
            if (hasFaults && event < 100 && random.nextInt(30) == 0 && device.believesConnected()) {
                device.loseLink(Link.CONNECTING);
            }
            progress(anyHost(), null);
        }
        List<Host> complete =
                hosts.stream().filter(host -> host.isKeptAsComplete).toList();
        check(record.copies().stream().allMatch(copy -> copy.state() == Copy.State.DELETED), "a copy was not deleted");
        check(
                !complete.isEmpty() && complete.stream().allMatch(host -> hasAllWrites(host.device)),
                "a kept copy lacks a write");
        check(
                !isUndisturbed || (complete.size() == 2 && acknowledged.length() > before),
                "the cached write is not in both copies");
    }

    private Host anyHost() {
        return hosts.get(random.nextInt(2));
    }

    private void progress(Host host, Host paused) {
        SimulatedDevice device = host.device;
        switch (random.nextInt(12)) {
            case 0 -> device.handshake();
            case 1 -> device.finishResynchronization();
            case 2 -> {
                if (device.believesConnected() && !device.isLinked()) {
                    device.loseLink(Link.CONNECTING);
                }
            }
            case 3 -> write(device);
            default -> {
                if (host != paused) {
                    host.advance();
                }
            }
        }
        trace();
        check(hosts.stream().anyMatch(each -> hasAllWrites(each.device)), "no copy has all acknowledged writes");
    }

    private void write(SimulatedDevice device) {
        if (device.write(++writes)) {
            acknowledged.set(writes);
            check(
                    hasAllWrites(device.disk == Disk.FAILED ? device.other : device),
                    "a stale copy acknowledged a write");
            check(!device.other.write(++writes), "both copies acknowledge writes");
        }
    }

    private void fault(Host host) {
        SimulatedDevice device = host.device;
        switch (random.nextInt(13)) {
            case 0 -> host.powerCycle();
            case 1 -> hosts.forEach(Host::powerCycle);
            case 2 -> host.restart();
            case 3, 4 -> device.loseLink(device.link == Link.STANDALONE ? Link.STANDALONE : Link.CONNECTING);
            case 5 -> device.failDisk();
            case 6 -> {
                device.stop();
                host.restart();
            }
            case 7 ->
                spec = spec(
                        host.copy.node(),
                        random.nextInt(4) == 0 ? anyHost().copy.node() : "");
            case 8 -> snapshot = record;
            case 10 -> device.closeLink();
            case 9 -> {
                record = snapshot.restored();
                delayedRequests.clear();
            }
            default -> {
                if (!delayedRequests.isEmpty()) {
                    delayedRequests.removeLast().run();
                }
            }
        }
    }

    private void trace() {
        List<Object> state = Arrays.asList(
                record.owner().node(),
                record.copies().getLast().state(),
                hosts.getFirst().device.state(),
                hosts.getLast().device.state());
        if (!state.equals(trace.peekLast()) && trace.add(state) && trace.size() > 25) {
            trace.removeFirst();
        }
    }

    private boolean hasAllWrites(SimulatedDevice device) {
        BitSet missing = (BitSet) acknowledged.clone();
        missing.andNot(device.data);
        return missing.isEmpty();
    }

    private void check(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError(
                    trace.stream().map(String::valueOf).collect(Collectors.joining("\n", violation + " after:\n", "")));
        }
    }

    /** A node's worker, which does one thing at a time. */
    private final class Host {
        private final Copy copy;
        private final SimulatedDevice device = new SimulatedDevice();
        private final Set<Fact> lasting = EnumSet.noneOf(Fact.class);
        private VolumeRecord stored = record;
        private CopyStep step;
        private boolean isCommitted;
        private boolean isKept;
        private boolean isKeptAsComplete;
        private int observedResynchronizations;
        private int notedResynchronizations;

        Host(Copy copy) {
            this.copy = copy;
        }

        void advance() {
            if (step == null && random.nextBoolean()) {
                record = record.recall(copy.id(), stored);
                stored = record.isRecovering() ? stored : record;
            } else if (step == null) {
                decide();
            } else if (isCommitted) {
                act();
                step = null;
            } else if (commit(stored.epoch(), step.transition())) {
                stored = record;
                isCommitted = true;
            } else {
                step = null;
            }
        }

        private void decide() {
            Set<Fact> facts = new HashSet<>(lasting);
            observedResynchronizations = device.resynchronizations;
            if (observedResynchronizations != notedResynchronizations) {
                facts.add(Fact.RESYNCHRONIZED);
            }
            if (device.mounted) {
                facts.add(Fact.MOUNTED);
            }
            if (hasFaults && random.nextInt(3) == 0) {
                facts.addAll(List.of(Fact.OWNER_TIMED_OUT, Fact.CONNECT_TIMED_OUT));
            }
            var plan = new CopyPlan(stored, spec, stored.copy(copy.id()).orElseThrow(), facts);
            if (plan.isFinal(device.state()) && !isKept) {
                device.stop();
                isKept = true;
                isKeptAsComplete = plan.self().isCurrent();
            }
            step = isKept ? CopyStep.of(Transition.FORGET) : plan.next(device.state());
            isCommitted = step.transition() == null || (step.transition() == bypassed && !acknowledged.isEmpty());
            if (step.transition() == Transition.TAKE_OVER || step.transition() == Transition.ACQUIRE) {
                device.flush();
            }
        }

        private boolean commit(long epoch, Transition transition) {
            Optional<VolumeRecord> next = record.apply(copy.id(), epoch, transition, spec);
            next.ifPresent(_ -> accepted.add(transition));
            record = next.orElse(record);
            return next.isPresent();
        }

        private void act() {
            switch (step.action()) {
                case NONE -> {}
                case CREATE -> lasting.add(Fact.HAS_STORAGE);
                case ATTACH -> device.attach();
                case NOTE_RESYNCHRONIZATION -> notedResynchronizations = observedResynchronizations;
                case CONNECT -> {
                    device.link = Link.CONNECTING;
                    device.discards = !stored.copy(copy.id()).orElseThrow().isCurrent();
                }
                case DISCONNECT -> device.loseLink(Link.STANDALONE);
                case CLOSE_LINK -> device.closeLink();
                case PROMOTE -> device.promote(false);
                case PROMOTE_ALONE -> device.promote(true);
                case RESUME -> device.continueAlone();
                case FORMAT -> {
                    check(acknowledged.isEmpty(), "a volume with data was formatted");
                    lasting.add(Fact.HAS_FORMATTED);
                }
                case MOUNT -> device.mounted = device.primary;
                case RELEASE -> {
                    if (spec.deleting()) {
                        write(device);
                    }
                    device.release();
                }
                case STOP -> device.stop();
            }
        }

        void restart() {
            if (step != null && !isCommitted) {
                long epoch = stored.epoch();
                Transition transition = step.transition();
                delayedRequests.add(() -> commit(epoch, transition));
            }
            step = null;
            lasting.remove(Fact.HAS_FORMATTED);
        }

        void powerCycle() {
            device.powerOff();
            notedResynchronizations = device.resynchronizations;
            restart();
        }
    }
}
