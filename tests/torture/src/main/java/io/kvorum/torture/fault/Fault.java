package io.kvorum.torture.fault;

/** A fault to inject. A {@code place} is a number that is mapped onto the current members. */
sealed interface Fault {
    /** The fault's name in the statistics. */
    default String kind() {
        return getClass().getSimpleName();
    }

    /** Kills one member; the leader if {@code place} is negative. */
    record Kill(int place) implements Fault {}

    record KillAll() implements Fault {}

    /** Kills all members but one. */
    record KillMost(int spared) implements Fault {}

    record Stop(int place) implements Fault {}

    record Pause(int place) implements Fault {}

    /** One member cannot reach the others, but its clients can reach it. */
    record Isolate(int place) implements Fault {}

    /** Two members cannot reach each other. */
    record CutPair(int place) implements Fault {}

    /** The messages that one member sends are dropped. */
    record Mute(int place) implements Fault {}

    /** The messages to one member are dropped. */
    record Deafen(int place) implements Fault {}

    record Unplug(int place) implements Fault {}

    record Slow(int place, int delayMillis, int lossPercent) implements Fault {}

    record SlowAll(int delayMillis, int lossPercent) implements Fault {}

    /** Large values are written while one member's bandwidth is limited. */
    record Throttle(int place, int kbitPerSecond) implements Fault {}

    /** A member falls behind the log, and is disturbed while it receives the state over a slow link. */
    record CatchUp(int place, Disturbance disturbance) implements Fault {
        @Override
        public String kind() {
            return "CatchUp/" + disturbance;
        }
    }

    enum Disturbance {
        NONE,
        /** From the start of the receiver on, so that the leader opens its snapshot during the leadership transfer. */
        LEADER_TO_STARTING_RECEIVER,
        LEADER_TO_RECEIVER,
        LEADER_TO_ANOTHER,
        FULL_DISK
    }

    record FillDisk(int place) implements Fault {}

    /** A crash in the middle of a write to the log. */
    record TearLog(int place, int bytes) implements Fault {}

    /** A damaged log of a stopped member, which is then replaced. */
    record FlipLog(int place, double where) implements Fault {}

    /** A damaged database of a stopped member. The member is replaced if it reports the damage; otherwise it must serve correct data. */
    record FlipState(int place, double where) implements Fault {}

    record AddMember() implements Fault {}

    record RemoveMember(int place) implements Fault {}

    record MoveLeader(int place) implements Fault {}

    record Compact() implements Fault {}

    record Defragment(int place) implements Fault {}
}
