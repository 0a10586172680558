"""The garbage collector and the lifecycle of namespaces."""
from workloads.cluster import at, condition
from workloads.machinery import idle_pod, names, outcome, reference, workload
from workloads.runner import scenario

HOLD = {"metadata": {"finalizers": ["example.com/hold"]}}
RELEASE = {"metadata": {"finalizers": None}}
RC = "ReplicationController"


def _with_pods(c, kind, replicas, name="one"):
    owner = c.create(workload(kind, name, replicas))
    c.until(lambda: len(c.list("Pod", f"app={name}")) == replicas)
    return owner


def _owners(c, kind):
    return sorted([[owner["name"] for owner in at(thing, "metadata.ownerReferences", [])], "deletionTimestamp" in thing["metadata"]]
                  for thing in c.list(kind))


@scenario
def background_deletion_of_a_deployment(c):
    _with_pods(c, "Deployment", 2)
    c.delete("Deployment", "one", propagationPolicy="Background")
    c.observe("collected", c.until(lambda: not c.list("ReplicaSet") and not c.list("Pod")))


@scenario(quick=True)
def background_deletion_of_a_controller(c):
    _with_pods(c, RC, 2)
    c.delete(RC, "one", propagationPolicy="Background")
    c.observe("collected", c.until(lambda: not c.list("Pod")))


@scenario
def orphaning_by_a_deployment(c):
    _with_pods(c, "Deployment", 2)
    c.delete("Deployment", "one", propagationPolicy="Orphan")
    c.gone("Deployment", "one")
    c.observe("pods stay", c.holds(lambda: len(c.list("Pod")) == 2, 3))
    c.observe("replica sets", _owners(c, "ReplicaSet"))


@scenario
def orphaning_by_a_controller(c):
    _with_pods(c, RC, 5)
    c.delete(RC, "one", propagationPolicy="Orphan")
    c.gone(RC, "one")
    c.observe("pods stay", c.holds(lambda: len(c.list("Pod")) == 5, 3))
    c.observe("pods", _owners(c, "Pod"))


@scenario
def foreground_deletion_waits(c):
    _with_pods(c, RC, 3)
    held = names(c.list("Pod"))[0]
    c.patch("Pod", held, HOLD)
    c.observe("finalizers", at(c.delete(RC, "one", propagationPolicy="Foreground").body, "metadata.finalizers"))
    c.until(lambda: _owners(c, "Pod") == [[["one"], True]])
    c.observe("owner stays", c.holds(lambda: c.get(RC, "one"), 3))
    c.patch("Pod", held, RELEASE)
    c.observe("collected", [c.gone(RC, "one"), c.list("Pod")])


@scenario
def second_owner_keeps_a_dependent(c):
    first, second = _with_pods(c, RC, 4), _with_pods(c, RC, 0, "two")
    for name in names(c.list("Pod"))[:2]:
        c.patch("Pod", name, {"metadata": {"ownerReferences": [reference(first, controller=True, blockOwnerDeletion=True), reference(second)]}})
    c.delete(RC, "one", propagationPolicy="Foreground")
    c.gone(RC, "one")
    c.observe("pods", _owners(c, "Pod"))


@scenario
def cycle_of_owners(c):
    pods = [c.create(idle_pod(name)) for name in "abc"]
    for index, name in enumerate("abc"):
        c.patch("Pod", name, {"metadata": {"ownerReferences": [reference(pods[index - 1], controller=True, blockOwnerDeletion=True)]}})
    c.delete("Pod", "a", propagationPolicy="Foreground")
    c.observe("collected", c.until(lambda: not c.list("Pod"), 40))


@scenario
def namespace_changes(c):
    def change(fields, subresource=""):
        return c.update("Namespace", c.namespace, lambda thing: thing.update({part: {**thing[part], **more} for part, more in fields.items()}), subresource)

    c.observe("patched", at(c.patch("Namespace", c.namespace, "metadata: {labels: {a: b}}"), "metadata.labels"))
    c.observe("updated", at(change({"metadata": {"labels": {"c": "d"}}}), "metadata.labels"))
    c.observe("finalizer added", at(change({"metadata": {"finalizers": ["example.com/hold"]}}), "metadata.finalizers"))
    c.observe("finalizer removed", at(change({"metadata": {"finalizers": []}}), "metadata.finalizers"))
    for finalizers in (["kubernetes", "example.com/hold"], ["kubernetes"]):
        thing = {**c.get("Namespace", c.namespace), "spec": {"finalizers": finalizers}}
        c.observe(f"finalize with {len(finalizers)}", at(c.server.ask("PUT", c.path("Namespace", c.namespace, "finalize"), thing).body, "spec"))
    c.observe("status", c.get("Namespace", c.namespace, "status")["status"])
    own = {"type": "Own", "status": "True", "reason": "Test"}
    c.observe("status patched", c.patch("Namespace", c.namespace, {"status": {"conditions": [own]}}, "status")["status"])
    c.observe("status updated", change({"status": {"conditions": [{**own, "message": "again"}]}}, "status")["status"])


@scenario
def namespace_deletion(c):
    c.create(idle_pod("one"))
    c.create("{kind: Service, metadata: {name: one}, spec: {ports: [{port: 80}]}}")
    c.observe("phase", at(c.delete("Namespace", c.namespace).body, "status.phase"))
    c.gone("Namespace", c.namespace)
    c.create({"kind": "Namespace", "metadata": {"name": c.namespace}})
    c.observe("left", [c.list("Pod"), c.list("Service")])


@scenario
def namespace_deletes_pods_first(c):
    c.create(idle_pod("one", metadata=HOLD["metadata"]))
    c.create("{kind: ConfigMap, metadata: {name: one}}")
    c.delete("Namespace", c.namespace)
    c.wait_for("Pod", "one", lambda pod: at(pod, "metadata.deletionTimestamp"))
    namespace = c.wait_for("Namespace", c.namespace, lambda thing: condition(thing, "NamespaceDeletionContentFailure"))
    c.observe("conditions", sorted(each["type"] for each in at(namespace, "status.conditions", [])))
    c.observe("config map stays", c.holds(lambda: c.get("ConfigMap", "one"), 3))
    rejected = c.try_create("{kind: ConfigMap, metadata: {name: two}}")
    c.observe("new object", [outcome(rejected), at(rejected.body, "details.causes")])
    c.patch("Pod", "one", RELEASE)
    c.observe("deleted", c.gone("Namespace", c.namespace))
