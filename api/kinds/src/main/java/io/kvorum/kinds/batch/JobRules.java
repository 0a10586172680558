package io.kvorum.kinds.batch;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.PodWarnings;
import io.kvorum.kinds.pod.TemplateRules;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates Jobs, and the job templates of CronJobs. Stateless. */
final class JobRules implements KindRules {
    private static final int MAX_MANAGER_BYTES = 63;
    private static final List<String> COUNTS = List.of(
            "parallelism",
            "completions",
            "activeDeadlineSeconds",
            "backoffLimit",
            "backoffLimitPerIndex",
            "maxFailedIndexes",
            "ttlSecondsAfterFinished");
    private static final List<String> IMMUTABLE = List.of(
            "selector", "completionMode", "podFailurePolicy", "backoffLimitPerIndex", "successPolicy", "managedBy");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field job = Field.root(object, problems);
        Field spec = job.get("spec");
        spec(spec);
        if (!spec.get("selector").isPresent()) {
            spec.get("selector").required("");
        } else if (!spec.get("manualSelector").flag()) {
            JobSelector.check(job);
        }
        TemplateRules.selector(spec);
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field job = Field.root(object, problems);
        long completions = job.get("spec", "completions").number();
        if (job.get("spec", "completionMode").is("Indexed") && completions > 0) {
            String lastHostname = job.get("metadata", "name").text() + "-" + (completions - 1);
            if (!Names.dns1123Label(lastHostname).isEmpty()) {
                job.get("metadata", "name")
                        .invalid("will not able to create pod with invalid DNS label: " + lastHostname);
            }
        }
    }

    static void spec(Field spec) {
        COUNTS.forEach(count -> spec.get(count).notNegative());
        Field manager = spec.get("managedBy");
        if (manager.isPresent() && manager.require()) {
            manager.problems().domainPrefixedPath(manager.place(), manager.text());
            manager.maxBytes(MAX_MANAGER_BYTES);
        }
        IndexRules.check(spec);
        boolean hasFailurePolicy = spec.get("podFailurePolicy").isPresent();
        if (hasFailurePolicy) {
            FailurePolicyRules.check(spec);
        }
        spec.get("podReplacementPolicy")
                .oneOfIfPresent(hasFailurePolicy ? List.of("Failed") : List.of("Failed", "TerminatingOrFailed"));
        TemplateRules.template(spec.get("template"));
        Field restart = spec.get("template", "spec", "restartPolicy");
        if (restart.is("Always")) {
            restart.required("valid values: \"OnFailure\", \"Never\"");
        } else if (restart.is("OnFailure") && hasFailurePolicy) {
            restart.invalid("only \"Never\" is supported when podFailurePolicy is specified");
        } else {
            restart.oneOf(List.of("OnFailure", "Never"));
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        JsonNode old = Tree.at(before, "spec");
        Field completions = spec.get("completions");
        if (!spec.get("completionMode").is("Indexed")) {
            completions.unchanged(Tree.at(old, "completions"));
        } else if (completions.isPresent()
                && !completions.value().equals(Tree.at(old, "completions"))
                && completions.number() != spec.get("parallelism").number()) {
            completions.invalid("can only be modified in tandem with spec.parallelism");
        }
        IMMUTABLE.forEach(field -> spec.get(field).unchanged(Tree.at(old, field)));
        if (Tree.flag(old, "suspend") && !Tree.has(before, "status", "startTime")) {
            problems.unchanged(spec.get("template").place(), withoutScheduling(spec.value()), withoutScheduling(old));
        } else {
            spec.get("template").unchanged(Tree.at(old, "template"));
        }
    }

    /** Returns the template without the fields that a queue controller may change before the Job starts. */
    private static JsonNode withoutScheduling(JsonNode jobSpec) {
        ObjectNode template =
                Tree.objectAt(jobSpec, "template").map(ObjectNode::deepCopy).orElseGet(Tree::object);
        Tree.ensureObject(template, "metadata").remove(List.of("labels", "annotations"));
        ObjectNode spec =
                Tree.ensureObject(template, "spec").remove(List.of("nodeSelector", "tolerations", "schedulingGates"));
        Tree.ensureObject(spec, "affinity").remove("nodeAffinity");
        for (String list : List.of("initContainers", "containers")) {
            Tree.objects(spec, list).forEach(container -> container.remove("resources"));
        }
        return template;
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        JobStatusRules.check(Field.root(object, problems));
    }

    @Override
    public void checkStatusChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        JobStatusRules.checkChange(Field.root(object, problems), Tree.at(before, "status"));
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        warn(object, before, warnings, "spec");
    }

    /** @param path dotted, of the job spec */
    static void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings, String path) {
        PodWarnings.workloadName(object, before, warnings);
        JsonNode spec = Tree.at(object, path.split("\\."));
        if (Tree.text(spec, "completionMode").equals("Indexed")
                && Tree.number(spec, "completions") > IndexRules.MANY_COMPLETIONS
                && Tree.number(spec, "parallelism") > IndexRules.MAX_OF_MANY) {
            warnings.add(path
                    + ": In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4,"
                    + " Kubernetes might not be able to track completedIndexes when a big number of indexes fail");
        }
        PodWarnings.template(object, before, warnings, (path + ".template").split("\\."));
    }
}
