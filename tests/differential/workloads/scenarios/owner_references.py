"""The garbage collector and the namespace controller with unusual owner references and finalizers."""
from workloads.cluster import at, condition
from workloads.controllers import APP, await_events, name_of, owners
from workloads.runner import scenario


def reference(owner, **fields):
    return {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": name_of(owner), "uid": owner["metadata"]["uid"], **fields}


def config_map(c, name, *references, **metadata):
    return c.create({"kind": "ConfigMap", "metadata": {"name": name, "labels": APP, "ownerReferences": list(references), **metadata}})


def finalize(c, name):
    c.server.ask("PATCH", c.path("ConfigMap", name), {"metadata": {"finalizers": None}}, "application/merge-patch+json")


@scenario(quick=True)
def foreground_deletion_of_a_cycle(c):
    maps = [config_map(c, name) for name in "abc"]
    for owner, dependent in zip(maps, maps[1:] + maps[:1]):
        c.patch("ConfigMap", name_of(dependent), {"metadata": {"ownerReferences": [reference(owner, blockOwnerDeletion=True)]}})
    await_collector(c)
    c.delete("ConfigMap", "a", propagationPolicy="Foreground")
    c.observe("all deleted", c.until(lambda: not c.list("ConfigMap", "app=a"), 40))


def await_collector(c):
    """The garbage collector has processed all earlier ConfigMaps once it deletes one whose owner never existed."""
    config_map(c, "marker", {"apiVersion": "v1", "kind": "ConfigMap", "name": "absent", "uid": "00000000-0000-0000-0000-000000000000"})
    c.gone("ConfigMap", "marker")


@scenario
def foreground_deletion_waits_for_blocking_dependents(c):
    owner, other = config_map(c, "owner"), config_map(c, "other")
    c.afterwards(lambda: [finalize(c, name) for name in ("blocking", "passive")])
    config_map(c, "blocking", reference(owner, blockOwnerDeletion=True), finalizers=["a.example/b"])
    config_map(c, "passive", reference(owner), finalizers=["a.example/b"])
    config_map(c, "shared", reference(owner, blockOwnerDeletion=True), reference(other))
    await_collector(c)
    c.delete("ConfigMap", "owner", propagationPolicy="Foreground")
    for name in ("blocking", "passive"):
        c.wait_for("ConfigMap", name, lambda thing: at(thing, "metadata.deletionTimestamp"), 40)
    c.observe("shared dependent", owners(c.wait_for("ConfigMap", "shared", lambda thing: len(owners(thing)) == 1, 40)))
    c.observe("owner waits", at(c.get("ConfigMap", "owner"), "metadata.finalizers"))
    finalize(c, "blocking")
    c.gone("ConfigMap", "owner")
    c.observe("remaining", list(map(name_of, c.list("ConfigMap", "app=a"))))


@scenario
def owner_in_another_namespace(c):
    foreign = c.server.get("/api/v1/namespaces/default/configmaps/kube-root-ca.crt").body
    config_map(c, "dependent", reference(foreign))
    c.observe("deleted", c.gone("ConfigMap", "dependent"))
    c.observe("events", await_events(c, "dependent", "OwnerRefInvalidNamespace"))


@scenario
def namespace_waits_for_finalizers(c):
    config_map(c, "held", finalizers=["a.example/b"])
    c.afterwards(lambda: finalize(c, "held"))
    c.delete("Namespace", c.namespace)
    # The namespaces of other scenarios may be ahead in the controller's queue.
    namespace = c.wait_for("Namespace", c.namespace, lambda thing: condition(thing, "NamespaceFinalizersRemaining").get("status") == "True", 300)
    c.observe("conditions", [[condition(namespace, name).get(key) for key in ("status", "reason", "message")]
                             for name in ("NamespaceContentRemaining", "NamespaceFinalizersRemaining", "NamespaceDeletionContentFailure")])
    finalize(c, "held")
    c.observe("deleted", c.gone("Namespace", c.namespace))
