"""The verbs of the network and storage kinds."""
import json

from workloads.cluster import at, parse
from workloads.runner import scenario


def lifecycle(c, kind, content, name=None, status=None):
    name, selector = name or c.namespace, "?labelSelector=owner%3D" + c.namespace
    thing = {"kind": kind, "metadata": {"name": name, "labels": {"owner": c.namespace}}, **parse(content)}
    created = c.create(thing)
    seen = {"get": c.get(kind, name)["metadata"]["uid"] == created["metadata"]["uid"],
            "patch": c.patch(kind, name, "metadata: {labels: {a: patched}}")["metadata"]["labels"],
            "update": c.update(kind, name, lambda live: live["metadata"]["labels"].update(a="updated"))["metadata"]["labels"],
            "list": len(c.list(kind, "owner=" + c.namespace))}
    watch = c.server.get(f"{c.path(kind)}{selector}&watch=true&timeoutSeconds=1&resourceVersion={created['metadata']['resourceVersion']}", raw=True)
    seen["watch"] = sorted({json.loads(line)["type"] for line in watch.body.splitlines()})
    if status:
        path, patch = status
        seen["patch status"] = at(c.patch(kind, name, {"status": parse(patch)}, "status"), "status." + path)
        seen["update status"] = at(c.update(kind, name, lambda live: live["status"].update(parse(patch)), "status"), "status." + path)
    seen["delete"] = [c.delete(kind, name).code, c.gone(kind, name)]
    c.create(thing)
    seen["delete collection"] = [c.server.ask("DELETE", c.path(kind) + selector).code, c.gone(kind, name)]
    c.observe(kind, seen)


@scenario
def network_kinds(c):
    balancer = ("loadBalancer", "loadBalancer: {ingress: [{ip: 10.44.3.1}]}")
    lifecycle(c, "Service", "spec: {type: LoadBalancer, loadBalancerClass: example.com/none, ports: [{port: 80}]}", status=balancer)
    lifecycle(c, "Endpoints", "subsets: [{addresses: [{ip: 10.44.3.1}], ports: [{port: 80}]}]", "alone")
    lifecycle(c, "EndpointSlice", "{addressType: IPv4, endpoints: [{addresses: [10.44.3.1]}]}")
    lifecycle(c, "Ingress", "spec: {ingressClassName: none, defaultBackend: {service: {name: a, port: {number: 80}}}}", status=balancer)
    lifecycle(c, "IngressClass", "spec: {controller: example.com/none}")
    lifecycle(c, "IPAddress", "spec: {parentRef: {group: example.com, resource: things, name: a}}", "10.44.3.9")
    lifecycle(c, "ServiceCIDR", "spec: {cidrs: [10.45.0.0/24]}", status=("conditions.0.type", """conditions: [
        {type: Ready, status: 'True', reason: Test, message: '', lastTransitionTime: '2020-01-01T00:00:00Z'}]"""))


@scenario
def storage_kinds(c):
    lifecycle(c, "StorageClass", "provisioner: example.com/none")
    lifecycle(c, "CSIDriver", "spec: {}")
    lifecycle(c, "CSINode", "spec: {drivers: []}")
    lifecycle(c, "CSIStorageCapacity", "storageClassName: none")
    lifecycle(c, "VolumeAttachment", "spec: {attacher: none, nodeName: none, source: {persistentVolumeName: none}}", status=("attached", "attached: true"))
    lifecycle(c, "PersistentVolume", "spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageClassName: none, csi: {driver: none, volumeHandle: a}}",
              status=("reason", "{reason: Test, message: changed}"))
    lifecycle(c, "PersistentVolumeClaim", "spec: {accessModes: [ReadWriteOnce], storageClassName: other, resources: {requests: {storage: 1Gi}}}",
              status=("conditions.0.type", "conditions: [{type: Test, status: 'True'}]"))
    lifecycle(c, "Pod", "spec: {schedulerName: nobody, containers: [{name: c, image: busybox}], volumes: [{name: v, csi: {driver: none}}]}")
