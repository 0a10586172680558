package io.kvorum.backend;

import io.kvorum.model.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A consistent snapshot of the database. Not thread-safe. Close it promptly: LMDB cannot reuse its pages while it is open. */
public final class ReadView implements AutoCloseable {
    private final Environment environment;
    private final Consumer<ViewSlot> giveBack;
    private @Nullable ViewSlot slot;

    ReadView(Environment environment, ViewSlot slot, Consumer<ViewSlot> giveBack) {
        this.environment = environment;
        this.slot = slot;
        this.giveBack = giveBack;
    }

    public @Nullable Bytes get(String table, Bytes key) {
        return open().get(environment.table(table), key);
    }

    /** Visits the entries in order, starting at the key (inclusive), until the visitor returns false. */
    public void scan(String table, Bytes from, Visitor visitor) {
        open().scan(environment.table(table), from, visitor);
    }

    /** Returns the position of the last Raft entry that this view contains. */
    public AppliedPosition applied() {
        return Backend.appliedIn(this);
    }

    private ViewSlot open() {
        if (slot == null) {
            throw new IllegalStateException("the view is closed");
        }
        return slot;
    }

    @Override
    public void close() {
        if (slot != null) {
            giveBack.accept(slot);
            slot = null;
        }
    }

    /** Receives the entries of a scan. */
    @FunctionalInterface
    public interface Visitor {
        /** @return true to continue the scan */
        boolean visit(Bytes key, Bytes value);
    }
}
