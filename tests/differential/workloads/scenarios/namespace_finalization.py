"""Namespaces whose deletion is blocked. Upstream starts deleting five seconds after the request."""
from workloads.cluster import at, condition
from workloads.runner import scenario
from workloads.scenarios.claims import in_phase
from workloads.scenarios.volume_scheduling import bound_pair


def conditions(namespace):
    return {each["type"]: [each["status"], each["reason"], each["message"]] for each in at(namespace, "status.conditions", [])}


@scenario
def remaining_content_is_reported(c):
    c.create("{kind: ConfigMap, metadata: {name: a, finalizers: [example.com/one, example.com/two]}}")
    c.create("{kind: Role, metadata: {name: a, finalizers: [example.com/one]}}")
    c.delete("Namespace", c.namespace)
    c.observe("conditions", conditions(c.wait_for("Namespace", c.namespace, lambda thing: condition(thing, "NamespaceFinalizersRemaining").get("status") == "True")))
    again = c.delete("Namespace", c.namespace)
    c.observe("deleted again", [again.code, again.body.get("message")])
    for kind in ("ConfigMap", "Role"):
        c.patch(kind, "a", "metadata: {finalizers: null}")


@scenario
def finalizer_of_another_controller(c):
    def finalize(finalizers):
        c.server.ask("PUT", c.path("Namespace", c.namespace, "finalize"), {**c.get("Namespace", c.namespace), "spec": {"finalizers": finalizers}})
    finalize(["kubernetes", "example.com/hold"])
    c.delete("Namespace", c.namespace)
    held = c.wait_for("Namespace", c.namespace, lambda thing: "kubernetes" not in at(thing, "spec.finalizers"))
    c.observe("held", [held["spec"], held["status"]["phase"], conditions(held), c.list("ServiceAccount")])
    finalize([])
    c.observe("deleted", c.until(lambda: not c.get("Namespace", c.namespace), 20))


@scenario
def retained_volume_outlives_the_namespace(c):
    bound_pair(c)
    in_phase(c, "PersistentVolume", c.namespace + "-a", "Bound")
    c.delete("Namespace", c.namespace)
    released = in_phase(c, "PersistentVolume", c.namespace + "-a", "Released")
    c.observe("volume", [released["status"], {**released["spec"]["claimRef"], "resourceVersion": None}])
