package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.kvorum.client.informer.Informer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The objects of one kind that have no controller, indexed by label. Thread-safe. */
public final class Orphans<T extends HasMetadata> {
    private final Informer<T> informer;
    private final LabelIndex<T> labels;

    public Orphans(Informer<T> informer) {
        this.informer = informer;
        this.labels = LabelIndex.of(informer, Orphans::isOrphan);
    }

    /** Calls back when an object becomes an orphan or an orphan is relabelled. */
    public void onNew(Consumer<T> listener) {
        informer.onChange((before, after) -> {
            if (after == null || !isOrphan(after)) {
                return;
            }
            if (before == null
                    || !isOrphan(before)
                    || !Objects.equals(
                            before.getMetadata().getLabels(),
                            after.getMetadata().getLabels())) {
                listener.accept(after);
            }
        });
    }

    public List<T> adoptableBy(HasMetadata owner, @Nullable LabelSelector selector) {
        return labels.selectedBy(owner.getMetadata().getNamespace(), selector);
    }

    /** The objects that the owner controls and the orphans that it selects, in the order of their names. */
    public List<T> claimableBy(HasMetadata owner, @Nullable LabelSelector selector) {
        // Orphans first: an object that is adopted between the two reads is then in both lists rather than in neither.
        Map<String, T> byName = new TreeMap<>();
        for (T orphan : adoptableBy(owner, selector)) {
            byName.put(orphan.getMetadata().getName(), orphan);
        }
        for (T object : informer.controlledBy(owner.getMetadata().getUid())) {
            if (owner.getMetadata().getNamespace().equals(object.getMetadata().getNamespace())) {
                byName.put(object.getMetadata().getName(), object);
            }
        }
        return List.copyOf(byName.values());
    }

    private static boolean isOrphan(HasMetadata object) {
        return Owners.controllerOf(object).isEmpty();
    }
}
