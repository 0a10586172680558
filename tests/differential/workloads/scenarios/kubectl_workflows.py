"""kubectl commands that take several requests."""
import json

from workloads.callers import owners
from workloads.cluster import at
from workloads.commands import outcome, run
from workloads.machinery import idle_pod, names, workload
from workloads.runner import scenario


def config_maps(*wanted, **data):
    return "\n".join(json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "labels": {"set": "a"}}, "data": data}) for name in wanted)


@scenario
def apply_with_pruning(c):
    run(c, "apply", "-f", "-", stdin=config_maps("a", "b"))
    c.create("{kind: ConfigMap, metadata: {name: created, labels: {set: a}}}")
    c.observe("output", run(c, "apply", "-f", "-", "--prune", "-l", "set=a", "--prune-allowlist", "core/v1/ConfigMap", stdin=config_maps("a")))
    c.observe("left", names(c.list("ConfigMap", "set")))


@scenario
def move_to_server_side_apply(c):
    run(c, "apply", "-f", "-", stdin=config_maps("a", x="1", y="1"))
    c.observe("output", outcome(c, "apply", "--server-side", "-f", "-", stdin=config_maps("a", x="2")))
    thing = c.get("ConfigMap", "a")
    c.observe("object", [thing["data"], thing["metadata"].get("annotations"), owners(thing, "kubectl", "kubectl-client-side-apply", "kubectl-last-applied")])
    c.observe("back", [outcome(c, "apply", "-f", "-", stdin=config_maps("a", z="1")), c.get("ConfigMap", "a")["data"]])


@scenario
def set_commands(c):
    c.create(workload("Deployment", "one", 0))
    c.create("{kind: ConfigMap, metadata: {name: settings}, data: {a-b: '1'}}")
    for arguments in (("image", "c=nginx"), ("env", "--from=configmap/settings", "B=2"), ("resources", "--limits=cpu=0.5,memory=1024Mi"), ("env", "B-")):
        run(c, "set", arguments[0], "deployment/one", *arguments[1:])
    run(c, "set", "serviceaccount", "deployment/one", "other")
    thing = c.get("Deployment", "one")
    c.observe("template", [at(thing, "spec.template.spec"), at(thing, "metadata.generation"), owners(thing, "kubectl-set")])


@scenario
def reconcile_roles(c):
    def manifest(verb, role):
        return json.dumps({"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": {"name": "r", "namespace": c.namespace},
                           "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": [verb]}]}) + json.dumps({
                               "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": {"name": "b", "namespace": c.namespace},
                               "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": role}, "subjects": [{"kind": "User", "name": verb}]})
    run(c, "auth", "reconcile", "-f", "-", stdin=manifest("get", "r"))
    run(c, "auth", "reconcile", "-f", "-", stdin=manifest("list", "other"))
    c.observe("merged", [c.get("Role", "r")["rules"], c.get("RoleBinding", "b")["subjects"], c.get("RoleBinding", "b")["roleRef"]])


@scenario
def force_apply_of_an_immutable_object(c):
    def manifest(value):
        return json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "immutable": True, "data": {"a": value}})
    run(c, "apply", "-f", "-", stdin=manifest("1"))
    first = at(c.get("ConfigMap", "a"), "metadata.uid")
    c.observe("rejected", outcome(c, "apply", "-f", "-", stdin=manifest("2")))
    c.observe("forced", [outcome(c, "apply", "--force", "-f", "-", stdin=manifest("2")), at(c.get("ConfigMap", "a"), "metadata.uid") != first])


@scenario
def subresources(c):
    c.create(workload("StatefulSet", "one", 0))
    c.observe("patch", outcome(c, "patch", "statefulset/one", "--subresource=scale", "--type=merge", "-p", '{"spec":{"replicas":1}}'))
    c.observe("table", run(c, "get", "statefulset/one", "--subresource=scale").split()[:3])
    c.observe("precondition", outcome(c, "scale", "statefulset/one", "--current-replicas=5", "--replicas=0"))


@scenario
def debug_with_a_copy(c):
    c.create(idle_pod("one", metadata={"labels": {"a": "b"}}))
    run(c, "debug", "one", "--copy-to=copy", "--image=busybox", "--container=d", "--profile=general")
    copy = c.get("Pod", "copy")
    c.observe("copy", [at(copy, "metadata.labels"), at(copy, "spec.shareProcessNamespace"), len(at(copy, "spec.volumes")), len(at(copy, "spec.tolerations")),
                       [[each["name"], len(each["volumeMounts"]), each.get("securityContext")] for each in at(copy, "spec.containers")]])
