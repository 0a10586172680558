package io.kvorum.apiserver.admission;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tracks the mutating webhooks and policies that must be reinvoked. One instance per write attempt. Not thread-safe.
 *
 * <p>The first pass calls all of them. A mutation triggers a second and final pass, which calls only those that request reinvocation and
 * ran before a mutation.
 */
public final class Reinvocation {
    private final Set<String> seen = new HashSet<>();
    private final Set<String> due = new HashSet<>();
    private boolean isWanted;
    private boolean isSecondRound;
    private @Nullable ObjectNode left;

    public boolean isSecondRound() {
        return isSecondRound;
    }

    /** Whether it is asked in this round. */
    public boolean isDue(String id) {
        return !isSecondRound || due.contains(id);
    }

    /** It has seen the object as it is now, and wishes to see later changes. */
    public void saw(String id) {
        seen.add(id);
    }

    /** A webhook or policy has changed the object: whoever saw it before must see it again. */
    public void changed() {
        due.addAll(seen);
        seen.clear();
        isWanted = true;
    }

    /** Keeps what a round of webhooks has made, to know later whether others change it. */
    public void leave(ObjectNode object) {
        if (isWanted && !isSecondRound) {
            left = object.deepCopy();
        }
    }

    /** In the second round, before the first is asked: what plugins have changed since counts as a change too. */
    public void resume(ObjectNode object) {
        if (isSecondRound && !object.equals(left)) {
            changed();
        }
    }

    /** @return false when nothing has changed that anybody must see again */
    boolean beginSecondRound() {
        boolean begins = isWanted && !isSecondRound;
        isSecondRound |= begins;
        return begins;
    }
}
