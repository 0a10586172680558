"""The CronJob controller. Schedules are yearly: moving lastScheduleTime back makes one run due at once."""
from workloads.cluster import at, parse
from workloads.controllers import ago, await_events, await_pods, finish, generic, name_of, owners, template
from workloads.runner import scenario

YEAR = 366 * 86400


def cron_job(c, spec="{}"):
    job = {"metadata": {"labels": {"l": "1"}, "annotations": {"a": "1"}}, "spec": {"backoffLimit": 0, "template": template(spec="restartPolicy: Never")}}
    return c.create({"kind": "CronJob", "metadata": {"name": "w"}, "spec": {"schedule": "0 0 1 1 *", "timeZone": "Etc/UTC", "jobTemplate": job, **parse(spec)}})


def make_due(c, day, suspend=False):
    c.patch("CronJob", "w", {"spec": {"schedule": f"0 0 {day} 1 *", "suspend": True}})
    c.patch("CronJob", "w", {"status": {"lastScheduleTime": ago(YEAR)}}, "status")
    c.patch("CronJob", "w", {"spec": {"suspend": suspend}})


def run(c, day):
    """Returns the Job scheduled for this day in January."""
    make_due(c, day)
    job = c.until(lambda: next((job for job in c.list("Job") if scheduled(job).startswith(f"01-0{day}")), None), 40)
    c.wait_for("CronJob", "w", lambda thing: name_of(job) in listed(thing), 40)
    return job


def await_next_second(c, job):
    """Gives the next Job a later start time. The history orders equal times by name, which depends on the year of each run."""
    c.wait_for("Job", name_of(job), lambda thing: (start := at(thing, "status.startTime")) and start < ago(0), 40)
    return job


def scheduled(job):
    return (at(job, "metadata.annotations") or {}).get("batch.kubernetes.io/cronjob-scheduled-timestamp", "")[5:]


def listed(thing):
    return [each["name"] for each in at(thing, "status.active") or []]


def end(c, job, code):
    finish(c, await_pods(c, 1, labels="job-name=" + name_of(job))[0], code)
    return c.wait_for("CronJob", "w", lambda thing: name_of(job) not in listed(thing), 40)


@scenario
def concurrent_jobs_and_history(c):
    cron_job(c, "{successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 0, timeZone: Asia/Tokyo}")
    jobs = [await_next_second(c, run(c, day)) for day in (1, 2, 3)]
    c.observe("job", [generic(name_of(jobs[0])), scheduled(jobs[0]), sorted(jobs[0]["metadata"]["annotations"]), jobs[0]["metadata"]["labels"], owners(jobs[0])])
    status = c.get("CronJob", "w")["status"]
    c.observe("active", [len(status["active"]), sorted(status["active"][0]), status["lastScheduleTime"][5:]])
    c.observe("after a failure", sorted(end(c, jobs[2], 1)["status"]))
    end(c, jobs[0], 0)
    c.observe("after successes", sorted(end(c, jobs[1], 0)["status"]))
    c.until(lambda: len(c.list("Job")) == 1, 40)
    c.observe("history", [scheduled(job) for job in c.list("Job")])
    c.observe("events", await_events(c, "w", "SuccessfulCreate", "SawCompletedJob", "SuccessfulDelete"))


@scenario
def forbid(c):
    owner = cron_job(c, "concurrencyPolicy: Forbid")
    reference = {"apiVersion": "batch/v1", "kind": "CronJob", "name": "w", "uid": owner["metadata"]["uid"], "controller": True}
    c.create({"kind": "Job", "metadata": {"name": "manual", "ownerReferences": [reference]}, "spec": owner["spec"]["jobTemplate"]["spec"]})
    c.observe("manual Job", await_events(c, "w", "UnexpectedJob"))
    first = run(c, 1)
    c.observe("active beside a manual Job", list(map(generic, listed(c.get("CronJob", "w")))))
    make_due(c, 2)
    c.observe("second run", [await_events(c, "w", "JobAlreadyActive"), len(c.list("Job"))])
    c.delete("Job", name_of(first), propagationPolicy="Background")
    c.observe("deleted Job", await_events(c, "w", "MissingJob"))
    c.observe("the skipped run starts", c.until(lambda: [scheduled(job) for job in c.list("Job") if scheduled(job)], 40))


@scenario
def replace(c):
    cron_job(c, "concurrencyPolicy: Replace")
    run(c, 1)
    run(c, 2)
    c.observe("jobs", [scheduled(job) for job in c.list("Job")])
    c.observe("active", len(listed(c.get("CronJob", "w"))))
    c.observe("events", await_events(c, "w", "SuccessfulDelete"))


@scenario
def suspension_and_deadline(c):
    cron_job(c, "suspend: true")
    make_due(c, 1, suspend=True)
    c.observe("suspended", c.holds(lambda: not c.list("Job"), 3))
    c.patch("CronJob", "w", "spec: {suspend: false, startingDeadlineSeconds: 10}")
    c.observe("past the deadline", [c.holds(lambda: not c.list("Job"), 3), [event["reason"] for event in c.events("w")]])
    c.patch("CronJob", "w", "spec: {startingDeadlineSeconds: null, schedule: '0 0 * * *'}")
    c.observe("a new schedule starts no run by itself", c.holds(lambda: not c.list("Job"), 2))
    c.patch("CronJob", "w", "metadata: {labels: {changed: 'yes'}}")
    c.observe("many missed runs", await_events(c, "w", "TooManyMissedTimes", "SuccessfulCreate"))


@scenario
def rejected_job(c):
    c.create("{kind: ResourceQuota, metadata: {name: q}, spec: {hard: {count/jobs.batch: '0'}}}")
    c.wait_for("ResourceQuota", "q", lambda quota: at(quota, "status.used"))
    cron_job(c)
    make_due(c, 1)
    c.observe("events", await_events(c, "w", "FailedCreate"))
