"""Server-side apply by several managers, over several steps."""
from workloads.callers import apply, brief, owners, send
from workloads.cluster import JSON_PATCH, MERGE, STRATEGIC, at, condition
from workloads.extensions import CRD, define, use_version, version
from workloads.machinery import idle_pod, workload
from workloads.runner import scenario


def part(kind, **fields):
    return {"kind": kind, "metadata": {"name": "one"}, **fields}


@scenario
def replicas_pass_to_an_autoscaler(c):
    thing = workload("Deployment", "one", 1)
    apply(c, "gitops", thing)
    send(c, "PATCH", "Deployment", "one", "spec: {replicas: 2}", subresource="scale", query="fieldManager=scaler", form=MERGE)
    c.observe("conflict", apply(c, "gitops", thing).body)
    del thing["spec"]["replicas"]
    result = apply(c, "gitops", thing).body
    c.observe("released", [result["spec"]["replicas"], owners(result, "scaler")])


@scenario
def released_field_gets_its_default(c):
    thing = workload("Deployment", "one", 0)
    apply(c, "a", {**thing, "spec": {**thing["spec"], "revisionHistoryLimit": 2, "strategy": {"type": "Recreate"}, "paused": True}})
    result = apply(c, "a", thing).body
    c.observe("defaults", [result["spec"].get(name) for name in ("revisionHistoryLimit", "strategy", "paused")])
    c.observe("owners", owners(result, "a"))


@scenario
def service_keeps_its_allocations(c):
    def service(kind, *ports):
        return apply(c, "a", part("Service", spec={"type": kind, "ports": [{"name": f"p{port}", "port": port} for port in ports]}))
    first, second = service("NodePort", 80).body["spec"], service("NodePort", 81, 80).body["spec"]
    c.observe("kept", [first["clusterIP"] == second["clusterIP"], first["ports"][0]["nodePort"] == second["ports"][1]["nodePort"]])
    third = service("ClusterIP", 80).body
    c.observe("back to ClusterIP", [third["spec"]["ports"], third["spec"].get("externalTrafficPolicy"), owners(third, "a")])
    c.observe("to ExternalName", at(apply(c, "a", part("Service", spec={"type": "ExternalName", "externalName": "example.com"})).body, "spec"))


@scenario
def conditions_of_two_controllers(c):
    c.create(idle_pod("one"))

    def report(manager, *types):
        return apply(c, manager, part("Pod", status={"conditions": [{"type": each, "status": "True"} for each in types]}), subresource="status").body
    report("a", "A", "Shared")
    c.observe("both", owners(report("b", "B", "Shared"), "a", "b"))
    c.observe("one withdraws", report("a")["status"]["conditions"])
    c.observe("both withdraw", [(result := report("b"))["status"].get("conditions"), owners(result, "a", "b")])


@scenario
def last_finalizer_is_released_by_apply(c):
    for manager in "ab":
        apply(c, manager, {"kind": "ConfigMap", "metadata": {"name": "one", "finalizers": ["example.com/" + manager]}})
    c.delete("ConfigMap", "one")
    c.observe("new finalizer", brief(apply(c, "c", {"kind": "ConfigMap", "metadata": {"name": "one", "finalizers": ["example.com/c"]}})))
    c.observe("first", at(apply(c, "a", part("ConfigMap")).body, "metadata.finalizers"))
    last = apply(c, "b", part("ConfigMap"))
    c.observe("last", [last.code, at(last.body, "metadata.finalizers"), c.get("ConfigMap", "one")])


@scenario
def conflicts_with_several_managers(c):
    apply(c, "b", part("ConfigMap", data={"y": "1", "x": "1"}))
    apply(c, "a", part("ConfigMap", data={"x": "1"}))
    send(c, "PATCH", "ConfigMap", "one", "metadata: {labels: {a.b/c: d}}", query="fieldManager=u", form=MERGE)
    wanted = {"kind": "ConfigMap", "metadata": {"name": "one", "labels": {"a.b/c": "e"}}, "data": {"x": "2", "y": "2"}}
    answer = apply(c, "c", wanted)
    c.observe("message", brief(answer))
    c.observe("causes", sorted(answer.body["details"]["causes"], key=str))
    c.observe("forced", owners(apply(c, "c", wanted, "force=true").body, "a", "b", "c", "u"))


@scenario
def manager_is_renamed_by_a_patch(c):
    created = send(c, "POST", "ConfigMap", body=part("ConfigMap", data={"a": "1", "b": "1"}), query="fieldManager=old").body
    entry = {**created["metadata"]["managedFields"][0], "manager": "new", "operation": "Apply"}
    patch = [{"op": "replace", "path": "/metadata/managedFields", "value": [entry]},
             {"op": "replace", "path": "/metadata/resourceVersion", "value": created["metadata"]["resourceVersion"]}]
    c.observe("renamed", owners(send(c, "PATCH", "ConfigMap", "one", patch, form=JSON_PATCH).body, "old", "new", "apidiff"))
    c.observe("stale", brief(send(c, "PATCH", "ConfigMap", "one", patch, form=JSON_PATCH)))
    c.observe("pruned", apply(c, "new", part("ConfigMap", data={"a": "1"})).body["data"])


@scenario
def apply_to_a_pod_after_admission(c):
    pod = idle_pod("one", tolerations=[{"key": "a", "operator": "Exists"}])
    first = apply(c, "a", pod).body
    c.observe("owners", owners(first, "a"))
    again = apply(c, "a", pod)
    c.observe("again", [again.code, at(again.body, "metadata.generation"), at(again.body, "spec.tolerations")])


@scenario
def apply_in_two_versions(c):
    define(c, "Widget", version("v1"), version("v2", storage=False))
    apply(c, "a", part("Widget", spec={"x": 1, "y": 1}))
    use_version(c, "Widget", "v2")
    c.observe("conflict", brief(apply(c, "b", part("Widget", spec={"x": 2}))))
    c.observe("shared", owners(apply(c, "b", part("Widget", spec={"x": 1})).body, "a", "b"))
    moved = apply(c, "a", part("Widget", spec={"z": 1})).body
    c.observe("manager changes version", [moved["spec"], owners(moved, "a", "b")])


@scenario
def owners_in_a_removed_version(c):
    name = define(c, "Widget", version("v1", storage=False), version("v2"))
    apply(c, "a", part("Widget", spec={"x": 1}))
    c.patch(CRD, name, {"spec": {"versions": [version("v2")]}})
    c.until(lambda: c.server.get(c.path("Widget")).code == 404)
    use_version(c, "Widget", "v2")
    answer = apply(c, "b", part("Widget", spec={"x": 2}))
    c.observe("applied", [brief(answer), owners(answer.body, "a", "b")])


@scenario
def list_becomes_atomic(c):
    def schema(**keywords):
        items = {"type": "array", "items": {"type": "string"}, **keywords}
        return {"type": "object", "properties": {"members": items}}
    name = define(c, "Widget", version(schema=schema(**{"x-kubernetes-list-type": "set"})))
    apply(c, "a", part("Widget", members=["a"]))
    c.observe("merged", apply(c, "b", part("Widget", members=["b"])).body["members"])
    c.patch(CRD, name, {"spec": {"versions": [version(schema=schema(maxItems=3))]}})
    c.until(lambda: send(c, "POST", "Widget", body={**c.get("Widget", "one"), "metadata": {"name": "x"}, "members": list("abcd")}, query="dryRun=All").code == 422)
    c.observe("conflict", brief(apply(c, "c", part("Widget", members=["c"]))))
    c.observe("same value", owners(apply(c, "a", part("Widget", members=["a", "b"])).body, "a", "b"))


@scenario
def autoscaler_in_two_versions(c):
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "none"}
    metric = {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}}
    apply(c, "a", part("HorizontalPodAutoscaler", spec={"scaleTargetRef": target, "maxReplicas": 2, "metrics": [metric]}))
    c.wait_for("HorizontalPodAutoscaler", "one", lambda thing: condition(thing, "AbleToScale"))
    c.serve("HorizontalPodAutoscaler", "autoscaling/v1", "horizontalpodautoscalers")
    c.observe("same field", brief(apply(c, "b", part("HorizontalPodAutoscaler", spec={"maxReplicas": 3}))))
    c.observe("converted field", brief(apply(c, "b", part("HorizontalPodAutoscaler", spec={"targetCPUUtilizationPercentage": 60}))))


@scenario
def patch_directives_and_ownership(c):
    thing = workload("Deployment", "one", 0)
    thing["spec"]["template"]["spec"]["containers"].append({"name": "d", "image": "d"})
    apply(c, "a", thing)
    patch = "spec: {strategy: {$retainKeys: [type], type: Recreate}, template: {spec: {containers: [{name: d, $patch: delete}]}}}"
    c.observe("patched", owners(send(c, "PATCH", "Deployment", "one", patch, query="fieldManager=u", form=STRATEGIC).body, "a", "u"))
    c.observe("restored", [each["name"] for each in at(apply(c, "a", thing).body, "spec.template.spec.containers")])
