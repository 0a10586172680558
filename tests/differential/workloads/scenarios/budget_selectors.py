"""The pods and controllers that a PodDisruptionBudget counts."""
from workloads.controllers import await_pods, await_status, bare_pod, bind_to_absent_node, name_of, set_image, set_ready, template, workload
from workloads.runner import scenario
from workloads.scenarios.disruption_budgets import KIND, budget, failed, status
from workloads.scenarios.owner_references import config_map, reference


@scenario
def empty_and_absent_selector(c):
    set_ready(c, [bare_pod(c, "p"), bare_pod(c, "q", "labels: {}")])
    budget(c, "{selector: {}, minAvailable: 1}")
    c.observe("empty", status(c, currentHealthy=2))
    c.patch(KIND, "b", "spec: {selector: null}")
    c.observe("absent", status(c, currentHealthy=0))


@scenario
def surge_pods_are_healthy(c):
    workload(c, "Deployment", "{replicas: 2, minReadySeconds: 300}")
    set_ready(c, await_pods(c, 2), since=3600)
    await_status(c, "Deployment", availableReplicas=2)
    set_image(c, "Deployment", "two")
    set_ready(c, [pod for pod in await_pods(c, 3) if pod["status"]["phase"] == "Pending"])
    budget(c, "maxUnavailable: 1")
    c.observe("status", status(c, currentHealthy=3))


@scenario
def several_controllers(c):
    workload(c, "StatefulSet", "replicas: 3")
    workload(c, "ReplicationController", {"replicas": 2, "selector": {"app": "a", "rc": "1"}, "template": template(labels={"app": "a", "rc": "1"})}, "rc")
    set_ready(c, await_pods(c, 2, labels="rc"))
    await_pods(c, 3)
    budget(c, "minAvailable: 30%")
    c.observe("pods that do not exist yet are expected", status(c, currentHealthy=2, expectedPods=5))


@scenario
def terminating_pod_is_unhealthy(c):
    pods = [bare_pod(c, name) for name in "pq"]
    bind_to_absent_node(c, pods[0])
    set_ready(c, pods)
    budget(c, "minAvailable: 1")
    status(c, currentHealthy=2)
    c.delete("Pod", "p")
    c.observe("status", status(c, currentHealthy=1))
    c.observe("evictions", [c.evict(name_of(pod)).code for pod in pods])


@scenario
def recovery_from_an_unknown_controller(c):
    set_ready(c, [bare_pod(c, "p", {"ownerReferences": [reference(config_map(c, "operator"), controller=True)]}), bare_pod(c, "q")])
    budget(c, "minAvailable: 50%")
    c.observe("percentage", failed(c))
    c.patch(KIND, "b", "spec: {minAvailable: 1}")
    c.observe("integer", status(c, disruptionsAllowed=1))
