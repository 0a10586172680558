package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.LabelSelector;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats a label selector as upstream's events and conditions show it. Pure functions. */
public final class SelectorText {
    private SelectorText() {}

    public static String of(@Nullable LabelSelector selector) {
        if (selector == null) {
            return "nil";
        }
        String labels = new TreeMap<>(OptionalFields.or(selector.getMatchLabels()))
                .entrySet().stream()
                        .map(label -> label.getKey() + ": " + label.getValue() + ",")
                        .collect(Collectors.joining());
        String expressions = selector.getMatchExpressions().stream()
                .map(each -> "LabelSelectorRequirement{Key:%s,Operator:%s,Values:[%s],},"
                        .formatted(each.getKey(), each.getOperator(), String.join(" ", each.getValues())))
                .collect(Collectors.joining());
        return "&LabelSelector{MatchLabels:map[string]string{%s},MatchExpressions:[]LabelSelectorRequirement{%s},}"
                .formatted(labels, expressions);
    }
}
