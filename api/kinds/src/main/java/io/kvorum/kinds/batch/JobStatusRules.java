package io.kvorum.kinds.batch;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Validates the status of a Job, which a controller named in {@code spec.managedBy} may write. Stateless. */
final class JobStatusRules {
    private static final String COMPLETE = "Complete";
    private static final String FAILED = "Failed";
    private static final String FAILURE_TARGET = "FailureTarget";
    private static final String SUCCESS = "SuccessCriteriaMet";

    private JobStatusRules() {}

    static void check(Field job) {
        Field status = job.get("status");
        for (String count : List.of("active", "succeeded", "failed", "ready", "terminating")) {
            status.get(count).notNegative();
        }
        if (status.get("ready").isPresent()
                && status.get("ready").number() > status.get("active").number()) {
            status.get("ready").invalid("cannot set more ready pods than active");
        }
        uncounted(status.get("uncountedTerminatedPods"));
        indexes(status, job.get("spec"));
        Set<String> conditions = trueConditions(status.value());
        conditions(status.get("conditions"), conditions);
        completionTime(status, conditions.contains(COMPLETE));
        if (conditions.contains(COMPLETE) || conditions.contains(FAILED)) {
            finished(status, job.get("spec"));
        }
    }

    private static void uncounted(Field uncounted) {
        Set<String> uids = new HashSet<>();
        for (String list : List.of("succeeded", "failed")) {
            for (Field uid : uncounted.get(list).items()) {
                if (uid.isEmpty()) {
                    uid.invalid("must not be empty");
                } else if (!uids.add(uid.text())) {
                    uid.duplicate();
                }
            }
        }
    }

    private static void indexes(Field status, Field spec) {
        Field failedIndexes = status.get("failedIndexes");
        boolean limitsPerIndex = spec.get("backoffLimitPerIndex").isPresent();
        if (!status.get("completedIndexes").isEmpty()
                && !spec.get("completionMode").is("Indexed")) {
            status.get("completedIndexes")
                    .invalid("cannot set non-empty completedIndexes when non-indexed completion mode");
        }
        if (failedIndexes.isPresent() && !limitsPerIndex) {
            failedIndexes.invalid("cannot set non-null failedIndexes when backoffLimitPerIndex is null");
        }
        if (spec.get("completions").isPresent()) {
            long completions = spec.get("completions").number();
            Indexes completed = Indexes.check(status, "completedIndexes", completions);
            if (limitsPerIndex) {
                completed
                        .overlap(Indexes.check(status, "failedIndexes", completions))
                        .ifPresent(index ->
                                failedIndexes.invalid("failedIndexes and completedIndexes overlap at index: " + index));
            }
        }
    }

    private static void conditions(Field field, Set<String> conditions) {
        for (String success : List.of(COMPLETE, SUCCESS)) {
            for (String failure : List.of(FAILED, FAILURE_TARGET)) {
                if (conditions.contains(success) && conditions.contains(failure)) {
                    reject(field, "cannot set %s=True and %s=true conditions".formatted(success, failure));
                }
            }
        }
        if (conditions.contains(FAILED) && !conditions.contains(FAILURE_TARGET)) {
            reject(field, "cannot set Failed=True condition without the FailureTarget=true condition");
        }
        if (conditions.contains(COMPLETE) && !conditions.contains(SUCCESS)) {
            reject(field, "cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
        }
    }

    private static void completionTime(Field status, boolean isComplete) {
        Field end = status.get("completionTime");
        Field start = status.get("startTime");
        if (isComplete && end.isEmpty()) {
            end.required("completionTime is required for Complete jobs");
        } else if (!isComplete && !end.isEmpty()) {
            end.invalid("cannot set completionTime when there is no Complete=True condition");
        }
        if (!end.isEmpty() && !start.isEmpty() && Instant.parse(end.text()).isBefore(Instant.parse(start.text()))) {
            end.invalid("must be equal to or after `startTime`");
        }
    }

    private static void finished(Field status, Field spec) {
        for (String count : List.of("active", "terminating")) {
            if (status.get(count).number() > 0) {
                status.get(count).invalid(count + ">0 is invalid for finished job");
            }
        }
        boolean neverStarts =
                spec.get("suspend").flag() && spec.get("completions").is("0");
        if (status.get("startTime").isEmpty() && !neverStarts) {
            status.get("startTime").required("startTime is required for finished job");
        }
        Field uncounted = status.get("uncountedTerminatedPods");
        if (!uncounted.get("succeeded").isEmpty() || !uncounted.get("failed").isEmpty()) {
            uncounted.invalid("must be empty for finished job");
        }
    }

    static void checkChange(Field job, JsonNode old) {
        Field status = job.get("status");
        Field spec = job.get("spec");
        Set<String> now = trueConditions(status.value());
        Set<String> before = trueConditions(old);
        for (String type : List.of(COMPLETE, FAILED, FAILURE_TARGET, SUCCESS)) {
            if (before.contains(type) && !now.contains(type)) {
                reject(status.get("conditions"), "cannot disable the terminal %s=True condition".formatted(type));
            }
        }
        // Scaling down an elastic Indexed Job removes succeeded indexes.
        boolean isElastic = spec.get("completionMode").is("Indexed")
                && spec.get("completions")
                        .value()
                        .equals(spec.get("parallelism").value());
        for (String count : isElastic ? List.of("failed") : List.of("failed", "succeeded")) {
            if (status.get(count).number() < Tree.number(old, count)) {
                status.problems()
                        .invalid(
                                status.get(count).place(),
                                status.get(count).number(),
                                "cannot decrease the " + count + " counter");
            }
        }
        if (Tree.has(old, "completionTime") && status.get("completionTime").isPresent()) {
            status.get("completionTime").unchanged(Tree.at(old, "completionTime"));
        }
        boolean isSuspended = spec.get("suspend").flag() || before.contains("Suspended");
        if (Tree.has(old, "startTime")
                && !isSuspended
                && !status.get("startTime").is(Tree.text(old, "startTime"))) {
            status.get("startTime").required("startTime cannot be removed for unsuspended job");
        }
    }

    private static Set<String> trueConditions(JsonNode status) {
        Set<String> types = new HashSet<>();
        for (JsonNode condition : Tree.list(status, "conditions")) {
            if (Tree.text(condition, "status").equals("True")) {
                types.add(Tree.text(condition, "type"));
            }
        }
        return types;
    }

    private static void reject(Field conditions, String why) {
        conditions.problems().invalid(conditions.place(), why);
    }
}
