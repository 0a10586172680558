package io.kvorum.controllers.deployment;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeState;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tracks which nodes have been Ready and schedulable for long enough to move a pod there. The time doubles whenever a node fails soon after
 * its return. Create it before the informers start. Thread-safe.
 */
final class StableNodes {
    private static final Backoff SETTLING = new Backoff(Duration.ofSeconds(30), Duration.ofMinutes(8));

    /** A node that fails within this time after its return is flapping. */
    private static final Duration FLAPPING = Duration.ofMinutes(10);

    private record State(boolean isUsable, long sinceNanos, int returns) {
        long stableNanos() {
            return sinceNanos + SETTLING.after(Math.max(1, returns)).toNanos();
        }
    }

    private final LongSupplier nanoTime;
    private final Map<String, State> states = new ConcurrentHashMap<>();

    /** @param returned called when a node becomes usable */
    StableNodes(ControllerContext context, Runnable returned) {
        this.nanoTime = context.nanoTime();
        context.informers().of(Node.class).onChange((before, after) -> {
            if (after != null) {
                update(after, returned);
            } else if (before != null) {
                states.remove(before.getMetadata().getName());
            }
        });
    }

    boolean isStable(String node) {
        State state = states.get(node);
        return state != null && state.isUsable && nanoTime.getAsLong() - state.stableNanos() >= 0;
    }

    /** Returns true if a node has become stable after this time. */
    boolean hasGainedSince(long nanos) {
        return states.entrySet().stream()
                .anyMatch(node -> node.getValue().stableNanos() - nanos > 0 && isStable(node.getKey()));
    }

    boolean hasSeveralUsable() {
        return states.values().stream().filter(State::isUsable).limit(2).count() == 2;
    }

    private void update(Node node, Runnable returned) {
        boolean isUsable = NodeState.isReady(node)
                && (node.getSpec() == null
                        || !OptionalFields.isTrue(node.getSpec().getUnschedulable()));
        String name = node.getMetadata().getName();
        long now = nanoTime.getAsLong();
        State known = states.get(name);
        if (known == null) {
            states.put(name, new State(isUsable, now, 0));
        } else if (known.isUsable == isUsable) {
            return;
        } else if (isUsable) {
            states.put(name, new State(true, now, known.returns + 1));
        } else {
            states.put(name, new State(false, now, now - known.sinceNanos < FLAPPING.toNanos() ? known.returns : 0));
        }
        if (isUsable) {
            returned.run();
        }
    }
}
