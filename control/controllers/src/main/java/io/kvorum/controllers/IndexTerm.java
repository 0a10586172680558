package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/** An index key for objects and selectors: a label in a namespace, or the whole namespace if the label key is empty. */
record IndexTerm(String namespace, String key, String value) {

    static IndexTerm whole(String namespace) {
        return new IndexTerm(namespace, "", "");
    }

    static List<IndexTerm> of(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        List<IndexTerm> terms = new ArrayList<>();
        terms.add(whole(namespace));
        OptionalFields.or(object.getMetadata().getLabels())
                .forEach((key, value) -> terms.add(new IndexTerm(namespace, key, value)));
        return terms;
    }

    /** Returns the terms of the selector's requirement with the fewest index entries. Every selected object has one of these terms. */
    static List<IndexTerm> rarest(String namespace, LabelSelector selector, ToIntFunction<IndexTerm> entries) {
        List<List<IndexTerm>> choices = new ArrayList<>();
        OptionalFields.or(selector.getMatchLabels())
                .forEach((key, value) -> choices.add(List.of(new IndexTerm(namespace, key, value))));
        for (LabelSelectorRequirement requirement : selector.getMatchExpressions()) {
            if ("In".equals(requirement.getOperator())) {
                choices.add(requirement.getValues().stream()
                        .distinct()
                        .map(value -> new IndexTerm(namespace, requirement.getKey(), value))
                        .toList());
            }
        }
        return choices.stream()
                .min(Comparator.comparingInt(
                        terms -> terms.stream().mapToInt(entries).sum()))
                .orElse(List.of(whole(namespace)));
    }
}
