package io.kvorum.registry.request;

import io.kvorum.apimachinery.apply.FieldManager;

/** The effect of a write on {@code managedFields}. */
public sealed interface FieldManagement {
    /** Leaves {@code managedFields} unchanged, for the server's own writes. */
    record Kept() implements FieldManagement {}

    /** Takes {@code managedFields} from the new object, for which server-side apply has computed them. */
    record Given() implements FieldManagement {}

    /** Assigns the changed fields to this manager. */
    record By(FieldManager manager) implements FieldManagement {}
}
