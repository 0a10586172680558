package io.kvorum.registry;

import io.kvorum.kinds.Strategy;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.Metadata;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import tools.jackson.databind.node.ObjectNode;

/** Decides how a delete affects an object in its current state. Has no side effects. */
sealed interface DeletionPlan {
    /** Remove the object now. */
    record Remove() implements DeletionPlan {}

    /** Set the deletion timestamp and keep the object until it is finalized. */
    record Mark(ObjectNode marked) implements DeletionPlan {}

    /** Ends the grace period and then removes the object, so that its last watch event has a grace period of 0. */
    record MarkAndRemove(ObjectNode marked) implements DeletionPlan {}

    /** The object is already terminating. */
    record Wait() implements DeletionPlan {}

    String ORPHAN = "orphan";
    String FOREGROUND = "foregroundDeletion";

    /** @param isGraceful true for pods, which get a deletion timestamp even without a grace period */
    static DeletionPlan of(
            ObjectNode current, Strategy strategy, boolean isGraceful, DeleteOptions options, Instant now) {
        ObjectNode next = current.deepCopy();
        Metadata metadata = Metadata.of(next);
        List<String> held = finalizers(metadata.finalizers(), strategy, options.propagation());
        if (!metadata.isBeingDeleted()) {
            strategy.finalizersOfDeletion().stream()
                    .filter(each -> !held.contains(each))
                    .forEach(held::add);
        }
        metadata.finalizers(held);
        long grace = Math.max(0, strategy.graceSeconds(current, options.graceSeconds()));
        boolean isHeld = !metadata.finalizers().isEmpty() || strategy.isHeld(next);
        boolean endsNow = grace == 0 && !isHeld;
        boolean needsMark =
                metadata.isBeingDeleted() ? metadata.deletionGraceSeconds().orElse(0) > 0 : isGraceful;
        if (endsNow && !needsMark) {
            return new Remove();
        }
        if (metadata.isBeingDeleted()) {
            shorten(metadata, grace, options);
        } else {
            metadata.set("deletionTimestamp", Metadata.time(now.plusSeconds(grace)));
            metadata.set("deletionGracePeriodSeconds", grace);
            if (metadata.generation() > 0) {
                metadata.set("generation", metadata.generation() + 1);
            }
            strategy.markDeleted(next, now);
        }
        if (endsNow) {
            return new MarkAndRemove(next);
        }
        return next.equals(current) ? new Wait() : new Mark(next);
    }

    /** Handles a repeated delete, which may only shorten the grace period. */
    private static void shorten(Metadata metadata, long grace, DeleteOptions options) {
        OptionalLong known = metadata.deletionGraceSeconds();
        if (known.isPresent() && grace < known.getAsLong() && (options.graceSeconds() != null || grace == 0)) {
            Instant end = Instant.parse(metadata.text("deletionTimestamp"));
            metadata.set("deletionTimestamp", Metadata.time(end.minusSeconds(known.getAsLong() - grace)));
            metadata.set("deletionGracePeriodSeconds", grace);
        }
    }

    private static List<String> finalizers(List<String> existing, Strategy strategy, String propagation) {
        boolean orphans = propagation.isEmpty()
                ? existing.contains(ORPHAN) || (!existing.contains(FOREGROUND) && strategy.orphansByDefault())
                : propagation.equals("Orphan");
        boolean foreground = propagation.isEmpty() ? existing.contains(FOREGROUND) : propagation.equals("Foreground");
        List<String> finalizers = new ArrayList<>(existing);
        finalizers.removeIf(each -> each.equals(ORPHAN) || each.equals(FOREGROUND));
        if (orphans) {
            finalizers.add(ORPHAN);
        } else if (foreground) {
            finalizers.add(FOREGROUND);
        }
        return finalizers;
    }

    /** Returns true if a terminating object can be removed now. */
    static boolean isOver(ObjectNode object, Strategy strategy) {
        Metadata metadata = Metadata.of(object);
        return metadata.isBeingDeleted()
                && metadata.finalizers().isEmpty()
                && metadata.deletionGraceSeconds().orElse(0) == 0
                && !strategy.isHeld(object);
    }
}
