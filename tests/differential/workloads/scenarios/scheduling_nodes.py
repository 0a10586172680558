"""Scheduling decisions that depend on the labels, taints and limits of nodes. The nodes have no kubelet."""
from workloads.cluster import at
from workloads.controllers import bare_pod, name_of, set_ready
from workloads.network import service
from workloads.placing import HOST, PREFERRED, term
from workloads.runner import scenario
from workloads.scenarios.claims import bound, claim
from workloads.scenarios.scheduling import Pool
from workloads.scenarios.volume_scheduling import available

ZONE = "topology.kubernetes.io/zone"


def zoned_pool(c):
    pool = Pool(c)
    for name, zone in zip("abc", ("one", "one", "two")):
        c.patch("Node", pool.node(name), {"metadata": {"labels": {ZONE: zone}}})
    return pool


def uses(*claims):
    return {"volumes": [{"name": each, "persistentVolumeClaim": {"claimName": each}} for each in claims]}


@scenario(exclusive=True)
def cordons_and_scores(c):
    pool = Pool(c)
    c.patch("Node", pool.node("c"), "spec: {unschedulable: true}")
    c.wait_for("Node", pool.node("c"), lambda node: at(node, "spec.taints"))
    pool.place("busy", on="a", cpu="600m", labels={"app": "s"})
    c.observe("cordoned", pool.place("waits", on="c"))
    c.observe("tolerated", pool.place("daemon", "tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}]", on="c"))
    c.observe("least allocated", pool.place("free", cpu="100m", labels={"app": "s"}))
    constraint = {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", **term(HOST, app="s")}
    c.observe("nodeTaintsPolicy Ignore", pool.place("ignore", {"topologySpreadConstraints": [constraint]}, {"app": "s"}))
    c.delete("Pod", "ignore")
    c.observe("nodeTaintsPolicy Honor", pool.place("honor", {"topologySpreadConstraints": [{**constraint, "nodeTaintsPolicy": "Honor"}]}, {"app": "s", "x": "y"}, cpu="100m"))
    apart = {"podAntiAffinity": {PREFERRED: [{"weight": 1, "podAffinityTerm": term(HOST, x="y")}]}}
    c.observe("anti-affinity outweighs allocation", pool.place("apart", {"affinity": apart}, cpu="100m"))
    c.patch("Node", pool.node("c"), "spec: {unschedulable: false}")
    c.observe("uncordoned", pool.bound("waits"))


@scenario(exclusive=True)
def volume_zones_and_limits(c):
    pool, driver = zoned_pool(c), c.namespace + ".example"
    c.create({"kind": "CSIDriver", "metadata": {"name": driver}, "spec": {"attachRequired": False}})
    c.create({"kind": "CSINode", "metadata": {"name": pool.node("a")}, "spec": {"drivers": [{"name": driver, "nodeID": "a", "allocatable": {"count": 1}}]}})
    claim(c, "zoned", spec={"volumeName": available(c, "zoned", labels={ZONE: "two__three"})})
    for name in ("first", "second"):
        claim(c, name, spec={"volumeName": available(c, name, spec={"hostPath": None, "csi": {"driver": driver, "volumeHandle": name}})})
    for name in ("zoned", "first", "second"):
        bound(c, name)
    c.observe("another zone", pool.place("wrong", uses("zoned"), on="a"))
    c.observe("one of the volume's zones", pool.place("right", uses("zoned"), on="c"))
    c.observe("within the limit", [pool.place(name, uses("first"), on="a") for name in ("one", "shares")])
    c.observe("over the limit", pool.place("two", uses("second"), on="a"))


@scenario(exclusive=True)
def zone_hints(c):
    def hints(name, check=lambda endpoint: True):
        def read():
            found = [endpoint for each in c.list("EndpointSlice", "kubernetes.io/service-name=" + name) for endpoint in each.get("endpoints") or []]
            return len(found) == 3 and all(map(check, found)) and sorted([at(each, "targetRef.name"), each.get("zone"), each.get("hints")] for each in found)
        return c.until(read, 15)
    pool = zoned_pool(c)
    for index, name in enumerate("abc"):
        pod = bare_pod(c, name, spec={"nodeName": pool.node(name)})
        c.patch("Pod", name_of(pod), {"status": {"podIP": f"10.44.3.{index + 1}", "podIPs": [{"ip": f"10.44.3.{index + 1}"}]}}, "status")
        set_ready(c, [pod], name != "b")
    for name in ("PreferClose", "PreferSameZone", "PreferSameNode"):
        service(c, name.lower(), {"selector": {"app": "a"}, "ports": [{"port": 80}], "trafficDistribution": name})
        c.observe(name, hints(name.lower()))
    c.patch("Service", "preferclose", "spec: {trafficDistribution: null}")
    c.observe("removed", hints("preferclose", lambda endpoint: "hints" not in endpoint))
