package io.kvorum.apiserver.admission.request;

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

    /** Returns true if the webhook or policy with this ID runs in the current pass. */
    public boolean isDue(String id) {
        return !isSecondRound || due.contains(id);
    }

    /** Records that the webhook or policy with this ID has seen the current object and requests reinvocation. */
    public void saw(String id) {
        seen.add(id);
    }

    /** Records a mutation: everything that ran before must be reinvoked. */
    public void changed() {
        due.addAll(seen);
        seen.clear();
        isWanted = true;
    }

    /** Remembers the result of a webhook pass, to detect later mutations. */
    public void leave(ObjectNode object) {
        if (isWanted && !isSecondRound) {
            left = object.deepCopy();
        }
    }

    /** Called at the start of the second pass, to detect mutations by built-in plugins. */
    public void resume(ObjectNode object) {
        if (isSecondRound && !object.equals(left)) {
            changed();
        }
    }

    /** @return false if nothing needs reinvocation */
    public boolean beginSecondRound() {
        boolean begins = isWanted && !isSecondRound;
        isSecondRound |= begins;
        return begins;
    }
}
