package io.kvorum.torture.cluster;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A host and its member, if any. Modified under the lock of {@link MemberSlots}; readable by any thread. */
public final class MemberSlot {
    private final int host;
    private volatile @Nullable Sitter sitter;
    private volatile @Nullable MemberProcess process;
    private final AtomicInteger starts = new AtomicInteger();
    private volatile boolean isBroken;
    private volatile boolean wasHarmed;

    MemberSlot(int host) {
        this.host = host;
    }

    /**
     * A member across all its restarts.
     *
     * @param id 0 for an initial member, which derives its own ID
     * @param cluster the member list for its first start
     */
    public record Sitter(String name, long id, Path data, String cluster) {}

    public int host() {
        return host;
    }

    public @Nullable Sitter sitter() {
        return sitter;
    }

    boolean isTaken() {
        return sitter != null;
    }

    /** Marks the data as damaged. The member must never run again, and must be removed. */
    void breakData() {
        isBroken = true;
    }

    public boolean isBroken() {
        return isBroken;
    }

    /** Records that a bit in its files was flipped, which it may or may not detect. */
    public void harm() {
        wasHarmed = true;
    }

    boolean wasHarmed() {
        return wasHarmed;
    }

    void take(Sitter newcomer) {
        sitter = newcomer;
    }

    void leave() {
        sitter = null;
        process = null;
        isBroken = false;
        wasHarmed = false;
    }

    public @Nullable MemberProcess process() {
        return process;
    }

    void started(MemberProcess fresh) {
        starts.incrementAndGet();
        process = fresh;
    }

    /** Identifies the incarnation of the process. */
    public int starts() {
        return starts.get();
    }

    public boolean isRunning() {
        MemberProcess current = process;
        return current != null && current.isRunning();
    }
}
