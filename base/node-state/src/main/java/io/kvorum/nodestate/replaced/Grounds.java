package io.kvorum.nodestate.replaced;

import java.time.Duration;

/** The reasons for which Kvorum may erase a user's data. There is no other: data without grounds is set aside, or stays. */
public sealed interface Grounds {
    /**
     * A person asked for this erasure. Deleting an object or changing a setting is no such request.
     *
     * @param command the command, flag, annotation or field whose documented purpose is to erase
     */
    record Command(String command) implements Grounds {}

    /** The data was set aside or hidden, and could be brought back for this long. */
    record GracePeriod(Duration elapsed) implements Grounds {}

    /**
     * A backup or snapshot has aged out of a retention rule, and newer ones exist. A rule that has just changed gives no grounds.
     *
     * @param rule the rule that applied
     */
    record Retention(String rule) implements Grounds {}

    /**
     * The data is not the last copy.
     *
     * @param location where the caller has verified a complete copy
     */
    record OtherCopy(String location) implements Grounds {}

    /** The data is set aside or superseded, the disk would otherwise come under pressure, and the erasure makes room. */
    record DiskPressure() implements Grounds {}

    /** Returns the grounds as a phrase for the log. */
    default String describe() {
        return switch (this) {
            case Command(String command) -> "requested with " + command;
            case GracePeriod(Duration elapsed) -> "kept for " + elapsed.toHours() + " hours";
            case Retention(String rule) -> "expired under the retention rule " + rule;
            case OtherCopy(String location) -> "another copy is in " + location;
            case DiskPressure() -> "the disk needs the space";
        };
    }
}
