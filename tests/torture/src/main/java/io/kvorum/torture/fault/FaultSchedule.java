package io.kvorum.torture.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The fault schedule of a round, a pure function of the seed. */
public record FaultSchedule(List<Step> steps) {
    private static final int LEADER = -1;

    public FaultSchedule {
        steps = List.copyOf(steps);
    }

    /**
     * @param afterMillis the delay after the previous step
     * @param onRecovered true to wait, with a timeout, until writes succeed again
     * @param holdMillis the duration of the fault
     */
    record Step(long afterMillis, boolean onRecovered, long holdMillis, Fault fault) {}

    /** Process, network and disk faults, one at a time. */
    public static FaultSchedule faults(Random random, Duration length, boolean hasNetwork) {
        List<Step> steps = new ArrayList<>();
        long sum = 0;
        while (sum < length.toMillis()) {
            var step = new Step(
                    300 + random.nextLong(1500),
                    random.nextInt(4) != 0,
                    hold(random),
                    hasNetwork ? fault(random) : processFault(random));
            steps.add(step);
            sum += step.afterMillis() + step.holdMillis();
        }
        return new FaultSchedule(steps);
    }

    /** Faults with large values and limited bandwidth. They are slow, so they have separate rounds. */
    public static FaultSchedule transfers(Random random, Duration length) {
        List<Step> steps = new ArrayList<>();
        Fault.Disturbance[] disturbances = Fault.Disturbance.values();
        int next = random.nextInt(disturbances.length);
        for (long sum = 0; sum < length.toMillis(); sum += steps.getLast().holdMillis()) {
            Fault fault = random.nextInt(3) == 0
                    ? new Fault.Throttle(place(random), 1000 + random.nextInt(9000))
                    : new Fault.CatchUp(place(random), disturbances[next++ % disturbances.length]);
            steps.add(new Step(300, true, 2000 + random.nextLong(6000), fault));
        }
        return new FaultSchedule(steps);
    }

    /** Mostly short, but occasionally long enough to exceed every timeout. */
    private static long hold(Random random) {
        return switch (random.nextInt(40)) {
            case 0 -> 30_000;
            case 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 -> 300 + random.nextLong(7000);
            default -> 300 + random.nextLong(2500);
        };
    }

    private static int place(Random random) {
        return random.nextInt(3) == 0 ? LEADER : random.nextInt(100);
    }

    private static Fault fault(Random random) {
        return switch (random.nextInt(16)) {
            case 0, 1 -> new Fault.Isolate(place(random));
            case 2 -> new Fault.CutPair(place(random));
            case 3 -> new Fault.Mute(place(random));
            case 4 -> new Fault.Deafen(place(random));
            case 5 -> new Fault.Unplug(place(random));
            case 6 -> new Fault.Slow(place(random), 5 + random.nextInt(100), random.nextInt(15));
            case 7 -> new Fault.SlowAll(1 + random.nextInt(20), random.nextInt(5));
            case 8, 9 -> new Fault.FillDisk(place(random));
            default -> processFault(random);
        };
    }

    private static Fault processFault(Random random) {
        return switch (random.nextInt(13)) {
            case 0, 1, 2 -> new Fault.Kill(place(random));
            case 3 -> new Fault.KillAll();
            case 4 -> new Fault.KillMost(random.nextInt(100));
            case 5 -> new Fault.Stop(place(random));
            case 6, 7, 8 -> new Fault.Pause(place(random));
            case 9, 10 -> new Fault.TearLog(place(random), 1 + random.nextInt(400));
            case 11 -> new Fault.FlipState(random.nextInt(100), random.nextDouble());
            default -> new Fault.FlipLog(random.nextInt(100), random.nextDouble());
        };
    }

    /** The concurrent actions of an administrator. */
    public static FaultSchedule upkeep(Random random, Duration length) {
        List<Step> steps = new ArrayList<>();
        long sum = 0;
        while (sum < length.toMillis()) {
            var step = new Step(500 + random.nextLong(4000), true, 0, upkeep(random));
            steps.add(step);
            sum += step.afterMillis();
        }
        return new FaultSchedule(steps);
    }

    private static Fault upkeep(Random random) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Fault.AddMember();
            case 2, 3 -> new Fault.RemoveMember(place(random));
            case 4 -> new Fault.MoveLeader(random.nextInt(100));
            case 5, 6 -> new Fault.Compact();
            default -> new Fault.Defragment(random.nextInt(100));
        };
    }
}
