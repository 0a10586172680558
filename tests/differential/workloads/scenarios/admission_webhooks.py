"""Mutating and validating admission webhooks. Each one matches only objects of its own scenario."""
import base64
import json
import threading

from workloads.cluster import JSON_PATCH, MERGE, at, pod_spec
from workloads.extensions import CRD, Webhooks, define, definition, dry_run, group_of, outcome, use_version, version
from workloads.runner import scenario

MUTATING, VALIDATING = "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"
ALLOW = {"allowed": True}


def deny(_request=None):
    return {"allowed": False, "status": {"message": "not wanted"}}


def add(path, value):
    patch = json.dumps([{"op": "add", "path": path, "value": value}])
    return {**ALLOW, "patchType": "JSONPatch", "patch": base64.b64encode(patch.encode()).decode()}


def hook(c, client, resources=("configmaps",), operations=("CREATE",), group="", name="one", **fields):
    return {"name": f"{name}.example.com", "clientConfig": client, "sideEffects": "None", "admissionReviewVersions": ["v1"],
            "rules": [{"apiGroups": [group], "apiVersions": ["*"], "resources": list(resources), "operations": list(operations)}],
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": c.namespace}}, **fields}


def configuration(c, kind, *hooks, suffix=""):
    return {"kind": kind, "metadata": {"name": c.namespace + suffix, "labels": {"scenario": c.namespace}}, "webhooks": list(hooks)}


def config_map(name="one", labels=None, **data):
    return {"kind": "ConfigMap", "metadata": {"name": name, "labels": labels}, "data": {"first": "1", **data}}


def unscheduled_pod(name="one", labels=None):
    return {"kind": "Pod", "metadata": {"name": name, "labels": labels}, "spec": pod_spec(spec={"schedulerName": "nobody"})}


def until_denied(c, thing):
    c.until(lambda: not dry_run(c, thing).ok)
    return outcome(c.try_create(thing))


def until_mutated(c, thing, path):
    c.until(lambda: at(dry_run(c, thing).body, path))
    return c.create(thing)


@scenario(quick=True)
def deny_create_update_and_patch(c):
    client = Webhooks(c).client(lambda request: deny() if at(request, "object.metadata.labels.bad") else ALLOW)
    c.create(configuration(c, VALIDATING, hook(c, client, ["configmaps", "pods"], ["CREATE", "UPDATE"])))
    c.observe("create", until_denied(c, config_map(labels={"bad": "1"})))
    c.observe("create a pod", outcome(c.try_create(unscheduled_pod(labels={"bad": "1"}))))
    good = c.create(config_map())
    good["metadata"]["labels"] = {"bad": "1"}
    c.observe("update", outcome(c.server.ask("PUT", c.path("ConfigMap", "one"), good)))
    c.observe("patch", outcome(c.server.ask("PATCH", c.path("ConfigMap", "one"), {"metadata": {"labels": {"bad": "1"}}}, MERGE)))
    other = c.create({"kind": "Namespace", "metadata": {"name": c.namespace + "-other"}})["metadata"]["name"]
    c.observe("in another namespace", outcome(c.server.ask("POST", f"/api/v1/namespaces/{other}/configmaps", config_map(labels={"bad": "1"}))))


@scenario
def review_contents(c):
    hooks = Webhooks(c)
    c.create(configuration(c, VALIDATING, hook(c, hooks.client(lambda _: {**ALLOW, "warnings": ["careful"]}), operations=["*"])))
    c.until(lambda: dry_run(c, config_map()).warnings)
    c.observe("warnings", c.try_create(config_map()).warnings)
    c.patch("ConfigMap", "one", {"data": {"first": "2"}})
    c.delete("ConfigMap", "one", propagationPolicy="Background")
    for title, request in zip(["dry run", "create", "patch", "delete"], hooks.requests[-4:]):
        shown = {name: value for name, value in request.items() if name not in ("uid", "userInfo", "object", "oldObject")}
        c.observe(title, {**shown, "new": at(request, "object.data"), "old": at(request, "oldObject.data"), "new kind": at(request, "object.kind")})


@scenario
def status_of_a_denial(c):
    statuses = {"none": None, "code": {"code": 418, "message": "text"}, "low": {"code": 200, "message": "text"}, "reason": {"reason": "Because"}}
    c.create(configuration(c, VALIDATING, hook(c, Webhooks(c).client(lambda request: {"allowed": False, "status": statuses.get(request["name"])}))))
    for name in statuses:
        c.observe(name, until_denied(c, config_map(name)))


@scenario
def deny_attach(c):
    c.create(unscheduled_pod())
    hooks = Webhooks(c)
    c.create(configuration(c, VALIDATING, hook(c, hooks.client(deny), ["pods/attach"], ["CONNECT"])))

    def attach():
        return c.server.ask("POST", c.path("Pod", "one", "attach") + "?stdout=true&container=c")
    c.until(lambda: attach() and hooks.requests)
    c.observe("attach", outcome(attach()))
    c.observe("request", [at(hooks.requests[-1], name) for name in ("operation", "subResource", "kind", "object")])


@scenario
def deny_custom_resources_and_definitions(c):
    define(c, "Widget")
    c.create("{kind: Widget, metadata: {name: old}}")
    client = Webhooks(c).client(deny)
    c.create(configuration(c, VALIDATING, hook(c, client, ["widgets"], ["*"], group_of(c)), hook(
        c, client, ["customresourcedefinitions"], group="apiextensions.k8s.io", name="two", objectSelector={"matchLabels": {"scenario": c.namespace}})))
    c.observe("create", until_denied(c, "{kind: Widget, metadata: {name: new}}"))
    c.observe("update", outcome(c.server.ask("PATCH", c.path("Widget", "old"), {"a": 1}, MERGE)))
    c.observe("delete", outcome(c.delete("Widget", "old")))
    c.observe("definition", outcome(c.try_create(definition(c, "Gadget"))))


@scenario
def timeouts_and_failure_policy(c):
    hooks, ended = Webhooks(c), threading.Event()
    c.afterwards(ended.set)
    hanging, slow = hooks.client(lambda _: ended.wait(60) and ALLOW), hooks.client(lambda _: ended.wait(2) or deny())
    cases = {"fail": (hanging, 1, "Fail"), "ignore": (hanging, 1, "Ignore"), "patient": (slow, 20, "Fail"), "untrusted": ({"url": slow["url"]}, 5, "Fail"),
             "invalid": (hooks.client(lambda _: {**ALLOW, "uid": "other"}), 20, "Fail")}
    c.create(configuration(c, VALIDATING, *(
        hook(c, client, name=name, timeoutSeconds=seconds, failurePolicy=policy, objectSelector={"matchLabels": {"case": name}})
        for name, (client, seconds, policy) in cases.items())))
    c.until(lambda: not dry_run(c, config_map(labels={"case": "untrusted"})).ok)
    for name in cases:
        answer = c.try_create(config_map(name, {"case": name}))
        c.observe(name, [answer.code, at(answer.body, "reason"), str(at(answer.body, "message")).split(": ")[:2]])


@scenario(quick=True)
def ordered_mutation_and_reinvocation(c):
    hooks = Webhooks(c)

    def after(needed, added):
        return hooks.client(lambda request: add(f"/data/{added}", "1") if needed in request["object"]["data"] else ALLOW)
    c.create(configuration(c, MUTATING, hook(c, after("third", "never"), name="a"), hook(c, after("third", "again"), name="b", reinvocationPolicy="IfNeeded"),
                           hook(c, after("first", "second"), name="c"), hook(c, after("second", "third"), name="d")))
    c.observe("keys", sorted(until_mutated(c, config_map(), "data.second")["data"]))


@scenario
def defaults_after_mutation(c):
    c.create(configuration(c, MUTATING, hook(c, Webhooks(c).client(lambda _: add("/spec/initContainers", [{"name": "added", "image": "busybox"}])), ["pods"])))
    c.observe("added container", until_mutated(c, unscheduled_pod(), "spec.initContainers")["spec"]["initContainers"][0] | {"volumeMounts": None})


@scenario
def mutate_custom_resources(c):
    schema = "{type: object, properties: {data: {type: object, properties: {declared: {type: string}, other: {type: string}}}}}"
    name = define(c, "Widget", version("v1", schema), version("v2", schema, storage=False))
    hooks = Webhooks(c)
    c.create(configuration(c, MUTATING, *(
        hook(c, hooks.client(lambda request, key=key: add(f"/data/{key}", request["operation"])), ["widgets"], ["CREATE", "UPDATE"], group_of(c), key)
        for key in ("declared", "pruned"))))
    c.observe("created", until_mutated(c, "{kind: Widget, metadata: {name: one}, data: {}}", "data.declared")["data"])
    c.patch(CRD, name, {"spec": {"versions": [version("v1", schema, storage=False), version("v2", schema)]}})
    use_version(c, "Widget", "v2")
    c.observe("patched with another storage version", c.patch("Widget", "one", {"data": {"other": "1"}})["data"])


@scenario
def match_conditions(c):
    client = Webhooks(c).client(lambda _: add("/data/added", "1"))
    for kind, handler in ((VALIDATING, Webhooks(c).client(lambda _: ALLOW)), (MUTATING, client)):
        answer = c.try_create(configuration(c, kind, hook(c, handler, matchConditions=[{"name": "a", "expression": "1 +"}])))
        c.observe(f"invalid in {kind}", [answer.code, "compilation failed" in answer.body["message"]])
        c.create(configuration(c, kind, hook(c, handler, matchConditions=[{"name": "a", "expression": "false"}])))
        c.update(kind, c.namespace, lambda thing: thing["webhooks"][0].update(matchConditions=[{"name": "b", "expression": "object.metadata.name != 'skip-me'"}]))
        c.observe(f"stored in {kind}", at(c.get(kind, c.namespace), "webhooks.0.matchConditions"))
    c.observe("matched", until_mutated(c, config_map(), "data.added")["data"])
    c.observe("skipped", c.create(config_map("skip-me"))["data"])


def _lifecycle(c, kind, handler, applies):
    client = Webhooks(c).client(handler)
    first = c.create(configuration(c, kind, hook(c, client)))["metadata"]["name"]
    c.observe("created", c.until(applies))
    c.update(kind, first, lambda thing: thing["webhooks"][0]["rules"][0].update(operations=["UPDATE"]))
    c.observe("updated to skip creation", c.until(lambda: not applies()))
    c.patch(kind, first, [{"op": "replace", "path": "/webhooks/0/rules/0/operations", "value": ["CREATE"]}], form=JSON_PATCH)
    c.observe("patched back", c.until(applies))
    for suffix in ("-b", "-c"):
        c.create(configuration(c, kind, hook(c, client), suffix=suffix))
    c.observe("listed", len(c.list(kind, f"scenario={c.namespace}")))
    c.observe("collection deleted", c.server.ask("DELETE", f"{c.path(kind)}?labelSelector=scenario={c.namespace}").code)
    c.observe("no longer called", [c.until(lambda: not applies()), c.list(kind, f"scenario={c.namespace}")])


@scenario
def validating_configuration_lifecycle(c):
    _lifecycle(c, VALIDATING, deny, lambda: not dry_run(c, config_map()).ok)


@scenario
def mutating_configuration_lifecycle(c):
    _lifecycle(c, MUTATING, lambda _: add("/data/added", "1"), lambda: "added" in dry_run(c, config_map()).body["data"])


@scenario
def configurations_are_exempt(c):
    hooks, own = Webhooks(c), {"matchLabels": {"scenario": c.namespace}}
    for kind, handler in ((MUTATING, lambda _: add("/metadata/labels/added", "1")), (VALIDATING, deny)):
        c.create(configuration(c, kind, hook(c, hooks.client(handler), ["*"], ["*"], "*", objectSelector=own)))
    c.until(lambda: not dry_run(c, config_map(labels=own["matchLabels"])).ok and any(at(each, "object.metadata.labels.added") for each in hooks.requests))
    for kind in (MUTATING, VALIDATING):
        labels = c.create(configuration(c, kind, suffix="-b"))["metadata"]["labels"]
        c.observe(kind, [labels, c.delete(kind, c.namespace + "-b").code])
