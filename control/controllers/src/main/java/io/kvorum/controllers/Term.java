package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/** A label in a namespace, or with an empty key the whole namespace. Objects and selectors are indexed under terms. */
record Term(String namespace, String key, String value) {

    static Term whole(String namespace) {
        return new Term(namespace, "", "");
    }

    static List<Term> of(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        List<Term> terms = new ArrayList<>();
        terms.add(whole(namespace));
        Values.or(object.getMetadata().getLabels()).forEach((key, value) -> terms.add(new Term(namespace, key, value)));
        return terms;
    }

    /** Terms of which every selected object has one, taken from the requirement whose terms have the fewest entries. */
    static List<Term> rarest(String namespace, LabelSelector selector, ToIntFunction<Term> entries) {
        List<List<Term>> choices = new ArrayList<>();
        Values.or(selector.getMatchLabels())
                .forEach((key, value) -> choices.add(List.of(new Term(namespace, key, value))));
        for (LabelSelectorRequirement requirement : selector.getMatchExpressions()) {
            if ("In".equals(requirement.getOperator())) {
                choices.add(requirement.getValues().stream()
                        .distinct()
                        .map(value -> new Term(namespace, requirement.getKey(), value))
                        .toList());
            }
        }
        return choices.stream()
                .min(Comparator.comparingInt(
                        terms -> terms.stream().mapToInt(entries).sum()))
                .orElse(List.of(whole(namespace)));
    }
}
