package io.kvorum.backend;

import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A reference-counted environment with its reusable read transactions. The creator holds the first reference, and releasing the last one
 * closes the environment. Thread-safe.
 */
final class SharedEnvironment {
    final Environment environment;
    private final Arena arena = Arena.ofShared();
    private final AtomicInteger references = new AtomicInteger(1);
    private final ArrayDeque<ViewSlot> idleSlots = new ArrayDeque<>();

    SharedEnvironment(Environment environment) {
        this.environment = environment;
    }

    /** Takes a reference. Returns false if the environment is closed. */
    boolean retain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    boolean isInUse() {
        return references.get() > 0;
    }

    /** Opens a view, which holds its own reference. The caller must hold one during the call. */
    ReadView view(Runnable whenClosed) {
        ViewSlot idle = idleSlot();
        ViewSlot slot = idle == null ? new ViewSlot(environment, arena) : idle;
        try {
            slot.renew();
        } catch (RuntimeException e) {
            keep(slot);
            throw e;
        }
        references.incrementAndGet();
        return new ReadView(environment, slot, used -> {
            used.reset();
            keep(used);
            release();
            whenClosed.run();
        });
    }

    private synchronized @Nullable ViewSlot idleSlot() {
        return idleSlots.pollFirst();
    }

    private synchronized void keep(ViewSlot slot) {
        idleSlots.addFirst(slot);
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            idleSlots.forEach(ViewSlot::abort);
            environment.lmdb.envClose(environment.handle);
            arena.close();
        }
    }
}
