"""Pods, Services and DNS across both nodes."""
from workloads.cluster import at, condition
from workloads.runner import scenario


@scenario(quick=True)
def service_on_another_node(c):
    c.pod("web", "mkdir /tmp/w; hostname >/tmp/w/index.html; exec httpd -f -p 8080 -h /tmp/w", {"nodeName": c.nodes[1]}, metadata="labels: {app: web}")
    c.create("{kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}")
    web = c.ready("web")
    c.observe("ready", condition(web, "Ready")["status"])
    c.observe("host address", at(web, "status.hostIP"))
    c.observe("page", c.output("until timeout 2 wget -q -O- http://web/ 2>/dev/null; do sleep 1; done", {"nodeName": c.nodes[0]}))
