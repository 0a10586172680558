"""Pods that the kubelet rejects, and the node's resources."""
import re

from workloads.cluster import at
from workloads.pod_status import conditions, events
from workloads.runner import scenario


def observe_rejection(c, name):
    """The amounts in use depend on other scenarios, and the capacity on the host. Kvorum appends a hint to some messages."""
    def general(text):
        return re.sub(r"used: \d+, capacity: \d+", "used: N, capacity: N", text).split("; ")[0]
    status = c.phase(name, "Failed", "Running")["status"]
    c.observe(name, {**status, "message": general(status.get("message", ""))})
    c.observe(name + ": event", [(kind, general(message)) for kind, _, message in events(c, name, status.get("reason", ""))])


@scenario(quick=True)
def pod_does_not_fit(c):
    node = {"nodeName": c.nodes[0]}
    requests = {"cpu": {"cpu": "900"}, "memory": {"memory": "9Ti"}, "storage": {"ephemeral-storage": "900Ti"}}
    for name, amounts in requests.items():
        c.pod(name, spec=node, fields={"resources": {"requests": amounts}})
    c.pod("pod-level", spec={**node, "resources": {"requests": {"cpu": "800"}}})
    c.pod("selector", spec={**node, "nodeSelector": {"a.example/none": "x"}})
    term = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["other"]}]}
    c.pod("affinity", spec={**node, "affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}}})
    for name in (*requests, "pod-level", "selector", "affinity"):
        observe_rejection(c, name)
    c.delete("Pod", "cpu")
    c.observe("a rejected pod can be deleted", c.gone("Pod", "cpu"))


@scenario
def unsupported_pod(c):
    node = {"nodeName": c.nodes[0]}
    c.pod("sysctl", spec={**node, "securityContext": {"sysctls": [{"name": "kernel.msgmax", "value": "10000"}]}})
    c.pod("windows", spec={**node, "os": {"name": "windows"}})
    c.pod("apparmor", spec={**node, "securityContext": {"appArmorProfile": {"type": "Localhost", "localhostProfile": "none"}}})
    for name in ("sysctl", "windows", "apparmor"):
        observe_rejection(c, name)


@scenario
def host_port_in_use(c):
    def pod(name, **port):
        c.pod(name, spec={"nodeName": c.nodes[1]}, fields={"ports": [{"containerPort": 80, "hostPort": 28731, **port}]})
    pod("first")
    c.ready("first")
    pod("same", hostIP="127.0.0.1")
    observe_rejection(c, "same")
    pod("udp", protocol="UDP")
    c.observe("another protocol", c.phase("udp", "Running", "Failed")["status"]["phase"])
    c.delete("Pod", "first")
    c.gone("Pod", "first")
    pod("afterwards")
    c.observe("after the first has gone", c.phase("afterwards", "Running", "Failed")["status"]["phase"])
    for name in ("udp", "afterwards"):
        c.delete("Pod", name)


@scenario(exclusive=True)
def extended_resource(c):
    node, name = c.nodes[1], "a.example/dongle"
    c.afterwards(lambda: c.patch("Node", node, {"status": {"capacity": {name: None}, "allocatable": {name: None}}}, "status"))
    c.patch("Node", node, {"status": {"capacity": {name: "3"}}}, "status")
    found = c.wait_for("Node", node, lambda thing: name in thing["status"]["allocatable"])
    c.observe("allocatable", found["status"]["allocatable"].get(name))
    c.pod("two", fields={"resources": {"limits": {name: "2"}}})
    c.observe("scheduled", at(c.phase("two", "Running", "Failed"), "status.phase"))
    c.pod("more", spec={"nodeName": node}, fields={"resources": {"limits": {name: "2"}}})
    status = c.phase("more", "Running", "Failed")["status"]
    c.observe("exhausted", [status.get("reason"), status.get("message")])
    c.pod("critical", spec={"nodeName": node, "priorityClassName": "system-node-critical"}, fields={"resources": {"limits": {name: "2"}}})
    c.observe("critical", at(c.phase("critical", "Running", "Failed"), "status.phase"))
    victim = c.phase("two", "Failed", "Succeeded")
    c.observe("preempted", [victim["status"].get(key) for key in ("phase", "reason", "message")])
    c.observe("disruption", conditions(victim).get("DisruptionTarget"))
    c.observe("event", events(c, "two", "Preempting"))
