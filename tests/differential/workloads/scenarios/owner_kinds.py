"""The garbage collector with owners of other scopes and versions, the pod garbage collector, and aggregated ClusterRoles."""
from workloads.cluster import at, condition
from workloads.controllers import bare_pod, name_of, owners
from workloads.runner import scenario
from workloads.scenarios.owner_references import await_collector, config_map, finalize, reference

ABSENT = "00000000-0000-0000-0000-000000000001"


def role(c, name, *resources, metadata=None, **fields):
    rules = [{"apiGroups": [""], "resources": [each], "verbs": ["get"]} for each in resources]
    return c.create({"kind": "ClusterRole", "metadata": {"name": f"{c.namespace}-{name}", **(metadata or {})}, "rules": rules, **fields})


def remaining(c):
    return list(map(name_of, c.list("ConfigMap", "app=a")))


@scenario
def restored_owner_has_another_uid(c):
    owner = config_map(c, "owner")
    config_map(c, "stale", reference(owner, uid=ABSENT))
    config_map(c, "partly", reference(owner, uid=ABSENT), reference(owner))
    c.observe("stale", c.gone("ConfigMap", "stale"))
    c.observe("partly", owners(c.wait_for("ConfigMap", "partly", lambda thing: len(owners(thing)) == 1, 40)))


@scenario
def cluster_scoped_owner(c):
    owner = role(c, "owner")
    config_map(c, "dependent", reference(owner))
    await_collector(c)
    c.observe("kept", remaining(c))
    c.delete("ClusterRole", name_of(owner))
    c.observe("deleted", c.gone("ConfigMap", "dependent"))


@scenario
def cluster_scoped_dependent_of_a_namespaced_owner(c):
    owner = config_map(c, "owner")
    await_collector(c)
    name = name_of(role(c, "dependent", metadata={"ownerReferences": [reference(owner)]}))
    events = c.until(lambda: c.server.get(f"/api/v1/namespaces/default/events?fieldSelector=involvedObject.name={name}").body["items"], 20)
    c.observe("events", [[event["reason"], event["message"]] for event in events])
    c.delete("ConfigMap", "owner")
    c.observe("kept", c.holds(lambda: c.get("ClusterRole", name), 2))


@scenario
def owner_of_an_unserved_version(c):
    for name, api_version in (("served", "apps/v1"), ("old-version", "apps/v1beta2"), ("old-group", "extensions/v1beta1")):
        config_map(c, name, {"apiVersion": api_version, "kind": "Deployment", "name": name, "uid": ABSENT})
    c.gone("ConfigMap", "served")
    c.holds(lambda: len(remaining(c)) == 2, 2)
    c.observe("kept", remaining(c))


@scenario
def finalizer_of_the_owner_delays_collection(c):
    config_map(c, "dependent", reference(config_map(c, "owner", finalizers=["a.example/b"])))
    c.delete("ConfigMap", "owner", propagationPolicy="Background")
    await_collector(c)
    c.observe("kept", remaining(c))
    finalize(c, "owner")
    c.observe("deleted", c.gone("ConfigMap", "dependent"))


@scenario
def orphan_finalizer_stops_the_cascade(c):
    middle = config_map(c, "middle", reference(config_map(c, "top")), finalizers=["orphan"])
    config_map(c, "bottom", reference(middle))
    await_collector(c)
    c.delete("ConfigMap", "top")
    c.gone("ConfigMap", "middle")
    c.observe("remaining", [remaining(c), owners(c.get("ConfigMap", "bottom"))])


@scenario
def foreground_deletion_of_a_chain(c):
    middle = config_map(c, "middle", reference(config_map(c, "top"), blockOwnerDeletion=True))
    config_map(c, "bottom", reference(middle, blockOwnerDeletion=True), finalizers=["a.example/b"])
    c.afterwards(lambda: finalize(c, "bottom"))
    await_collector(c)
    c.delete("ConfigMap", "top", propagationPolicy="Foreground")
    c.wait_for("ConfigMap", "bottom", lambda thing: at(thing, "metadata.deletionTimestamp"), 40)
    c.observe("waiting", {name_of(each): each["metadata"]["finalizers"] for each in c.list("ConfigMap", "app=a")})
    c.patch("ConfigMap", "bottom", {"metadata": {"ownerReferences": [reference(middle, blockOwnerDeletion=False)]}})
    c.gone("ConfigMap", "top")
    c.observe("unblocked", remaining(c))


@scenario
def pod_of_a_missing_node(c):
    bare_pod(c, "p", "finalizers: [a.example/b]", {"nodeName": c.namespace + "-absent"})
    c.afterwards(lambda: c.patch("Pod", "p", "metadata: {finalizers: null}"))
    pod = c.wait_for("Pod", "p", lambda thing: at(thing, "metadata.deletionTimestamp"), 120)
    c.observe("pod", [pod["status"]["phase"], at(pod, "status.observedGeneration"), condition(pod, "DisruptionTarget"), pod["metadata"]["deletionGracePeriodSeconds"]])


def labelled(c, value):
    return {"labels": {c.namespace: value}}


def aggregate(c, name, *values, **fields):
    return name_of(role(c, name, aggregationRule={"clusterRoleSelectors": [{"matchLabels": {c.namespace: value}} for value in values]}, **fields))


def resources(c, name, count):
    found = c.wait_for("ClusterRole", name, lambda thing: len(thing.get("rules") or []) == count, 40)
    return [rule["resources"][0] for rule in found.get("rules") or []]


@scenario
def aggregation_follows_the_selectors(c):
    role(c, "a", "pods", "secrets", metadata=labelled(c, "second"))
    role(c, "b", "services", "pods", metadata=labelled(c, "first"))
    name = aggregate(c, "all", "first", "second")
    c.observe("order without duplicates", resources(c, name, 3))
    c.observe("managers", sorted([each["manager"], each["operation"]] for each in c.get("ClusterRole", name)["metadata"]["managedFields"] if "f:rules" in each["fieldsV1"]))


@scenario
def aggregation_is_transitive(c):
    outer = aggregate(c, "outer", "inner")
    aggregate(c, "inner", "leaf", metadata=labelled(c, "inner"))
    role(c, "kept", "services", metadata=labelled(c, "leaf"))
    leaf = name_of(role(c, "leaf", "pods", metadata=labelled(c, "leaf")))
    c.observe("added", resources(c, outer, 2))
    c.patch("ClusterRole", leaf, "metadata: {labels: null}")
    c.observe("removed", resources(c, outer, 1))
    c.patch("ClusterRole", outer, "rules: []")
    c.observe("a manual change is reverted", resources(c, outer, 1))
