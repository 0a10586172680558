package io.kvorum.kinds.batch;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodColumns;
import io.kvorum.kinds.pod.PodSpecKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The CronJob kind. */
public final class CronJob implements PodSpecKind {
    @Override
    public void setDefaults(ObjectNode cronJob) {
        ObjectNode spec = ensureObject(cronJob, "spec");
        fill(spec, "concurrencyPolicy", "Allow");
        fill(spec, "suspend", false);
        fill(spec, "successfulJobsHistoryLimit", 3);
        fill(spec, "failedJobsHistoryLimit", 1);
        Job.fillTemplate(ensureObject(ensureObject(spec, "jobTemplate"), "spec"));
    }

    @Override
    public KindRules rules() {
        return new CronJobRules();
    }

    @Override
    public String podSpecPath() {
        return "spec.jobTemplate.spec.template.spec";
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    /** Validates the name of a CronJob. The names of its Jobs are eleven characters longer and must fit into a label value. */
    @Override
    public List<String> checkName(String name) {
        List<String> errors = new ArrayList<>(Names.dns1123Subdomain(name));
        if (name.length() > 52) {
            errors.add("must be no more than 52 characters");
        }
        return errors;
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                CronJob::cells,
                Column.named(),
                Column.text("Schedule", "The schedule in cron format."),
                Column.text("Timezone", "The time zone of the schedule."),
                Column.flag("Suspend", "Whether new Jobs are suspended."),
                Column.number("Active", "Number of running Jobs."),
                Column.text("Last Schedule", "Time since the last Job was scheduled."),
                Column.age(),
                PodColumns.CONTAINERS,
                PodColumns.IMAGES,
                PodColumns.SELECTOR);
    }

    private static void cells(Row row) {
        ObjectNode cronJob = row.object();
        String last = Tree.text(cronJob, "status", "lastScheduleTime");
        row.name()
                .text(Tree.text(cronJob, "spec", "schedule"))
                .text(Row.orElse(Tree.text(cronJob, "spec", "timeZone"), Row.NONE))
                .text(Tree.flag(cronJob, "spec", "suspend") ? "True" : "False")
                .number(Tree.list(cronJob, "status", "active").size())
                .text(last.isEmpty() ? Row.NONE : row.ago(last))
                .age()
                .containers(Tree.at(cronJob, "spec", "jobTemplate", "spec", "template", "spec"))
                .text(Row.selector(Tree.at(cronJob, "spec", "jobTemplate", "spec", "selector")));
    }
}
