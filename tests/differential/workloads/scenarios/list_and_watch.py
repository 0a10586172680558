"""Lists and watches as informers use them."""
from workloads.callers import brief, send
from workloads.cluster import at
from workloads.machinery import Watch, idle_pod, names
from workloads.runner import scenario
from workloads.watching import revision


def config_map(c, name, **metadata):
    return c.create({"kind": "ConfigMap", "metadata": {"name": name, "labels": {"mine": name}, **metadata}})


def summary(events, *paths):
    return [[event["type"], *(at(event["object"], path) for path in paths)] for event in events]


@scenario
def pod_enters_and_leaves_a_field_selector(c):
    watch = Watch(c, "Pod", f"resourceVersion={revision(c, 'Pod')}&fieldSelector=spec.nodeName%3D{c.namespace},status.phase!%3DFailed")
    c.create(idle_pod("one"))
    send(c, "POST", "Pod", "one", {"metadata": {"name": "one", "annotations": {"a": "b"}}, "target": {"name": c.namespace}}, subresource="binding")
    c.observe("bound twice", brief(send(c, "POST", "Pod", "one", {"metadata": {"name": "one"}, "target": {"name": "other"}}, subresource="binding")))
    failed = c.patch("Pod", "one", "status: {phase: Failed}", "status")
    events = watch.take(2)
    c.observe("events", summary(events, "status.phase", "metadata.annotations", "status.conditions.0.type"))
    c.observe("version of the departure", at(events[1], "object.metadata.resourceVersion") == at(failed, "metadata.resourceVersion"))
    c.delete("Pod", "one", gracePeriodSeconds=0)


@scenario
def events_of_a_finalized_object(c):
    watch = Watch(c, "ConfigMap", f"resourceVersion={revision(c, 'ConfigMap')}&labelSelector=mine")
    config_map(c, "one", finalizers=["example.com/a"])
    c.delete("ConfigMap", "one")
    c.delete("ConfigMap", "one")
    c.patch("ConfigMap", "one", "{metadata: {finalizers: null}, data: {a: b}}")
    c.observe("events", summary(watch.take(3), "metadata.finalizers", "metadata.deletionGracePeriodSeconds", "data"))


@scenario
def dry_runs_and_empty_updates_send_no_event(c):
    config_map(c, "one")
    watch = Watch(c, "ConfigMap", f"resourceVersion={revision(c, 'ConfigMap')}&labelSelector=mine")
    c.update("ConfigMap", "one", lambda thing: thing.update(data={}))
    c.patch("ConfigMap", "one", "metadata: {annotations: {a: null}}")
    c.delete("ConfigMap", "one", dryRun=["All"])
    send(c, "DELETE", "ConfigMap", query="dryRun=All")
    send(c, "POST", "ConfigMap", body="metadata: {name: dry, labels: {mine: a}}", query="dryRun=All")
    config_map(c, "last")
    c.observe("first event", summary(watch.take(1), "metadata.name"))


@scenario
def deletion_of_an_unscheduled_pod(c):
    c.create(idle_pod("one"))
    watch = Watch(c, "Pod", "resourceVersion=" + revision(c, "Pod"))
    answer = c.delete("Pod", "one")
    c.observe("response", [at(answer.body, path) for path in ("kind", "metadata.deletionGracePeriodSeconds", "metadata.generation")])
    events = watch.take(1)
    events += watch.take(events[0]["type"] != "DELETED")
    c.observe("events", summary(events, "metadata.deletionGracePeriodSeconds", "metadata.deletionTimestamp"))


@scenario
def grace_period_only_shrinks(c):
    c.create(idle_pod("one", nodeName=c.namespace, terminationGracePeriodSeconds=300))
    for seconds in (None, 600, 100, -5):
        c.observe(str(seconds), [at(c.delete("Pod", "one", gracePeriodSeconds=seconds).body, "metadata." + name) for name in ("deletionGracePeriodSeconds", "generation")])
    c.observe("forced", [c.delete("Pod", "one", gracePeriodSeconds=0).code, c.get("Pod", "one")])


@scenario
def list_at_an_exact_version(c):
    config_map(c, "a")
    then = at(config_map(c, "b"), "metadata.resourceVersion")
    c.delete("ConfigMap", "a")
    config_map(c, "c")
    for title, query in (("exact", "resourceVersionMatch=Exact"), ("with a limit", "limit=9")):
        listed = send(c, "GET", "ConfigMap", query=f"labelSelector=mine&resourceVersion={then}&{query}").body
        c.observe(title, [names(listed["items"]), listed["metadata"]["resourceVersion"] == then])


@scenario
def pages_with_a_selector(c):
    for name in "abcde":
        config_map(c, name)
    seen, token = [], ""
    for _ in range(9):
        page = send(c, "GET", "ConfigMap", query=f"limit=2&labelSelector=mine+in+(a,c,d,e)&continue={token}").body
        seen.append([names(page["items"]), page["metadata"].get("remainingItemCount")])
        c.delete("ConfigMap", "e")
        if not (token := page["metadata"].get("continue")):
            break
    c.observe("pages", seen)
