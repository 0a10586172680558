package io.kvorum.kinds.batch;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.HumanDuration;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodColumns;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.PodSpecKind;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The Job kind. */
public final class Job implements PodSpecKind {
    private static final FieldLabels FIELDS = FieldLabels.own().from("status.successful", "0", "status.succeeded");

    @Override
    public void setDefaults(ObjectNode job) {
        ObjectNode spec = ensureObject(job, "spec");
        if (!Tree.has(spec, "completions") && !Tree.has(spec, "parallelism")) {
            spec.put("completions", 1);
        }
        fill(spec, "parallelism", 1);
        fill(spec, "backoffLimit", Tree.has(spec, "backoffLimitPerIndex") ? Integer.MAX_VALUE : 6);
        spec.putIfAbsent("completionMode", spec.stringNode("NonIndexed"));
        fill(spec, "suspend", false);
        fill(spec, "manualSelector", false);
        spec.putIfAbsent(
                "podReplacementPolicy",
                spec.stringNode(Tree.has(spec, "podFailurePolicy") ? "Failed" : "TerminatingOrFailed"));
        // A new Job gets its labels in prepareCreate, together with the generated ones.
        if (Tree.has(spec, "selector")) {
            PodDefaults.labelsFromTemplate(job);
        }
        fillTemplate(spec);
    }

    /** Fills in the defaults that a CronJob's job template has too. */
    static void fillTemplate(ObjectNode spec) {
        for (ObjectNode rule : objects(spec, "podFailurePolicy", "rules")) {
            objects(rule, "onPodConditions").forEach(condition -> fill(condition, "status", "True"));
        }
        PodDefaults.templateOf(spec);
    }

    @Override
    public KindRules rules() {
        return new JobRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public void prepareCreate(ObjectNode job) {
        PodSpecKind.super.prepareCreate(job);
        JobSelector.generate(job);
        // A name that is not a valid label value is reported once, for the template.
        if (Names.labelValue(Tree.text(job, "metadata", "name")).isEmpty()) {
            PodDefaults.labelsFromTemplate(job);
        }
    }

    @Override
    public boolean orphansByDefault() {
        return true;
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                Job::cells,
                Column.named(),
                Column.text("Status", "The status of the Job."),
                Column.text("Completions", "Number of succeeded pods out of the required completions."),
                Column.text("Duration", "Time that the Job has run."),
                Column.age(),
                PodColumns.CONTAINERS,
                PodColumns.IMAGES,
                PodColumns.SELECTOR);
    }

    private static void cells(Row row) {
        ObjectNode job = row.object();
        row.name()
                .text(status(job))
                .text(completions(job))
                .text(duration(row))
                .age()
                .containers(Tree.at(job, "spec", "template", "spec"))
                .text(Row.selector(Tree.at(job, "spec", "selector")));
    }

    private static String status(ObjectNode job) {
        for (String condition : List.of("Complete", "Failed")) {
            if (Row.holds(job, condition)) {
                return condition;
            }
        }
        if (Tree.has(job, "metadata", "deletionTimestamp")) {
            return "Terminating";
        }
        for (String condition : List.of("Suspended", "FailureTarget", "SuccessCriteriaMet")) {
            if (Row.holds(job, condition)) {
                return condition;
            }
        }
        return "Running";
    }

    private static String completions(ObjectNode job) {
        long succeeded = Tree.number(job, "status", "succeeded");
        if (Tree.has(job, "spec", "completions")) {
            return succeeded + "/" + Tree.number(job, "spec", "completions");
        }
        long parallelism = Tree.number(job, "spec", "parallelism");
        return parallelism > 1 ? succeeded + "/1 of " + parallelism : succeeded + "/1";
    }

    private static String duration(Row row) {
        String start = Tree.text(row.object(), "status", "startTime");
        String end = Tree.text(row.object(), "status", "completionTime");
        if (start.isEmpty()) {
            return "";
        }
        return end.isEmpty() ? row.ago(start) : HumanDuration.since(start, Instant.parse(end));
    }
}
