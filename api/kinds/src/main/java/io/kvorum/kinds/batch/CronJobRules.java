package io.kvorum.kinds.batch;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.model.CronExpression;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates CronJobs. Stateless. */
final class CronJobRules implements KindRules {
    private static final ValidationPath SPEC = ValidationPath.of("spec");

    /** IANA zone names that Java does not list. */
    private static final Set<String> SHORT_ZONES = Set.of("EST", "HST", "MST", "ROC");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        JsonNode spec = Tree.at(object, "spec");
        schedule(Tree.text(spec, "schedule"), problems);
        zone(spec, problems);
        problems.notNegative(SPEC, spec, "startingDeadlineSeconds");
        problems.notNegative(SPEC, spec, "successfulJobsHistoryLimit");
        problems.notNegative(SPEC, spec, "failedJobsHistoryLimit");
        Field root = Field.root(object, problems);
        root.get("spec", "concurrencyPolicy").requireOneOf(List.of("Allow", "Forbid", "Replace"));
        Field job = root.get("spec", "jobTemplate", "spec");
        job.get("selector").ifPresent(selector -> selector.invalid("`selector` will be auto-generated"));
        if (job.get("manualSelector").flag()) {
            job.get("manualSelector").oneOf(List.of("nil", "false"));
        }
        JobRules.spec(job);
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        JobRules.warn(object, before, warnings, "spec.jobTemplate.spec");
    }

    private static void schedule(String schedule, ValidationErrors problems) {
        ValidationPath at = SPEC.field("schedule");
        if (schedule.isEmpty()) {
            problems.required(at);
        } else if (schedule.contains("TZ")) {
            problems.invalid(at, schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
        } else {
            CronExpression.problem(schedule).ifPresent(problem -> problems.invalid(at, schedule, problem));
        }
    }

    private static void zone(JsonNode spec, ValidationErrors problems) {
        if (!Tree.has(spec, "timeZone")) {
            return;
        }
        String zone = Tree.text(spec, "timeZone");
        ValidationPath at = SPEC.field("timeZone");
        if (zone.isEmpty()) {
            problems.invalid(at, zone, "timeZone must be nil or non-empty string");
        } else if (zone.equalsIgnoreCase("Local")) {
            problems.invalid(
                    at, zone, "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
        } else if (!SHORT_ZONES.contains(zone) && !ZoneId.getAvailableZoneIds().contains(zone)) {
            problems.invalid(at, zone, "unknown time zone " + zone);
        }
    }
}
