"""Binding, protecting and releasing PersistentVolumes."""
from workloads.cluster import at, condition, parse
from workloads.runner import scenario


def volume(c, name, size="1Gi", spec=None, labels=None):
    return c.create({"kind": "PersistentVolume", "metadata": {"name": f"{c.namespace}-{name}", "labels": labels}, "spec": {
        "storageClassName": c.namespace, "capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"],
        "hostPath": {"path": f"/var/lib/{c.namespace}-{name}"}, **(parse(spec) or {})}})["metadata"]["name"]


def claim_spec(c, size="1Gi", spec=None):
    return {"storageClassName": c.namespace, "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}, **(parse(spec) or {})}


def claim(c, name, size="1Gi", spec=None):
    c.create({"kind": "PersistentVolumeClaim", "metadata": {"name": name}, "spec": claim_spec(c, size, spec)})


def in_phase(c, kind, name, phase):
    return c.wait_for(kind, name, lambda thing: at(thing, "status.phase") == phase)


def bound(c, name):
    return in_phase(c, "PersistentVolumeClaim", name, "Bound")


def summary(thing):
    return {"annotations": at(thing, "metadata.annotations"), "finalizers": at(thing, "metadata.finalizers"), "status": thing["status"]}


def event(c, name, reason):
    found = c.until(lambda: c.events(name, reason))
    return [at(found, "0.type"), at(found, "0.message")]


@scenario
def binding(c):
    names = [volume(c, "large", "5Gi"), volume(c, "small", "2Gi"), volume(c, "labelled", "9Gi", labels={"a": "b"}),
             volume(c, "block", spec="volumeMode: Block"), volume(c, "shared", "3Gi", "accessModes: [ReadWriteOnce, ReadWriteMany]"),
             volume(c, "reserved", "7Gi", {"claimRef": {"namespace": c.namespace, "name": "reserved"}})]
    for name in names:
        in_phase(c, "PersistentVolume", name, "Available")
    for name, spec in {"smallest": None, "selector": "selector: {matchLabels: {a: b}}", "block": "volumeMode: Block", "many": "accessModes: [ReadWriteMany]",
                       "reserved": None, "named": {"volumeName": names[0]}}.items():
        claim(c, name, spec=spec)
        found = bound(c, name)
        c.observe(name, [found["spec"]["volumeName"], summary(found), summary(in_phase(c, "PersistentVolume", found["spec"]["volumeName"], "Bound"))])
    claim(c, "taken", spec={"volumeName": names[0]})
    c.observe("a volume that is bound", event(c, "taken", "FailedBinding"))
    claim(c, "none", spec={"storageClassName": ""})
    c.observe("no volume and no class", event(c, "none", "FailedBinding"))
    claim(c, "classless", "20Gi")
    c.observe("an unknown class", event(c, "classless", "ProvisioningFailed"))
    claim(c, "mismatch", "20Gi", {"volumeName": volume(c, "mismatch")})
    c.observe("a volume that is too small", event(c, "mismatch", "VolumeMismatch"))


@scenario
def release_and_protection(c):
    name = volume(c, "a")
    claim(c, "a")
    bound(c, "a")
    c.delete("PersistentVolumeClaim", "a")
    released = in_phase(c, "PersistentVolume", name, "Released")
    c.observe("released", [summary(released), at(released, "spec.claimRef.name")])
    c.patch("PersistentVolume", name, "spec: {claimRef: null}")
    c.observe("available again", summary(in_phase(c, "PersistentVolume", name, "Available")))
    claim(c, "b")
    bound(c, "b")
    c.delete("PersistentVolume", name)
    c.observe("a bound volume stays", c.holds(lambda: c.get("PersistentVolume", name), 2))
    c.patch("PersistentVolume", name, "metadata: {finalizers: null}")
    c.observe("lost", [summary(in_phase(c, "PersistentVolumeClaim", "b", "Lost")), event(c, "b", "ClaimLost")])


@scenario
def first_consumer(c):
    c.create({"kind": "StorageClass", "metadata": {"name": c.namespace}, "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer"})
    volume(c, "a", spec={"nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [
        {"key": "kubernetes.io/hostname", "operator": "In", "values": c.nodes[1:]}]}]}}})
    claim(c, "a")
    c.observe("waits", event(c, "a", "WaitForFirstConsumer"))
    uses, mounts = "volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]", "volumeMounts: [{name: v, mountPath: /v}]"
    c.output("echo kept >/v/f", uses, mounts, "writer")
    c.observe("node", at(c.get("Pod", "writer"), "spec.nodeName"))
    c.observe("read-only", c.output("cat /v/f; touch /v/g 2>&1", uses.replace("a}}", "a, readOnly: true}}"), mounts, "reader"))
    c.delete("PersistentVolumeClaim", "a")
    c.observe("a claim in use stays", c.holds(lambda: c.get("PersistentVolumeClaim", "a"), 2))
    c.pod("late", spec=uses, fields=mounts)
    c.observe("a pod with a deleted claim", condition(c.wait_for("Pod", "late", lambda pod: condition(pod, "PodScheduled")), "PodScheduled")["message"].split(".")[0])
    for name in ("writer", "reader"):
        c.delete("Pod", name)
    c.observe("deleted after its pods", c.gone("PersistentVolumeClaim", "a"))


@scenario
def external_provisioner(c):
    c.create({"kind": "StorageClass", "metadata": {"name": c.namespace}, "provisioner": "example.com/none"})
    claim(c, "a")
    c.observe("event", event(c, "a", "ExternalProvisioning"))
    c.observe("claim", summary(c.wait_for("PersistentVolumeClaim", "a", lambda thing: at(thing, "metadata.annotations"))))
    template = {"metadata": {"labels": {"a": "b"}}, "spec": claim_spec(c)}
    c.pod("p", spec={"volumes": [{"name": "v", "ephemeral": {"volumeClaimTemplate": template}}]})
    made = c.wait_for("PersistentVolumeClaim", "p-v", bool)
    c.observe("ephemeral claim", [made["metadata"]["labels"], made["metadata"]["ownerReferences"], made["spec"]])
    c.delete("Pod", "p")
    c.observe("deleted with its pod", c.gone("PersistentVolumeClaim", "p-v"))
