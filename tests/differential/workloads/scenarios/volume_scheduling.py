"""Pods with claims: volume binding in the scheduler, and attachment of CSI volumes. The scenario acts as the CSI driver's controller."""
from workloads.cluster import at, condition
from workloads.controllers import bare_pod, name_of
from workloads.placing import HOST, event_text, first_event, node_of, place, submit
from workloads.runner import scenario
from workloads.scenarios.claims import bound, claim, claim_spec, in_phase, summary, volume

SELECTED = "volume.kubernetes.io/selected-node"


def waiting_class(c, provisioner="kubernetes.io/no-provisioner", **fields):
    c.create({"kind": "StorageClass", "metadata": {"name": c.namespace}, "provisioner": provisioner, "volumeBindingMode": "WaitForFirstConsumer", **fields})


def only_on(c, index):
    return {"nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": HOST, "operator": "In", "values": [c.nodes[index]]}]}]}}}


def available(c, *arguments, **options):
    return name_of(in_phase(c, "PersistentVolume", volume(c, *arguments, **options), "Available"))


def waiting_claim(c, name, size="1Gi"):
    claim(c, name, size)
    first_event(c, name, "WaitForFirstConsumer")


def selected_node(c, name):
    return c.until(lambda: at(c.get("PersistentVolumeClaim", name), "metadata.annotations", {}).get(SELECTED), 20)


def bound_pair(c, name="a", modes=("ReadWriteOnce",), **spec):
    claim(c, name, spec={"accessModes": list(modes), "volumeName": available(c, name, spec={"accessModes": list(modes), **spec})})
    bound(c, name)


def csi_pair(c, modes=("ReadWriteOnce",)):
    bound_pair(c, modes=modes, hostPath=None, csi={"driver": c.namespace + ".example", "volumeHandle": "handle"})
    c.afterwards(lambda: [c.delete("VolumeAttachment", name_of(each)) for each in attachments(c)])


def attachments(c):
    return [each for each in c.list("VolumeAttachment") if each["spec"]["attacher"] == c.namespace + ".example"]


@scenario
def single_pod_access(c):
    bound_pair(c, modes=["ReadWriteOncePod"])
    place(c, "first", on=0, claims="a")
    c.observe("second pod", place(c, "second", on=0, claims="a"))
    c.delete("Pod", "first")
    c.observe("after the first is deleted", node_of(c, "second"))


@scenario
def bound_volume_on_another_node(c):
    bound_pair(c, **only_on(c, 1))
    c.observe("follows the volume", place(c, "follows", claims="a"))
    c.observe("conflict", place(c, "conflict", on=0, claims="a"))


@scenario
def local_volume_is_chosen(c):
    waiting_class(c)
    waiting_claim(c, "a")
    c.observe("no volume", place(c, "p", claims="a"))
    c.delete("Pod", "p")
    name = available(c, "a", spec=only_on(c, 1))
    submit(c, "q", claims="a")
    c.observe("node", node_of(c, "q"))
    c.observe("claim", summary(bound(c, "a")))
    c.observe("volume", summary(in_phase(c, "PersistentVolume", name, "Bound")))


@scenario
def claims_of_one_pod_share_a_node(c):
    waiting_class(c)
    for name, size, node in (("lone", "1Gi", 0), ("small", "2Gi", 1), ("large", "5Gi", 1)):
        available(c, name, size, only_on(c, node))
    waiting_claim(c, "a")
    waiting_claim(c, "b", "2Gi")
    submit(c, "p", claims="ba")
    c.observe("node", node_of(c, "p"))
    c.observe("volumes", sorted(bound(c, name)["spec"]["volumeName"] for name in "ab"))


@scenario
def provisioning_in_an_allowed_topology(c):
    waiting_class(c, "example.com/none", allowedTopologies=[{"matchLabelExpressions": [{"key": HOST, "values": c.nodes[1:]}]}])
    waiting_claim(c, "a")
    submit(c, "p", claims="a")
    c.observe("selected", selected_node(c, "a"))
    first_event(c, "a", "ExternalProvisioning")
    c.observe("pod while it waits", [at(c.get("Pod", "p"), "spec.nodeName"), condition(c.get("Pod", "p"), "PodScheduled")])
    uid = c.get("PersistentVolumeClaim", "a")["metadata"]["uid"]
    volume(c, "a", spec={"claimRef": {"namespace": c.namespace, "name": "a", "uid": uid}, **only_on(c, 1)})
    c.observe("node", node_of(c, "p"))
    c.observe("claim", summary(bound(c, "a")))


@scenario
def provisioner_rejects_the_node(c):
    waiting_class(c, "example.com/none")
    waiting_claim(c, "a")
    submit(c, "p", on=0, claims="a")
    first_event(c, "a", "ExternalProvisioning")
    c.patch("PersistentVolumeClaim", "a", {"metadata": {"annotations": {SELECTED: None}}})
    c.observe("condition", condition(c.wait_for("Pod", "p", lambda pod: condition(pod, "PodScheduled"), 20), "PodScheduled"))
    c.observe("selected again", selected_node(c, "a"))


@scenario
def storage_capacity(c):
    driver = c.namespace + ".example"
    c.create({"kind": "CSIDriver", "metadata": {"name": driver}, "spec": {"storageCapacity": True}})
    waiting_class(c, driver)
    waiting_claim(c, "a", "5Gi")
    c.observe("no capacity", place(c, "p", claims="a"))
    for index, sizes in enumerate(({"capacity": "9Gi", "maximumVolumeSize": "1Gi"}, {"capacity": "6Gi"})):
        c.create({"kind": "CSIStorageCapacity", "metadata": {"name": f"n{index}"}, "storageClassName": c.namespace,
                  "nodeTopology": {"matchLabels": {HOST: c.nodes[index]}}, **sizes})
    c.observe("selected", selected_node(c, "a"))


@scenario
def claim_names_the_pod_it_waits_for(c):
    waiting_class(c)
    bare_pod(c, "p", spec="volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]")
    claim(c, "a")
    c.observe("event", event_text(c, "a", "WaitForPodScheduled"))


@scenario
def ephemeral_claim_of_another_owner(c):
    claim(c, "p-v", spec={"volumeName": available(c, "a")})
    bound(c, "p-v")
    c.observe("pod", place(c, "p", {"volumes": [{"name": "v", "ephemeral": {"volumeClaimTemplate": {"spec": claim_spec(c)}}}]}))
    c.observe("event", event_text(c, "p", "FailedBinding"))


@scenario
def claims_without_their_volume(c):
    bound_pair(c)
    c.delete("PersistentVolume", c.namespace + "-a")
    c.patch("PersistentVolume", c.namespace + "-a", "metadata: {finalizers: null}")
    in_phase(c, "PersistentVolumeClaim", "a", "Lost")
    claim(c, "b", spec={"volumeName": c.namespace + "-absent"})
    c.observe("lost", place(c, "lost", claims="a"))
    c.observe("never bound", place(c, "pending", claims="b"))


@scenario
def attachment(c):
    csi_pair(c)
    place(c, "p", on=1, claims="a")
    made = c.until(lambda: attachments(c), 20)[0]
    c.observe("attachment", [made["spec"], name_of(made)[:4], len(name_of(made))])
    c.patch("VolumeAttachment", name_of(made), "status: {attached: true}", "status")
    c.observe("event", event_text(c, "p", "SuccessfulAttachVolume"))
    c.observe("node", c.until(lambda: [each for each in at(c.get("Node", c.nodes[1]), "status.volumesAttached", []) if c.namespace in each["name"]], 20))


@scenario
def attachment_fails(c):
    csi_pair(c)
    place(c, "p", on=1, claims="a")
    c.patch("VolumeAttachment", name_of(c.until(lambda: attachments(c), 20)[0]), "status: {attached: false, attachError: {message: no such disk}}", "status")
    c.observe("event", event_text(c, "p", "FailedAttachVolume"))


@scenario
def attachment_to_a_second_node(c):
    csi_pair(c)
    place(c, "first", on=0, claims="a")
    c.patch("VolumeAttachment", name_of(c.until(lambda: attachments(c), 20)[0]), "status: {attached: true}", "status")
    first_event(c, "first", "SuccessfulAttachVolume")
    place(c, "second", on=1, claims="a")
    c.observe("event", event_text(c, "second", "FailedAttachVolume"))
    c.observe("attachments", len(attachments(c)))
