package io.kvorum.registry.request;

import io.kvorum.apimachinery.apply.FieldManager;

/** The effect of a write on {@code managedFields}. */
public sealed interface FieldManagement {
    /** Leaves them unchanged, for the server's own writes. */
    record Kept() implements FieldManagement {}

    /** Takes them from the new object, where server-side apply computed them. */
    record Given() implements FieldManagement {}

    /** Assigns the changed fields to this manager. */
    record By(FieldManager manager) implements FieldManagement {}
}
