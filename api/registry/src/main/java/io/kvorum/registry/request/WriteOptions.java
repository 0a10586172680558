package io.kvorum.registry.request;

import io.kvorum.store.Fence;
import org.jspecify.annotations.Nullable;

/**
 * Options of a write.
 *
 * @param isDryRun whether to do everything except the write
 * @param term the writer's leadership term, after which its writes fail; null for a writer that is not a leader
 * @param tracking determines the owner of the changed fields
 */
public record WriteOptions(boolean isDryRun, @Nullable Long term, WriteAdmission gate, FieldManagement tracking) {
    public static final WriteOptions PLAIN = new WriteOptions(false, null, WriteAdmission.OPEN);

    public WriteOptions(boolean isDryRun, @Nullable Long term, WriteAdmission gate) {
        this(isDryRun, term, gate, new FieldManagement.Kept());
    }

    public WriteOptions tracked(FieldManagement other) {
        return new WriteOptions(isDryRun, term, gate, other);
    }

    public @Nullable Fence fence() {
        return term == null ? null : new Fence(term);
    }
}
