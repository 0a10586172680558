package io.kvorum.kinds.batch;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.selector.MalformedSelector;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Generates and validates the labels by which a Job selects its pods. They hold the Job's uid. Stateless. */
public final class JobSelector {
    private static final String CONTROLLER_UID = "batch.kubernetes.io/controller-uid";

    private JobSelector() {}

    /** Labels the template and sets the selector in place, unless the Job has a manual selector. */
    public static void generate(ObjectNode job) {
        ObjectNode spec = ensureObject(job, "spec");
        if (Tree.flag(spec, "manualSelector")) {
            return;
        }
        ObjectNode labels = ensureObject(ensureObject(ensureObject(spec, "template"), "metadata"), "labels");
        labels(job).forEach((label, value) -> Tree.fill(labels, label, value));
        Tree.fill(
                ensureObject(ensureObject(spec, "selector"), "matchLabels"),
                CONTROLLER_UID,
                Tree.text(job, "metadata", "uid"));
    }

    static void check(Field job) {
        SortedMap<String, String> generated = labels(job.value());
        Field labels = job.get("spec", "template", "metadata", "labels");
        generated.forEach((key, value) -> {
            if (!labels.key(key).isPresent()) {
                labels.key(key).required("must be '" + value + "'");
            } else if (!labels.key(key).is(value)) {
                labels.key(key).invalid("must be '" + value + "'");
            }
        });
        Field selector = job.get("spec", "selector");
        if (!isMalformedOrMatches(selector.value(), generated)) {
            selector.invalid("`selector` not auto-generated");
        }
    }

    private static boolean isMalformedOrMatches(JsonNode selector, Map<String, String> labels) {
        try {
            return LabelSelector.of(selector).matches(labels);
        } catch (MalformedSelector e) {
            return true;
        }
    }

    private static SortedMap<String, String> labels(JsonNode job) {
        String uid = Tree.text(job, "metadata", "uid");
        String name = Tree.text(job, "metadata", "name");
        return new TreeMap<>(Map.of(
                "controller-uid", uid, CONTROLLER_UID, uid, "job-name", name, "batch.kubernetes.io/job-name", name));
    }
}
