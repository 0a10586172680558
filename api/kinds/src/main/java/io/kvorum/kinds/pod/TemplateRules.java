package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.selector.MalformedSelector;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import java.util.List;
import java.util.regex.Pattern;

/** Validates what all workloads share: a pod template, a selector, and counts that may be percentages. Stateless. */
public final class TemplateRules {
    private static final Pattern PERCENT = Pattern.compile("[0-9]+%");
    private static final Pattern ABOVE_100_PERCENT =
            Pattern.compile("0*([1-9][0-9]{3,}|[2-9][0-9]{2}|1(0[1-9]|[1-9][0-9]))%");

    private TemplateRules() {}

    public static void template(Field template) {
        Field metadata = template.get("metadata").reportedAt(template);
        Field annotations = metadata.get("annotations");
        Field spec = template.get("spec");
        MetadataRules.labels(metadata.get("labels"));
        MetadataRules.annotations(annotations.place(), Tree.textMap(annotations.value()), template.problems());
        PodAnnotations.check(annotations, spec);
        PodSpecRules.check(spec);
        PodAnnotations.checkAgainstFields(annotations, spec);
        if (!spec.get("ephemeralContainers").isEmpty()) {
            spec.get("ephemeralContainers").forbidden("ephemeral containers not allowed in pod template");
        }
    }

    /** Validates the template of a workload whose pods run until they are deleted. */
    public static void longRunning(Field template, String kind) {
        template(template);
        template.get("spec", "restartPolicy").oneOf(List.of("Always"));
        template.get("spec", "activeDeadlineSeconds")
                .ifPresent(deadline -> deadline.forbidden("activeDeadlineSeconds in " + kind + " is not Supported"));
    }

    /**
     * Validates the selector of a workload's spec, and that it selects the template's labels. An absent selector selects nothing.
     *
     * @return false if the selector is malformed
     */
    public static boolean selector(Field spec) {
        Field selector = spec.get("selector");
        SelectorRules.labels(selector);
        Field labels = spec.get("template", "metadata", "labels");
        try {
            if (!selector.isPresent() || !LabelSelector.of(selector.value()).matches(Tree.textMap(labels.value()))) {
                labels.problems()
                        .invalid(labels.place(), labels.value(), "`selector` does not match template `labels`");
            }
            return true;
        } catch (MalformedSelector e) {
            return false;
        }
    }

    public static void countOrPercent(Field value) {
        if (value.value().isString() && !PERCENT.matcher(value.text()).matches()) {
            value.invalid(
                    "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%',"
                            + " regex used for validation is '[0-9]+%')");
        }
        value.notNegative();
    }

    /** Validates a count, or a percentage of at most 100. */
    public static void countOrShare(Field value) {
        countOrPercent(value);
        if (ABOVE_100_PERCENT.matcher(value.text()).matches()) {
            value.invalid("must not be greater than 100%");
        }
    }

    /** Returns true if the count or percentage is zero. Text that is neither a percentage nor a number counts as zero. */
    public static boolean isZero(Field value) {
        return !value.text().matches("0*[1-9][0-9]*%|[-+]?0*[1-9][0-9]*");
    }
}
