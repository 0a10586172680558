"""Subresources, and the admission of pods."""
import json

from api.pair import MERGE, NAMESPACE
from api.protocol.objects import APPS, CORE, DEPLOYMENT, DRY, STRATEGIC, deployment, intent, pod_spec


def subresources(pair):
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "one"}, "spec": pod_spec()}
    pair.store(pod)
    path = pair.path(pod)
    pair.case("get scale", "GET", DEPLOYMENT + "/scale")
    for spec in ({"replicas": 2}, {"replicas": -1}, {}):
        pair.case(f"put scale {spec}", "PUT", DEPLOYMENT + "/scale" + DRY, {"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": {"name": "web"}, "spec": spec})
        pair.case(f"patch scale {spec}", "PATCH", DEPLOYMENT + "/scale" + DRY, {"spec": spec}, STRATEGIC)
    for metadata in ({}, {"name": "other"}, {"name": "web", "resourceVersion": "1"}, {"name": "web", "uid": "other"}):
        pair.case(f"put scale of {metadata}", "PUT", DEPLOYMENT + "/scale" + DRY, {"metadata": metadata, "spec": {"replicas": 1}})
    for patch in ({"spec": {"replicas": "1"}}, {"spec": {"more": 1}}, {"metadata": {"uid": "other"}}, {"metadata": {"labels": {"a": "b"}}}):
        pair.case(f"patch scale with {patch}", "PATCH", DEPLOYMENT + "/scale" + DRY, patch, MERGE)
    for debugger in ({"name": "d", "image": "d"}, {"name": "a", "image": "d"}, {"name": "d"}, {"name": "d", "image": "d", "targetContainerName": "z"},
                     {"name": "d", "image": "d", "ports": [{"containerPort": 1}]}, {"name": "d", "image": "d", "resources": {"limits": {"cpu": "1"}}},
                     {"name": "d", "image": "d", "volumeMounts": [{"name": "v", "mountPath": "/a", "subPath": "a"}]}):
        pair.case(f"ephemeral container {debugger}", "PATCH", path + "/ephemeralcontainers" + DRY, {"spec": {"ephemeralContainers": [debugger]}}, STRATEGIC,
                  view=lambda answer: answer.body["spec"]["ephemeralContainers"])
    for change in ({"resources": {"requests": {"cpu": "2"}}}, {"resources": {"requests": None}}, {"resources": {"requests": {"ephemeral-storage": "1"}}}, {"image": "a:2"}):
        pair.case(f"resize {change}", "PATCH", path + "/resize" + DRY, {"spec": {"containers": [{"name": "a", **change}]}}, STRATEGIC,
                  view=lambda answer: answer.body["spec"]["containers"][0])
    for target in ({"name": "none"}, {"kind": "Pod", "name": "none"}, {}):
        pair.case(f"bind to {target}", "POST", path + "/binding" + DRY, {"metadata": {"name": "one"}, "target": target})
    for metadata in ({}, {"name": "other"}, {"name": "one", "uid": "other"}, {"name": "one", "resourceVersion": "1"}):
        pair.case(f"bind {metadata}", "POST", path + "/binding" + DRY, {"metadata": metadata, "target": {"name": "none"}})
    for extra in ({}, {"metadata": {"name": "other"}}, {"metadata": {}}, {"more": 1}, {"deleteOptions": {"preconditions": {"resourceVersion": "1"}}},
                  {"deleteOptions": {"preconditions": {"uid": "other"}}}, {"apiVersion": "policy/v1beta1"}):
        pair.case(f"evict with {extra}", "POST", path + "/eviction" + DRY, {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "one"}, **extra})
    for query in ("", "container=a", "container=z", "container=a&tailLines=-1", "container=a&sinceSeconds=0", "container=a&limitBytes=0",
                  "container=a&tailLines=x", "container=a&sinceTime=x", "container=a&sinceSeconds=1&sinceTime=2020-01-01T00:00:00Z"):
        pair.case(f"log of a pod without a node ?{query}", "GET", f"{path}/log?{query}", accept="*/*")
    for spec in ({}, {"audiences": ["one"], "expirationSeconds": 600}, {"expirationSeconds": 599}, {"expirationSeconds": 2 ** 33},
                 {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "one"}}, {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "none"}},
                 {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "one", "uid": "other"}}, {"boundObjectRef": {"apiVersion": "v1", "kind": "ConfigMap", "name": "m1"}}):
        pair.case(f"token {spec}", "POST", CORE + "/serviceaccounts/default/token", {"spec": spec},
                  view=lambda answer: {**answer.body["spec"], "audiences": spec.get("audiences") and answer.body["spec"]["audiences"]})
    autoscalers = f"/namespaces/{NAMESPACE}/horizontalpodautoscalers/one"
    pair.store({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "one"}, "spec": {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 2,
        "metrics": [{"type": "Resource", "resource": {"name": "memory", "target": {"type": "Utilization", "averageUtilization": 5}}}]}})
    pair.case("autoscaler of v2 read as v1", "GET", "/apis/autoscaling/v1" + autoscalers, view=lambda answer: [
        answer.body["spec"], json.loads(answer.body["metadata"]["annotations"]["autoscaling.alpha.kubernetes.io/metrics"])])


def admission(pair):
    def pod(title, **spec):
        pair.case(f"pod {title}", "POST", CORE + "/pods" + DRY, {"metadata": {"name": "new"}, "spec": {**pod_spec(), **spec}},
                  view=lambda answer: [answer.body["spec"], answer.body["metadata"].get("annotations")])

    def label(labels):
        pair.case(f"namespace labels {labels}", "PATCH", CORE, {"metadata": {"labels": labels}}, MERGE, view=intent)
        pair.settle(CORE)

    security = "pod-security.kubernetes.io/"
    for labels in ({security + "enforce": "other"}, {security + "enforce-version": "1.30"}, {security + "other": "baseline"}):
        label(labels)
    for mode, level in (("enforce", "baseline"), ("enforce", "restricted"), ("warn", "restricted")):
        label({security + mode: level})
        for spec in ({}, {"hostNetwork": True}, {"volumes": [{"name": "v", "hostPath": {"path": "/a"}}]}, {"securityContext": {"sysctls": [{"name": "vm.a", "value": "1"}]}},
                     {"securityContext": {"seccompProfile": {"type": "Unconfined"}}}):
            pod(f"under {mode}={level} with {spec}", **spec)
        pair.case(f"deployment under {mode}={level}", "POST", APPS + "/deployments" + DRY, deployment("new"), view=intent)
        label({security + mode: None})
    pair.store({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "one"}, "spec": {"limits": [{"type": "Container", "max": {"cpu": "2"}}]}})
    pair.store({"apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass", "metadata": {"name": "apidiff"}, "handler": "one",
                "overhead": {"podFixed": {"cpu": "1"}}, "scheduling": {"nodeSelector": {"a": "b"}, "tolerations": [{"key": "a", "operator": "Exists"}]}})
    pair.settle(CORE + "/limitranges/one")
    pod("under a LimitRange")
    pod("above a LimitRange", containers=[{"name": "a", "image": "a", "resources": {"limits": {"cpu": "3"}}}])
    pod("with a RuntimeClass", runtimeClassName="apidiff")
    pod("against its RuntimeClass", runtimeClassName="apidiff", nodeSelector={"a": "c"})
    pod("with a system priority", priorityClassName="system-node-critical")
