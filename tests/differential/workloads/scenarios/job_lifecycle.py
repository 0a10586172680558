"""Changes to running Jobs, their deletion and TTL, and the schedules and history of CronJobs."""
import datetime

from workloads.cluster import at, condition
from workloads.controllers import active, ago, await_events, await_pods, bind_to_absent_node, finish, name_of, owners, remove, set_ready, template
from workloads.runner import scenario
from workloads.scenarios.cron_jobs import YEAR, cron_job, listed, make_due, run
from workloads.scenarios.jobs import counts, finished, index, indexed, job

INIT = {"restartPolicy": "Never", "initContainers": [{"name": "init", "image": "one"}]}


@scenario
def zero_parallelism_pauses(c):
    job(c, "{parallelism: 0, completions: 1}")
    c.observe("paused", [counts(c), at(c.get("Job", "w"), "status.startTime")])
    c.patch("Job", "w", "spec: {parallelism: 5}")
    c.observe("no more pods than completions", counts(c, active=1))


@scenario
def indexed_job_grows(c):
    finish(c, indexed(c, 2)[0])
    counts(c, succeeded=1)
    c.patch("Job", "w", "spec: {completions: 4, parallelism: 4}")
    c.observe("grown", [counts(c, active=3), sorted(map(index, active(c)))])


@scenario
def index_variable(c):
    own = {"name": "c", "image": "one", "env": [{"name": "JOB_COMPLETION_INDEX", "value": "own"}]}
    pod = indexed(c, 1, {"template": template(spec={**INIT, "containers": [own], "hostname": "own", "subdomain": "s"})})[0]
    c.observe("pod", [at(pod, "spec." + path) for path in ("containers.0.env", "initContainers.0.env", "hostname", "subdomain")])


@scenario
def lowered_backoff_limit(c):
    job(c, "{backoffLimit: 3}")
    finish(c, await_pods(c, 1)[0], 1)
    counts(c, failed=1, active=1)
    c.patch("Job", "w", "spec: {backoffLimit: 0}")
    c.observe("status", finished(c))


@scenario
def scheduling_changes_before_the_start(c):
    job(c, "{suspend: true, activeDeadlineSeconds: 1}")
    counts(c, lambda thing: condition(thing, "Suspended"))
    c.observe("no deadline while suspended", c.holds(lambda: not condition(c.get("Job", "w"), "FailureTarget"), 2))
    c.patch("Job", "w", "spec: {suspend: false, activeDeadlineSeconds: null, template: {metadata: {labels: {queue: q}}, spec: {nodeSelector: {pool: p}}}}")
    pod = await_pods(c, 1)[0]
    c.observe("pod", [pod["metadata"]["labels"]["queue"], pod["spec"]["nodeSelector"]])


@scenario
def suspension_keeps_completions(c):
    first, second = indexed(c, 2)
    finish(c, first)
    bind_to_absent_node(c, second)
    counts(c, succeeded=1)
    c.patch("Job", "w", "spec: {suspend: true}")
    c.observe("suspended", counts(c, active=0, terminating=1))
    finish(c, second, 143)
    c.observe("the stopped pod is no failure", counts(c, terminating=0))
    c.patch("Job", "w", "spec: {suspend: false}")
    c.observe("resumed", list(map(index, await_pods(c, 1))))


@scenario
def failure_policy_on_a_condition(c):
    job(c, "podFailurePolicy: {rules: [{action: FailJob, onPodConditions: [{type: ConfigIssue}]}]}")
    finish(c, await_pods(c, 1)[0], 1, conditions=[{"type": "ConfigIssue", "status": "True"}])
    c.observe("status", [finished(c), await_events(c, "w", "PodFailurePolicy")])


@scenario
def failure_policy_on_an_init_container(c):
    job(c, {"template": template(spec=INIT), "podFailurePolicy": {"rules": [{"action": "FailJob", "onExitCodes": {"operator": "NotIn", "values": [1]}}]}})
    state = {"name": "init", "image": "one", "imageID": "", "ready": False, "restartCount": 0, "state": {"terminated": {"exitCode": 3}}}
    c.patch("Pod", name_of(await_pods(c, 1)[0]), {"status": {"phase": "Failed", "initContainerStatuses": [state]}}, "status")
    c.observe("status", finished(c))


@scenario
def success_policy_waits_for_terminating_pods(c):
    leader, worker = indexed(c, 2, "successPolicy: {rules: [{succeededIndexes: '0'}]}")
    bind_to_absent_node(c, worker)
    set_ready(c, [worker])
    finish(c, leader)
    c.observe("met", counts(c, terminating=1, active=0))
    remove(c, worker)
    c.observe("complete", finished(c))


@scenario
def deleted_job_only_reports(c):
    job(c, "{completions: 3, parallelism: 2}")
    pods = await_pods(c, 2)
    counts(c, active=2)
    c.patch("Job", "w", "metadata: {finalizers: [a.example/b]}")
    c.afterwards(lambda: c.patch("Job", "w", "metadata: {finalizers: null}"))
    c.delete("Job", "w", propagationPolicy="Background")
    c.until(lambda: not any(at(pod, "metadata.finalizers") for pod in c.list("Pod")), 20)
    finish(c, pods[0])
    set_ready(c, pods[1:])
    c.observe("status", [counts(c, active=1, ready=1), len(active(c))])


@scenario
def ttl_of_a_failed_job(c):
    job(c, "{backoffLimit: 0, ttlSecondsAfterFinished: 3600}")
    pod = await_pods(c, 1)[0]
    c.patch("Pod", name_of(pod), {"metadata": {"finalizers": [*pod["metadata"]["finalizers"], "a.example/b"]}})
    finish(c, pod, 1)
    finished(c)
    c.observe("kept", c.holds(lambda: c.get("Job", "w"), 1))
    c.patch("Job", "w", "spec: {ttlSecondsAfterFinished: 1}")
    c.observe("waits for its pod", at(c.wait_for("Job", "w", lambda thing: at(thing, "metadata.deletionTimestamp"), 40), "metadata.finalizers"))
    c.patch("Pod", name_of(pod), "metadata: {finalizers: null}")
    c.observe("deleted", c.gone("Job", "w"))


@scenario
def job_created_from_a_cron_job(c):
    cron_job(c, "{successfulJobsHistoryLimit: 0, suspend: true}")
    c.kubectl("create", "job", "manual", "--from=cronjob/w")
    c.observe("owners", owners(c.get("Job", "manual")))
    finish(c, await_pods(c, 1)[0])
    c.observe("removed by the history limit", c.gone("Job", "manual"))
    c.observe("status", c.wait_for("CronJob", "w", lambda thing: thing["status"], 20)["status"])


@scenario
def interval_schedule(c):
    cron_job(c, "{schedule: '@every 1h', timeZone: null}")
    start = ago(9000)
    c.patch("CronJob", "w", {"status": {"lastScheduleTime": start}}, "status")
    due = c.wait_for("CronJob", "w", listed, 40)["status"]["lastScheduleTime"]
    c.observe("seconds after the last run", (parse_time(due) - parse_time(start)).total_seconds())


def parse_time(text):
    return datetime.datetime.strptime(text, "%Y-%m-%dT%H:%M:%S%z")


@scenario
def schedule_syntax(c):
    """Each schedule has a predicate for the days on which it runs."""
    schedules = {"0 0 13 * fri": lambda day: day.day == 13 or day.weekday() == 4, "0 0 */2 * 1": lambda day: day.day % 2 or day.weekday() == 0,
                 "0 0 ? JAN-MAR,Apr-12 sun": lambda day: day.weekday() == 6, "0 0 5/10 * *": lambda day: day.day % 10 == 5,
                 "0 0 */1 * 2": lambda day: day.weekday() == 1, "0 0 1-31 * 2": lambda day: True, "0 0 * * 0-4/2": lambda day: day.weekday() in (6, 1, 3),
                 "*/90 0 * * *": lambda day: True, "00 00 01 */5 *": lambda day: day.day == 1 and day.month % 5 == 1}
    spec = cron_job(c)["spec"]
    today = parse_time(ago(0)).replace(hour=0, minute=0, second=0)
    for number, (schedule, matches) in enumerate(schedules.items()):
        name = f"s{number}"
        c.create({"kind": "CronJob", "metadata": {"name": name}, "spec": {**spec, "schedule": schedule}})
        c.patch("CronJob", name, {"status": {"lastScheduleTime": ago(YEAR)}}, "status")
        expected = next(day for day in (today - datetime.timedelta(days=back) for back in range(366)) if matches(day))
        c.observe(schedule, parse_time(c.wait_for("CronJob", name, listed, 10)["status"]["lastScheduleTime"]) == expected)


@scenario
def deleted_run_is_not_repeated(c):
    cron_job(c)
    c.delete("Job", name_of(run(c, 1)), propagationPolicy="Background")
    c.observe("status", sorted(c.wait_for("CronJob", "w", lambda thing: not listed(thing), 40)["status"]))
    c.observe("no new Job", c.holds(lambda: not c.list("Job"), 2))


@scenario
def job_name_is_taken(c):
    spec = cron_job(c)["spec"]["jobTemplate"]["spec"]
    new_year = parse_time(ago(0)).replace(month=1, day=1, hour=0, minute=0, second=0)
    c.create({"kind": "Job", "metadata": {"name": f"w-{int(new_year.timestamp()) // 60}"}, "spec": spec})
    make_due(c, 1)
    c.observe("the run is not recorded", c.holds(lambda: parse_time(c.get("CronJob", "w")["status"]["lastScheduleTime"]) != new_year, 3))
    c.observe("jobs", list(map(owners, c.list("Job"))))


@scenario
def date_that_never_comes(c):
    cron_job(c, "schedule: 0 0 31 2 *")
    c.observe("no Job", c.holds(lambda: not c.list("Job"), 2))
    c.observe("events", await_events(c, "w", "InvalidSchedule"))


@scenario
def deleted_pod_succeeds_too_late(c):
    job(c, "{completions: 1, parallelism: 1, backoffLimit: 0, podReplacementPolicy: TerminatingOrFailed}")
    pod = await_pods(c, 1)[0]
    bind_to_absent_node(c, pod)
    c.delete("Pod", name_of(pod))
    c.observe("while it terminates", counts(c, failed=1, terminating=1))
    finish(c, pod)
    c.observe("a late success changes nothing", finished(c))
