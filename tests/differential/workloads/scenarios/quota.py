"""ResourceQuota: usage, scopes, and the lifecycle of the object."""
from workloads.cluster import at, parse
from workloads.machinery import idle_pod, names, outcome, workload
from workloads.runner import scenario

QUOTA = "ResourceQuota"


def _quota(c, hard, name="quota", **spec):
    c.create({"kind": QUOTA, "metadata": {"name": name, "labels": {"test": c.namespace}}, "spec": {"hard": parse(hard), **spec}})
    return c.wait_for(QUOTA, name, lambda quota: len(at(quota, "status.used", {})) == len(parse(hard)))["status"]


def _used(c, resource, amount, name="quota"):
    """Returns the quota's usage once one resource has the expected value."""
    return at(c.wait_for(QUOTA, name, lambda quota: at(quota, "status.used", {}).get(resource) == amount, 40), "status.used")


def _counted(c, resource, thing, before=0):
    c.observe("initial", _quota(c, {resource: str(before + 1), "resourcequotas": "1"}))
    c.create(thing)
    c.observe("created", _used(c, resource, str(before + 1)))
    c.observe("one more", outcome(c.try_create({**thing, "metadata": {"name": "two"}})))
    c.delete(thing["kind"], "one")
    c.observe("deleted", _used(c, resource, str(before)))


@scenario
def config_maps(c):
    _counted(c, "configmaps", {"kind": "ConfigMap", "metadata": {"name": "one"}}, before=1)


@scenario
def secrets(c):
    _counted(c, "secrets", {"kind": "Secret", "metadata": {"name": "one"}})


@scenario
def replica_sets(c):
    _counted(c, "count/replicasets.apps", workload("ReplicaSet", "one", 0))


@scenario
def replication_controllers(c):
    _counted(c, "replicationcontrollers", workload("ReplicationController", "one", 0))


@scenario
def services(c):
    def service(name, kind):
        return {"kind": "Service", "metadata": {"name": name}, "spec": {"type": kind, "ports": [{"port": 80}]}}

    _quota(c, "{services: 5, services.nodeports: 1, services.loadbalancers: 1}")
    c.create(service("a", "ClusterIP"))
    c.create(service("b", "NodePort"))
    c.observe("created", _used(c, "services", "2"))
    c.observe("load balancer", outcome(c.try_create(service("c", "LoadBalancer"))))
    c.delete("Service", "a")
    c.delete("Service", "b")
    c.observe("deleted", _used(c, "services", "0"))


@scenario(quick=True)
def pods(c):
    _quota(c, "{pods: 5, cpu: 1, memory: 500Mi, ephemeral-storage: 50Gi, requests.example.com/dongle: 3}")
    resources = "{requests: {cpu: 600m, memory: 252Mi, ephemeral-storage: 30Gi, example.com/dongle: 2}, limits: {example.com/dongle: 2}}"
    c.create(idle_pod("one", resources))
    c.observe("created", _used(c, "pods", "1"))
    c.observe("too large", outcome(c.try_create(idle_pod("two", resources))))
    c.observe("without requests", outcome(c.try_create(idle_pod("two"))))
    pod = c.get("Pod", "one")
    pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "100m"
    c.observe("changed requests", c.server.ask("PUT", c.path("Pod", "one"), pod).code)
    c.delete("Pod", "one")
    c.observe("deleted", _used(c, "pods", "0"))


def _scopes(c, hard, pods_by_scope):
    for scope in pods_by_scope:
        _quota(c, hard, scope.lower(), scopes=[scope])
    for scope, pod in pods_by_scope.items():
        c.create(pod)
        c.observe(scope, [_used(c, "pods", "1" if each == scope else "0", each.lower()) for each in pods_by_scope])
        c.delete("Pod", "one")
        c.observe(scope + " deleted", _used(c, "pods", "0", scope.lower()))


@scenario
def best_effort_scopes(c):
    _scopes(c, "{pods: 5}", {"BestEffort": idle_pod("one"), "NotBestEffort": idle_pod("one", "requests: {cpu: 100m}")})


@scenario
def terminating_scopes(c):
    resources = "{requests: {cpu: 100m, memory: 10Mi}, limits: {cpu: 200m, memory: 20Mi}}"
    _scopes(c, "{pods: 5, requests.cpu: 1, requests.memory: 1Gi, limits.cpu: 2, limits.memory: 2Gi}",
            {"NotTerminating": idle_pod("one", resources), "Terminating": idle_pod("one", resources, activeDeadlineSeconds=3600)})


@scenario
def lifecycle(c):
    _quota(c, "{cpu: 1, memory: 500Mi}")
    _quota(c, "{cpu: 1}", "other")
    c.observe("listed", names(c.server.get(f"/api/v1/resourcequotas?labelSelector=test={c.namespace}").body["items"]))
    c.observe("updated", c.update(QUOTA, "quota", lambda quota: quota["spec"]["hard"].update(cpu="2"))["spec"])
    c.observe("patched", c.patch(QUOTA, "quota", "spec: {hard: {memory: 1Gi}}")["spec"])
    c.observe("status follows", c.wait_for(QUOTA, "quota", lambda quota: quota["status"]["hard"] == quota["spec"]["hard"])["status"])
    c.observe("deleted", [c.delete(QUOTA, "other").code, c.get(QUOTA, "other")])
    c.server.ask("DELETE", f"{c.path(QUOTA)}?labelSelector=test={c.namespace}")
    c.observe("collection deleted", c.list(QUOTA))


@scenario
def status_changes(c):
    _quota(c, "{cpu: 1, memory: 500Mi}")
    c.observe("updated", at(c.update(QUOTA, "quota", lambda quota: quota["status"]["hard"].update(cpu="3"), "status"), "status.hard"))
    patched = c.patch(QUOTA, "quota", "{spec: {hard: {cpu: 9}}, status: {hard: {cpu: 4}}}", "status")
    c.observe("patched", [patched["spec"], at(patched, "status.hard")])
    c.patch(QUOTA, "quota", "spec: {hard: {cpu: 2}}")
    c.wait_for(QUOTA, "quota", lambda quota: at(quota, "status.hard.cpu") == "2")
    c.observe("status follows", c.get(QUOTA, "quota", "status")["status"])
