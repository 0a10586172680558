package io.kvorum.registry;

import io.kvorum.apimachinery.apply.FieldManager;

/** The effect of a write on {@code managedFields}. */
public sealed interface Tracking {
    /** Leaves them unchanged, for the server's own writes. */
    record Kept() implements Tracking {}

    /** Takes them from the new object, where server-side apply computed them. */
    record Given() implements Tracking {}

    /** Assigns the changed fields to this manager. */
    record By(FieldManager manager) implements Tracking {}
}
