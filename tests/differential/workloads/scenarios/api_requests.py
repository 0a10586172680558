"""Watches, chunked lists, field validation, flow control objects and eviction, using only the API."""
import base64
import json

from workloads.cluster import APPLY, at, condition
from workloads.machinery import Watch, idle_pod, names, outcome, workload
from workloads.runner import scenario

FLOW_CONTROL = "flowcontrol.apiserver.k8s.io"


def _config_map(c, name, group="a"):
    return at(c.create({"kind": "ConfigMap", "metadata": {"name": name, "labels": {"group": group}}}), "metadata.resourceVersion")


def _change(c, name, value):
    return at(c.patch("ConfigMap", name, {"data": {"value": value}}), "metadata.resourceVersion")


def _seen(events):
    return [[event["type"], at(event, "object.metadata.name"), at(event, "object.data.value")] for event in events]


@scenario(quick=True)
def several_watchers(c):
    start = _config_map(c, "start", "none")
    watches = {selector: Watch(c, "ConfigMap", f"resourceVersion={start}&labelSelector=group+in+({selector})") for selector in ("a", "b", "a,b")}
    for name in ("a", "b"):
        _config_map(c, name, name)
        _change(c, name, "1")
        c.delete("ConfigMap", name)
    for selector, watch in watches.items():
        c.observe(selector, _seen(watch.take(3 * len(selector.split(",")))))


@scenario
def watch_from_a_version(c):
    _config_map(c, "one")
    first = _change(c, "one", "1")
    _change(c, "one", "2")
    c.delete("ConfigMap", "one")
    c.observe("events", _seen(Watch(c, "ConfigMap", f"resourceVersion={first}").take(2)))


@scenario
def watch_resumed(c):
    watch = Watch(c, "ConfigMap", "resourceVersion=" + _config_map(c, "one"))
    _change(c, "one", "1")
    events = watch.take(1)
    _change(c, "one", "2")
    c.delete("ConfigMap", "one")
    events += Watch(c, "ConfigMap", "resourceVersion=" + at(events, "0.object.metadata.resourceVersion")).take(2)
    c.observe("events", _seen(events))


@scenario
def watch_of_changing_labels(c):
    watch = Watch(c, "ConfigMap", "labelSelector=group=a&resourceVersion=" + _config_map(c, "one"))
    for step, group in enumerate("abba"):
        c.patch("ConfigMap", "one", {"metadata": {"labels": {"group": group}}, "data": {"value": str(step)}})
    c.delete("ConfigMap", "one")
    events = watch.take(4)
    c.observe("events", _seen(events))
    c.observe("labels", [at(event, "object.metadata.labels.group") for event in events])


@scenario
def watches_agree_on_the_order(c):
    watches = [Watch(c, "ConfigMap", "resourceVersion=" + _config_map(c, "one"))]
    versions = []
    for step in range(6):
        versions.append(_config_map(c, f"m{step}") if step % 2 else _change(c, "one", str(step)))
        watches.append(Watch(c, "ConfigMap", "resourceVersion=" + versions[-1]))
    c.observe("in order", [[at(event, "object.metadata.resourceVersion") for event in watch.take(6 - start)] == versions[start:]
                           for start, watch in enumerate(watches)])


def _templates(c, wanted):
    for name in wanted:
        c.create({"kind": "PodTemplate", "metadata": {"name": name}, "template": {"spec": idle_pod(name)["spec"]}})


def _pages(c, token):
    pages = []
    while token or not pages:
        pages.append(c.server.get(f"{c.path('PodTemplate')}?limit=3&continue={token}").body)
        token = at(pages[-1], "metadata.continue")
    return {"names": [names(page["items"]) for page in pages], "remaining": [at(page, "metadata.remainingItemCount") for page in pages],
            "versions": len({at(page, "metadata.resourceVersion") for page in pages})}


@scenario(quick=True)
def list_in_chunks(c):
    _templates(c, "abcdefgh")
    c.observe("pages", _pages(c, ""))
    token = at(c.server.get(c.path("PodTemplate") + "?limit=2").body, "metadata.continue")
    c.delete("PodTemplate", "e")
    c.observe("pages from before a change", _pages(c, token))
    c.observe("all", names(c.list("PodTemplate")))


@scenario
def list_continued_at_the_latest_version(c):
    """The 410 for an expired token carries a token of this form. Waiting for a compaction would take ten minutes."""
    _templates(c, "abcdefgh")
    token = json.loads(base64.urlsafe_b64decode(at(c.server.get(c.path("PodTemplate") + "?limit=2").body, "metadata.continue") + "=="))
    c.delete("PodTemplate", "c")
    _templates(c, "z")
    c.observe("pages", _pages(c, base64.urlsafe_b64encode(json.dumps({**token, "rv": -1}).encode()).decode().rstrip("=")))


def _validated(c, text):
    for validation in ("Strict", "Warn", "Ignore"):
        answer = c.server.ask("POST", f"{c.path('Deployment')}?dryRun=All&fieldValidation={validation}", text.encode())
        c.observe(validation, [outcome(answer), answer.warnings])


@scenario
def unknown_and_duplicate_fields(c):
    _validated(c, json.dumps(workload("Deployment", "one", 0)).replace('"replicas": 0', '"more": 1, "replicas": 1, "replicas": 0'))


@scenario
def unknown_metadata_fields(c):
    _validated(c, json.dumps(workload("Deployment", "one", 0)).replace('"name": "one"', '"name": "one", "more": 1'))


@scenario
def messages_of_apply(c):
    def apply(manager, **fields):
        thing = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "one"}, **fields}
        return outcome(c.server.ask("PATCH", f"{c.path('ConfigMap', 'one')}?fieldManager={manager}", thing, APPLY))

    c.observe("unknown field", apply("a", dta={"a": "1"}))
    c.observe("wrong type", apply("a", data={"a": 1}))
    c.observe("created", apply("a", data={"a": "1", "b": "1"}))
    c.patch("ConfigMap", "one", {"data": {"c": "1"}})
    c.observe("one conflict", apply("b", data={"a": "2"}))
    c.observe("three conflicts", apply("b", data={"a": "2", "b": "2", "c": "2"}))


def _operations(c, kind, spec, change):
    name, label = c.namespace, f"test={c.namespace}"
    c.observe("discovered", sorted(each["name"] for each in c.server.get(f"/apis/{FLOW_CONTROL}/v1").body["resources"] if each["kind"] == kind))
    c.observe("versions", [each["version"] for each in c.server.get(f"/apis/{FLOW_CONTROL}").body["versions"]])
    first, _ = (c.create({"kind": kind, "metadata": {"name": name + suffix, "labels": {"test": name}}, "spec": spec}) for suffix in ("", "-b"))
    c.observe("created", first["spec"])
    c.observe("listed", names(c.list(kind, label)))
    watch = Watch(c, kind, f"labelSelector={label}&resourceVersion={at(first, 'metadata.resourceVersion')}")
    patched = c.patch(kind, name, {"metadata": {"annotations": {"a": "b"}}, "spec": change})
    c.observe("patched", [patched["spec"], at(patched, "metadata.annotations"), at(patched, "metadata.generation")])
    c.observe("updated", at(c.update(kind, name, lambda thing: thing.update(spec=spec)), "metadata.generation"))
    own = {"type": "Own", "status": "True", "reason": "Test"}
    c.update(kind, name, lambda thing: thing.setdefault("status", {}).setdefault("conditions", []).append(own), "status")
    c.observe("status", condition(c.get(kind, name, "status"), "Own"))
    c.observe("deleted", [c.delete(kind, name).code, c.server.ask("DELETE", f"{c.path(kind)}?labelSelector={label}").code, c.list(kind, label)])
    events = []
    while sum(event["type"] == "DELETED" for event in events) < 2 and (more := watch.take(1)):
        events += more
    c.observe("deletions watched", [at(event, "object.metadata.name") for event in events if event["type"] == "DELETED"])


@scenario
def flow_schema_operations(c):
    rule = {"subjects": [{"kind": "User", "user": {"name": c.namespace}}], "nonResourceRules": [{"verbs": ["*"], "nonResourceURLs": ["*"]}]}
    _operations(c, "FlowSchema", {"priorityLevelConfiguration": {"name": "global-default"}, "rules": [rule]}, {"matchingPrecedence": 9000})


@scenario
def priority_level_operations(c):
    _operations(c, "PriorityLevelConfiguration", {"type": "Limited", "limited": {"nominalConcurrencyShares": 1, "limitResponse": {"type": "Reject"}}},
                {"limited": {"nominalConcurrencyShares": 2}})


@scenario(quick=True)
def eviction_marks_the_pod(c):
    c.create(idle_pod("one", metadata={"finalizers": ["example.com/hold"]}))
    c.afterwards(lambda: c.patch("Pod", "one", {"metadata": {"finalizers": None}}))
    c.observe("response", c.evict("one").body)
    pod = c.get("Pod", "one")
    c.observe("condition", condition(pod, "DisruptionTarget"))
    c.observe("terminating", "deletionTimestamp" in pod["metadata"])
