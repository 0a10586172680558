"""Webhooks, reviews and evictions in requests other than a plain create."""
import base64
import json

from workloads.callers import apply, attempt, brief, owners, send
from workloads.cluster import MERGE, at
from workloads.extensions import Webhooks, define, group_of, use_version, version
from workloads.machinery import idle_pod, workload
from workloads.runner import scenario

ALLOW = {"allowed": True}


def register(c, handler, resources, operations=("*",), kind="Validating", rule=None, **fields):
    """Returns the list of the webhook's requests, once it receives them."""
    server = Webhooks(c)
    rules = [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": operations, "resources": resources, **(rule or {})},
             {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["limitranges"]}]
    client = server.client(lambda request: ALLOW if request["kind"]["kind"] == "LimitRange" else handler(request))
    c.create({"kind": kind + "WebhookConfiguration", "metadata": {"name": c.namespace}, "webhooks": [{
        "name": "one.example.com", "clientConfig": client, "rules": rules, "sideEffects": "None", "admissionReviewVersions": ["v1"],
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": c.namespace}}, **fields}]})
    c.until(lambda: attempt(c, "{kind: LimitRange, metadata: {name: probe}}") and server.requests)
    server.requests.clear()
    return server.requests


def seen(requests, *paths):
    return [[at(request, path) for path in paths] for request in requests if request["userInfo"]["username"].split(":")[0] != "system" or request.get("dryRun")]


def patch(*operations):
    return {"allowed": True, "patchType": "JSONPatch", "patch": base64.b64encode(json.dumps(operations).encode()).decode()}


@scenario
def webhook_sees_subresources(c):
    c.create(workload("Deployment", "one", 0))
    c.create(idle_pod("one"))
    requests = register(c, lambda _: ALLOW, ["deployments/scale", "pods/eviction", "pods/binding", "serviceaccounts/token"])
    send(c, "PATCH", "Deployment", "one", "spec: {replicas: 1}", subresource="scale", query="dryRun=All", form=MERGE)
    send(c, "POST", "Pod", "one", "{apiVersion: policy/v1, kind: Eviction, metadata: {name: one}}", subresource="eviction", query="dryRun=All")
    send(c, "POST", "Pod", "one", "{metadata: {name: one}, target: {name: none}}", subresource="binding", query="dryRun=All")
    send(c, "POST", "ServiceAccount", "default", "spec: {}", subresource="token", query="dryRun=All")
    c.observe("requests", seen(requests, "operation", "kind", "resource", "subResource", "name", "object.kind", "oldObject.kind", "options.kind"))


@scenario
def webhook_changes_a_scale(c):
    c.create(workload("Deployment", "one", 0))
    register(c, lambda _: patch({"op": "replace", "path": "/spec/replicas", "value": 1}), ["deployments/scale"], kind="Mutating")
    answer = send(c, "PATCH", "Deployment", "one", "spec: {replicas: 5}", subresource="scale", form=MERGE)
    c.observe("capped", [brief(answer), at(answer.body, "spec"), at(c.get("Deployment", "one"), "spec.replicas")])


@scenario
def webhook_sees_deletions(c):
    for name in "ab":
        c.create({"kind": "Secret", "metadata": {"name": name}})
    requests = register(c, lambda _: ALLOW, ["secrets"])
    c.delete("Secret", "a", dryRun=["All"], propagationPolicy="Foreground", gracePeriodSeconds=3)
    c.delete("Secret", "none", dryRun=["All"])
    send(c, "DELETE", "Secret", query="dryRun=All")
    c.observe("requests", seen(requests, "operation", "name", "object", "oldObject.metadata.name", "options"))


@scenario
def webhook_sees_applies(c):
    requests = register(c, lambda _: ALLOW, ["secrets"])
    secret = "{kind: Secret, metadata: {name: one}, stringData: {a: b}}"
    apply(c, "a", secret, "fieldValidation=Strict")
    apply(c, "a", secret, "force=true")
    c.observe("requests", [[at(request, path) for path in ("operation", "options", "object.data", "object.stringData", "object.metadata.managedFields.0.manager")]
                           for request in requests if request["kind"]["kind"] == "Secret"])


@scenario
def mutation_of_an_applied_object(c):
    register(c, lambda _: patch({"op": "add", "path": "/data/added", "value": "1"}, {"op": "add", "path": "/data/a", "value": "changed"}), ["configmaps"],
             ["CREATE", "UPDATE"], "Mutating")
    thing = "{kind: ConfigMap, metadata: {name: one}, data: {a: b}}"
    first, second = apply(c, "a", thing).body, apply(c, "a", thing).body
    c.observe("created", [first["data"], owners(first, "a")])
    c.observe("nothing is written again", first["metadata"]["resourceVersion"] == second["metadata"]["resourceVersion"])


@scenario
def webhook_for_an_equivalent_version(c):
    define(c, "Widget", version("v1"), version("v2", storage=False))
    requests = register(c, lambda _: patch({"op": "add", "path": "/seen", "value": True}), ["widgets"], ["CREATE"], "Mutating",
                        {"apiGroups": [group_of(c)], "apiVersions": ["v1"]})
    use_version(c, "Widget", "v2")
    made = attempt(c, "{kind: Widget, metadata: {name: one}}").body
    c.observe("result", [made["apiVersion"], made.get("seen")])
    c.observe("request", seen(requests, "kind.version", "requestKind.version", "resource.version", "requestResource.version", "object.apiVersion"))


@scenario
def invalid_mutations(c):
    patches = {"missing": {"op": "replace", "path": "/none/a", "value": 1}, "mistyped": {"op": "add", "path": "/data", "value": {"a": 1}},
               "renamed": {"op": "replace", "path": "/metadata/name", "value": "other"}, "moved": {"op": "replace", "path": "/metadata/namespace", "value": "other"},
               "unknown": {"op": "add", "path": "/unknown", "value": 1}, "invalid": {"op": "add", "path": "/data", "value": {"a b": "c"}}}
    register(c, lambda request: patch(patches[request["name"]]), ["configmaps"], ["CREATE"], "Mutating", failurePolicy="Ignore")
    for name in patches:
        answer = attempt(c, {"kind": "ConfigMap", "metadata": {"name": name}})
        c.observe(name, [answer.code, at(answer.body, "reason"), at(answer.body, "metadata.name"), answer.warnings])


@scenario
def warnings_accompany_a_rejection(c):
    register(c, lambda _: {**ALLOW, "warnings": ["first", "first", 'a "quoted" word']}, ["configmaps"], ["CREATE"], "Mutating")
    for title, data in (("valid", {}), ("invalid", {"a b": "c"})):
        answer = attempt(c, {"kind": "ConfigMap", "metadata": {"name": "one"}, "data": data, "unknown": 1})
        c.observe(title, [answer.code, answer.warnings])


@scenario
def generated_names_in_webhooks(c):
    requests = register(c, lambda _: ALLOW, ["secrets"], ["CREATE"])
    attempt(c, "{kind: Secret, metadata: {generateName: a-}}")
    c.observe("validating", [[len(request.get("name", "")), len(request["object"]["metadata"].get("name", "")), sorted(request["object"]["metadata"])]
                             for request in requests if request["kind"]["kind"] == "Secret"])
    c.observe("long prefix", len(attempt(c, {"kind": "Secret", "metadata": {"generateName": "a" * 100}}).body["metadata"]["name"]))


@scenario
def token_bound_to_a_pod_and_its_account(c):
    c.create("{kind: ServiceAccount, metadata: {name: a}}")
    c.create(idle_pod("one"))
    bound = {"spec": {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "one"}}}
    c.observe("other account", brief(send(c, "POST", "ServiceAccount", "a", bound, subresource="token")))
    token = send(c, "POST", "ServiceAccount", "a", "spec: {}", subresource="token").body["status"]["token"]
    c.delete("ServiceAccount", "a")
    c.create("{kind: ServiceAccount, metadata: {name: a}}")
    c.observe("account recreated", c.until(lambda: not at(c.create({"kind": "TokenReview", "spec": {"token": token}}), "status.authenticated"), 20))


@scenario
def aggregated_role(c):
    name = c.namespace
    rule = {"apiGroups": ["example.com"], "resources": ["widgets"], "verbs": ["get"]}
    c.create({"kind": "ClusterRole", "metadata": {"name": name}, "aggregationRule": {"clusterRoleSelectors": [{"matchLabels": {name: "a"}}]}})
    for suffix, rules in (("b", [rule, {**rule, "verbs": ["list"]}]), ("a", [{**rule, "verbs": ["watch"]}, rule])):
        c.create({"kind": "ClusterRole", "metadata": {"name": name + suffix, "labels": {name: "a"}}, "rules": rules})
    c.observe("merged", c.wait_for("ClusterRole", name, lambda thing: len(thing.get("rules") or []) == 3)["rules"])
    c.delete("ClusterRole", name + "b")
    c.observe("one left", c.wait_for("ClusterRole", name, lambda thing: len(thing["rules"]) == 2)["rules"])


@scenario
def scheduling_gates_allow_narrowing(c):
    c.create(idle_pod("one", schedulingGates=[{"name": "a"}, {"name": "b"}], nodeSelector={"a": "b"}))
    for change in ("nodeSelector: {c: d}", "nodeSelector: {a: x}", "schedulingGates: [{name: b}]", "schedulingGates: [{name: c}]"):
        c.observe(change, brief(send(c, "PATCH", "Pod", "one", "spec: {" + change + "}", form=MERGE)))
    c.observe("binding", brief(send(c, "POST", "Pod", "one", "{metadata: {name: one}, target: {name: none}}", subresource="binding")))
    c.observe("condition", at(c.get("Pod", "one"), "status.conditions"))
