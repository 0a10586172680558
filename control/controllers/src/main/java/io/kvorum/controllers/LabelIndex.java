package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the objects of a namespaced kind that a selector selects. Thread-safe. */
public final class LabelIndex<T extends HasMetadata> {
    private final Function<ObjectKey, Optional<T>> objects;
    private final Predicate<T> isIncluded;
    private final InvertedIndex postings = new InvertedIndex();

    LabelIndex(Function<ObjectKey, Optional<T>> objects, Predicate<T> isIncluded) {
        this.objects = objects;
        this.isIncluded = isIncluded;
    }

    /** Listeners that are added to the informer later find each change in the index already. */
    static <T extends HasMetadata> LabelIndex<T> of(Informer<T> informer, Predicate<T> isIncluded) {
        LabelIndex<T> index = new LabelIndex<>(informer::find, isIncluded);
        informer.onChange(index::changed);
        return index;
    }

    /** Returns the selected objects, sorted by name. A missing selector selects nothing. */
    public List<T> selectedBy(String namespace, @Nullable LabelSelector selector) {
        if (selector == null) {
            return List.of();
        }
        return candidates(namespace, selector).stream()
                .flatMap(key -> objects.apply(key).stream())
                .filter(object -> isIncluded.test(object)
                        && LabelSelectors.matches(selector, object.getMetadata().getLabels()))
                .sorted(Comparator.comparing(object -> object.getMetadata().getName()))
                .toList();
    }

    private synchronized List<ObjectKey> candidates(String namespace, LabelSelector selector) {
        return postings.under(IndexTerm.rarest(namespace, selector, postings::count));
    }

    void changed(@Nullable T before, @Nullable T after) {
        T removed = before != null && isIncluded.test(before) ? before : null;
        T added = after != null && isIncluded.test(after) ? after : null;
        boolean isSame = (removed == null || added == null)
                ? (removed == null && added == null)
                : Objects.equals(
                        removed.getMetadata().getLabels(), added.getMetadata().getLabels());
        if (!isSame) {
            replace(removed, added);
        }
    }

    private synchronized void replace(@Nullable T removed, @Nullable T added) {
        if (removed != null) {
            postings.remove(IndexTerm.of(removed), ObjectKey.of(removed));
        }
        if (added != null) {
            postings.add(IndexTerm.of(added), ObjectKey.of(added));
        }
    }
}
