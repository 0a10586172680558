"""Pods that run network_agent.py with the host's Python, because busybox has no UDP client or server."""
import json
import pathlib
import urllib.parse

from workloads.cluster import at, parse

PROGRAM = (pathlib.Path(__file__).parent / "network_agent.py").read_text()
START = ("mkdir /host/etc; cp /etc/resolv.conf /etc/hosts /host/etc/; cp /bin/busybox /host/; ln -s usr/lib usr/lib64 /host/; "
         'exec chroot /host /usr/bin/python3 -SB -c "$PROGRAM" ')


class Agent:
    """Listens on TCP and UDP `port` and on TCP `port` + 1."""

    def __init__(self, c, name, node=0, spec=None, fields=None, labels=None, port=8080):
        self.c, self.name, self.port = c, name, port
        c.pod(name, START + str(port),
              {"nodeName": c.nodes[node], "terminationGracePeriodSeconds": 1, "volumes": [{"name": "usr", "hostPath": {"path": "/usr"}}], **(parse(spec) or {})},
              {"env": [{"name": "PROGRAM", "value": PROGRAM}], "volumeMounts": [{"name": "usr", "mountPath": "/host/usr", "readOnly": True}],
               "readinessProbe": {"tcpSocket": {"port": port}, "periodSeconds": 1, "failureThreshold": 60}, **(parse(fields) or {})},
              {"labels": {"app": "agent", "name": name} if labels is None else labels})

    def ready(self):
        self.address = at(self.c.ready(self.name), "status.podIP")
        if self.address not in self.c.node_addresses:
            self.c.alias(self.address, self.name + " address")
        return self

    def _get(self, route, **query):
        path = f"{self.c.path('Pod', f'{self.name}:{self.port}', 'proxy')}/{route}?{urllib.parse.urlencode(query)}"
        return self.c.server.get(path, accept="*/*", raw=True).body

    def dial(self, host, port, protocol="tcp", times=1, path="/"):
        """Returns the distinct responses, sorted."""
        return sorted(set(json.loads(self._get("dial", host=host, port=port, protocol=protocol, times=times, path=path))))

    def expect(self, name, responses, *target, **options):
        """Waits for the expected responses and observes them, because proxies apply API changes with a delay."""
        seen = []
        self.c.until(lambda: seen.append(self.dial(*target, **options)) or seen[-1] == responses, 40)
        self.c.observe(name, seen[-1])

    def resolve(self, name):
        """Returns the addresses that the C library resolves."""
        return self._get("resolve", name=name).split()

    def lookup(self, name, record_type):
        """Returns the answer lines of nslookup, sorted."""
        lines = self._get("lookup", name=name, type=record_type).splitlines()[2:]
        return sorted(" ".join(line.split()) for line in lines if line.strip() and not line.startswith(("Name:", "Non-auth", "Authoritative")))


def agents(c, *placements):
    """Starts agents concurrently, one for each pair of name and node index."""
    return [agent.ready() for agent in [Agent(c, name, node) for name, node in placements]]


def service(c, name, spec):
    created = c.create({"kind": "Service", "metadata": {"name": name}, "spec": parse(spec)})
    if at(created, "spec.clusterIP") not in (None, "None"):
        c.alias(created["spec"]["clusterIP"], name + " cluster IP")
    return created
