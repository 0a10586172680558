package io.kvorum.controllers.cronjob;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts a CronJob's Jobs when they are due and removes old ones. Reads CronJobs and Jobs; writes Jobs and the status. */
public final class CronJobController extends KeyedController {
    private static final String SCHEDULED_AT = "batch.kubernetes.io/cronjob-scheduled-timestamp";

    private static final int TOO_MANY_MISSED = 100;

    private final ControllerContext context;
    private final ZoneId serverZone;
    private final Informer<CronJob> cronJobs;
    private final Informer<Job> jobs;

    /** @param serverZone the time zone of CronJobs that specify none */
    public CronJobController(ControllerContext context, ZoneId serverZone) {
        super("cronjob", 2);
        this.context = context;
        this.serverZone = serverZone;
        this.cronJobs = context.informers().of(CronJob.class);
        this.jobs = context.informers().of(Job.class);
        cronJobs.onChange(this::cronJobChanged);
        followOwners(jobs, "CronJob");
    }

    /** Enqueues a changed CronJob. A new schedule applies from its next scheduled time; its earlier times do not count as missed runs. */
    private void cronJobChanged(@Nullable CronJob before, @Nullable CronJob after) {
        if (after == null) {
            return;
        }
        boolean isRescheduled = before != null
                && !(Objects.equals(
                                before.getSpec().getSchedule(), after.getSpec().getSchedule())
                        && Objects.equals(
                                before.getSpec().getTimeZone(), after.getSpec().getTimeZone()));
        if (isRescheduled) {
            schedule(after)
                    .flatMap(schedule ->
                            untilNext(after, schedule, context.clock().instant()))
                    .ifPresent(wait -> enqueueAfter(ObjectKey.of(after), wait));
        } else {
            enqueue(ObjectKey.of(after));
        }
    }

    private static Optional<Duration> untilNext(CronJob cronJob, Schedule schedule, Instant now) {
        return schedule.next(lastTime(cronJob), now)
                .map(next -> Duration.between(now, next).plusMillis(100));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<CronJob> found = cronJobs.find(key);
        if (found.isEmpty()) {
            return Result.done();
        }
        List<Job> mine = jobs.controlledBy(found.get().getMetadata().getUid());
        List<Job> expired = expired(found.get(), mine);
        CronJob cronJob = write(found.get(), observed(found.get(), mine, expired));
        expired.forEach(job -> delete(cronJob, job));
        if (cronJob.getMetadata().getDeletionTimestamp() != null
                || OptionalFields.isTrue(cronJob.getSpec().getSuspend())) {
            return Result.done();
        }
        Instant now = context.clock().instant();
        return schedule(cronJob)
                .flatMap(schedule -> untilNext(startIfDue(cronJob, schedule, now), schedule, now))
                .map(Result::again)
                .orElse(Result.done());
    }

    /** Parses the CronJob's schedule. Records an event and returns empty if the schedule is invalid or never due. */
    private Optional<Schedule> schedule(CronJob cronJob) {
        String text = cronJob.getSpec().getSchedule();
        String zone = cronJob.getSpec().getTimeZone();
        try {
            Schedule schedule = Schedule.parse(text, zone == null ? serverZone : Schedule.zone(zone));
            if (schedule.next(lastTime(cronJob), context.clock().instant()).isPresent()) {
                return Optional.of(schedule);
            }
            // Upstream's message for a date that never occurs.
            context.events()
                    .warning(
                            cronJob,
                            "InvalidSchedule",
                            "invalid schedule: " + text
                                    + " : time difference between two schedules is less than 1 second");
        } catch (DateTimeException e) {
            String message = "invalid timeZone: \"" + zone + "\": use a name such as Europe/Berlin, or none";
            context.events().warning(cronJob, "UnknownTimeZone", message);
        } catch (IllegalArgumentException e) {
            String message = "unparseable schedule: \"" + text + "\": " + e.getMessage();
            context.events().warning(cronJob, "UnparseableSchedule", message);
        }
        return Optional.empty();
    }

    private static CronJobStatus status(CronJob cronJob) {
        return cronJob.getStatus() == null ? new CronJobStatus() : cronJob.getStatus();
    }

    private static Instant lastTime(CronJob cronJob) {
        return OptionalFields.time(OptionalFields.or(
                status(cronJob).getLastScheduleTime(), cronJob.getMetadata().getCreationTimestamp()));
    }

    /** Starts only the latest missed run, and only within the starting deadline. Returns the CronJob with its new status. */
    private CronJob startIfDue(CronJob cronJob, Schedule schedule, Instant now) {
        Instant since = lastTime(cronJob);
        Long deadline = cronJob.getSpec().getStartingDeadlineSeconds();
        Instant earliest =
                deadline != null && deadline < Duration.between(since, now).toSeconds()
                        ? now.minusSeconds(deadline)
                        : since;
        Optional<Instant> due = schedule.latest(since, now).filter(earliest::isBefore);
        if (due.isEmpty() || isStale(cronJob)) {
            return cronJob;
        }
        if (hasMissedTooMany(schedule, since, earliest, now)) {
            context.events()
                    .warning(
                            cronJob,
                            "TooManyMissedTimes",
                            "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew");
        }
        List<ObjectReference> active = new ArrayList<>(status(cronJob).getActive());
        String policy = OptionalFields.or(cronJob.getSpec().getConcurrencyPolicy(), "Allow");
        if (policy.equals("Forbid") && !active.isEmpty()) {
            context.events()
                    .normal(
                            cronJob,
                            "JobAlreadyActive",
                            "Not starting job because prior execution is running and concurrency policy is Forbid");
            return cronJob;
        }
        Job wanted = job(cronJob, due.get());
        active.removeIf(listed -> listed.getName().equals(wanted.getMetadata().getName()));
        if (policy.equals("Replace")) {
            active.forEach(listed -> fetch(cronJob, listed).ifPresent(job -> delete(cronJob, job)));
            active.clear();
        }
        Optional<Job> started = create(cronJob, wanted);
        if (started.isEmpty()) {
            return cronJob;
        }
        started.filter(job -> !isFinished(job)).map(EventRecorder::reference).ifPresent(active::add);
        // Without this write the Job would be unknown to the concurrency policy, so it must not fail on a conflict.
        return context.api()
                .changeStatus(
                        cronJob,
                        live -> new CronJobBuilder(live)
                                .editOrNewStatus()
                                .withLastScheduleTime(OptionalFields.text(due.get()))
                                .withActive(active)
                                .endStatus()
                                .build())
                .orElse(cronJob);
    }

    /**
     * Returns true if this copy of the CronJob is not the API server's current version. A stale copy could start a run twice. The event
     * for the newer version triggers another reconciliation.
     */
    private boolean isStale(CronJob cronJob) {
        return context.api()
                .find(CronJob.class, ObjectKey.of(cronJob))
                .filter(live -> live.getMetadata()
                        .getResourceVersion()
                        .equals(cronJob.getMetadata().getResourceVersion()))
                .isEmpty();
    }

    private static boolean hasMissedTooMany(Schedule schedule, Instant since, Instant earliest, Instant now) {
        Optional<Instant> time = Optional.of(earliest);
        for (int missed = 0; missed <= TOO_MANY_MISSED && time.isPresent(); missed++) {
            time = schedule.next(since, time.get()).filter(next -> !next.isAfter(now));
        }
        return time.isPresent();
    }

    /** Returns the new Job, or the one that an earlier attempt created. Empty if another owner's Job has the name. */
    private Optional<Job> create(CronJob cronJob, Job wanted) {
        try {
            Job created = context.api().create(wanted);
            context.events()
                    .normal(
                            cronJob,
                            "SuccessfulCreate",
                            "Created job " + created.getMetadata().getName());
            return Optional.of(created);
        } catch (KubernetesClientException e) {
            if (e.getCode() == 409) {
                return context.api()
                        .find(Job.class, ObjectKey.of(wanted))
                        .filter(job -> Owners.isControlledBy(job, cronJob));
            }
            if (!ApiErrors.isNamespaceTerminating(e)) {
                context.events().warning(cronJob, "FailedCreate", "Error creating job: " + ApiErrors.message(e));
            }
            throw e;
        }
    }

    /** Reads from the API server, because the informer may not show a new Job yet. */
    private Optional<Job> fetch(CronJob cronJob, ObjectReference listed) {
        return context.api()
                .find(Job.class, new ObjectKey(cronJob.getMetadata().getNamespace(), listed.getName()))
                .filter(job -> job.getMetadata().getUid().equals(listed.getUid()));
    }

    private static Job job(CronJob cronJob, Instant due) {
        var template = cronJob.getSpec().getJobTemplate();
        var metadata = template.getMetadata();
        ZoneId zone = Schedule.zone(OptionalFields.or(cronJob.getSpec().getTimeZone(), "UTC"));
        return new JobBuilder()
                .withNewMetadata()
                .withNamespace(cronJob.getMetadata().getNamespace())
                .withName(cronJob.getMetadata().getName() + "-" + due.getEpochSecond() / 60)
                .withLabels(metadata == null ? null : metadata.getLabels())
                .withAnnotations(metadata == null ? null : metadata.getAnnotations())
                .addToAnnotations(SCHEDULED_AT, DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(due.atZone(zone)))
                .withOwnerReferences(Owners.controllerReference(cronJob))
                .endMetadata()
                .withSpec(template.getSpec())
                .build();
    }

    /**
     * Returns the CronJob's status, updated from its Jobs. Only Jobs that this controller started count as active, not those that a user
     * created from the template.
     */
    private CronJobStatus observed(CronJob cronJob, List<Job> mine, List<Job> expired) {
        CronJobStatus before = status(cronJob);
        List<ObjectReference> active = before.getActive().stream()
                .filter(listed -> expired.stream()
                        .noneMatch(job -> job.getMetadata().getUid().equals(listed.getUid())))
                .filter(listed -> isStillActive(cronJob, listed, mine))
                .toList();
        mine.stream()
                .filter(job ->
                        !isFinished(job) && job.getMetadata().getDeletionTimestamp() == null && !isListed(cronJob, job))
                .filter(job -> context.api()
                        .find(CronJob.class, ObjectKey.of(cronJob))
                        .filter(live -> !isListed(live, job))
                        .isPresent())
                .filter(job -> fetch(cronJob, EventRecorder.reference(job)).isPresent())
                .forEach(job -> context.events()
                        .warning(
                                cronJob,
                                "UnexpectedJob",
                                "Saw a job that the controller did not create or forgot: "
                                        + job.getMetadata().getName()));

        Optional<String> succeeded = mine.stream()
                .filter(job -> isTrue(job, "Complete"))
                .map(job -> OptionalFields.or(job.getStatus().getCompletionTime(), ""))
                .max(Comparator.naturalOrder());
        String last = OptionalFields.or(before.getLastSuccessfulTime(), "");
        CronJobStatusBuilder status = new CronJobStatusBuilder(before).withActive(active);
        succeeded.filter(time -> time.compareTo(last) > 0).ifPresent(status::withLastSuccessfulTime);
        return status.build();
    }

    private static boolean isListed(CronJob cronJob, Job job) {
        return status(cronJob).getActive().stream()
                .anyMatch(listed -> job.getMetadata().getUid().equals(listed.getUid()));
    }

    private boolean isStillActive(CronJob cronJob, ObjectReference listed, List<Job> mine) {
        Optional<Job> found = mine.stream()
                .filter(job -> job.getMetadata().getUid().equals(listed.getUid()))
                .findFirst()
                .or(() -> fetch(cronJob, listed));
        if (found.isEmpty()) {
            context.events().normal(cronJob, "MissingJob", "Active job went missing: " + listed.getName());
            return false;
        }
        if (isFinished(found.get())) {
            String condition = isTrue(found.get(), "Complete") ? "Complete" : "Failed";
            context.events()
                    .normal(
                            cronJob,
                            "SawCompletedJob",
                            "Saw completed job: " + listed.getName() + ", condition: " + condition);
            return false;
        }
        return true;
    }

    /** The finished Jobs beyond the history limits. */
    private static List<Job> expired(CronJob cronJob, List<Job> mine) {
        int successes = OptionalFields.or(cronJob.getSpec().getSuccessfulJobsHistoryLimit(), 3);
        int failures = OptionalFields.or(cronJob.getSpec().getFailedJobsHistoryLimit(), 1);
        return Stream.concat(beyond(mine, "Complete", successes), beyond(mine, "Failed", failures))
                .toList();
    }

    private static Stream<Job> beyond(List<Job> mine, String condition, int kept) {

        List<Job> oldestFirst = mine.stream()
                .filter(job -> isTrue(job, condition))
                .filter(job -> job.getMetadata().getDeletionTimestamp() == null)
                .sorted(Comparator.comparing(
                                (Job job) -> OptionalFields.time(job.getStatus().getStartTime()))
                        .thenComparing(job -> job.getMetadata().getName()))
                .toList();
        return oldestFirst.stream().limit(Math.max(0, oldestFirst.size() - kept));
    }

    private void delete(CronJob cronJob, Job job) {
        if (context.api().delete(job, ObjectApi.Dependents.BACKGROUND)) {
            context.events()
                    .normal(
                            cronJob,
                            "SuccessfulDelete",
                            "Deleted job " + job.getMetadata().getName());
        }
    }

    private CronJob write(CronJob cronJob, CronJobStatus status) {
        return status.equals(status(cronJob))
                ? cronJob
                : context.api()
                        .updateStatus(
                                new CronJobBuilder(cronJob).withStatus(status).build());
    }

    private static boolean isFinished(Job job) {
        return isTrue(job, "Complete") || isTrue(job, "Failed");
    }

    private static boolean isTrue(Job job, String type) {
        return job.getStatus() != null
                && job.getStatus().getConditions().stream()
                        .anyMatch(
                                condition -> type.equals(condition.getType()) && "True".equals(condition.getStatus()));
    }
}
