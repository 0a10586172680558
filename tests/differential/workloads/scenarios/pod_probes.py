"""Liveness, readiness and startup probes, and lifecycle hooks."""
import datetime
import re

from workloads.cluster import FOREVER, at, condition, container
from workloads.pod_status import SERVER, conditions, container_status, events, held_pod, stopped, wait_for_container
from workloads.runner import scenario

TIMING = {"periodSeconds": 2, "timeoutSeconds": 10}
SERVING = {**TIMING, "tcpSocket": {"port": 8080}, "failureThreshold": 100}
# The other containers start after the server listens.
SERVER_SIDECAR = container(SERVER, {"restartPolicy": "Always", "startupProbe": SERVING}, "server")


def run(*command, **settings):
    return {**TIMING, "exec": {"command": list(command)}, **settings}


def get(path, port=8080, **fields):
    return {"httpGet": {"path": path, "port": port, **fields}}


def requests(c, pod, path):
    """Returns the request line and the sorted headers of the first request for this path."""
    line = c.until(lambda: c.exec(pod, f"grep -m1 '^GET {path}' /tmp/requests", "server")).strip()
    first, *headers = re.sub(r"/1\.\d+", "/VERSION", re.sub(r"10\.42\.\d+\.\d+", "POD", line)).split("|")
    return [first, *sorted(headers)]


@scenario
def http_probes(c):
    headers = [{"name": "X-One", "value": "1"}, {"name": "Host", "value": "a.example"}, {"name": "Accept", "value": ""}]
    ready = {"plain": get("/plain?a=b"), "headers": get("/headers", httpHeaders=headers), "redirect": get("/to/status/204"), "away": get("/away"),
             "not-modified": get("/status/304")}
    unready = {"error": get("/status/500"), "loop": get("/loop"), "closed": get("/", 81), "slow": {**get("/slow"), "timeoutSeconds": 1}}
    probes = {name: {**TIMING, "periodSeconds": 5, **probe} for name, probe in {**ready, **unready}.items()}
    for pod, names in (("ready", ready), ("unready", unready)):
        c.pod(pod, spec={"initContainers": [SERVER_SIDECAR], "containers": [container(fields={"readinessProbe": probes[name]}, name=name) for name in names]})
    for name in unready:
        wait_for_container(c, "unready", "started", name=name)
        c.observe(name, events(c, "unready", "Unhealthy", 1, name))
    c.observe("ready", conditions(c.ready("ready"))["Ready"])
    c.observe("unready", conditions(c.get("Pod", "unready"))["Ready"])
    c.observe("warnings", events(c, "ready", "ProbeWarning", 2))
    c.observe("request", requests(c, "ready", "/plain"))
    c.observe("request with headers", requests(c, "ready", "/headers"))


@scenario
def other_probes(c):
    """The long periods keep the pod within its limit of 25 warning events."""
    variables = [{"name": "W", "value": "y"}, {"name": "N", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}]
    containers = [
        container(fields={"env": variables, "readinessProbe": run("sh", "-c", "echo '$(W) $(N) $(NONE) $$(W)'; exit 1", periodSeconds=15)}, name="variables"),
        container(fields={"readinessProbe": run("sleep", "5", timeoutSeconds=1, periodSeconds=15)}, name="timeout"),
        container(fields={"readinessProbe": {"periodSeconds": 15, "tcpSocket": {"port": 81}}}, name="tcp"),
        container(fields={"livenessProbe": run("/none", failureThreshold=1, periodSeconds=5)}, name="no-command"),
        container(fields={"livenessProbe": {**TIMING, "tcpSocket": {"port": "none"}, "failureThreshold": 1}}, name="no-port"),
    ]
    c.pod("p", spec={"containers": containers})
    wait_for_container(c, "p", "started", name="no-port")
    for name in ("variables", "timeout", "tcp", "no-port"):
        c.observe(name, events(c, "p", "Unhealthy", 1, name))
    c.observe("no-command", events(c, "p", "Unhealthy", 1, "no-command")[0][2].split(":")[0])
    c.observe("no restart", c.holds(lambda: all(each["restartCount"] == 0 for each in c.get("Pod", "p")["status"]["containerStatuses"]), 8))


@scenario
def grpc_probes(c):
    config = """daemon off; user root; pid /tmp/pid; error_log stderr; events {}
http { access_log off; client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c; uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e;
  default_type application/grpc; add_trailer grpc-status 0 always; root /v; error_page 405 =200 $uri;
  server { listen 9001 http2; location / { try_files /serving =404; } }
  server { listen 9002 http2; location / { try_files /not-serving =404; } } }"""
    c.create({"kind": "ConfigMap", "metadata": {"name": "v"}, "data": {"nginx.conf": config},
              "binaryData": {"serving": "AAAAAAIIAQ==", "not-serving": "AAAAAAIIAg=="}})
    server = container(name="server", fields={
        "image": "nginx", "command": ["nginx", "-c", "/v/nginx.conf"], "restartPolicy": "Always", "volumeMounts": [{"name": "v", "mountPath": "/v"}],
        "startupProbe": {**SERVING, "tcpSocket": {"port": 9001}}})
    probes = {"serving": 9001, "not-serving": 9002, "closed": 9003}
    containers = [container(name=name, fields={"livenessProbe": {**TIMING, "grpc": {"port": port}, "timeoutSeconds": 3}}) for name, port in probes.items()]
    c.pod("p", spec={"initContainers": [server], "containers": containers, "volumes": [{"name": "v", "configMap": {"name": "v"}}]})
    for name in ("not-serving", "closed"):
        pod = wait_for_container(c, "p", "restartCount", name=name)
        c.observe(name, events(c, "p", "Unhealthy", 1, name)[:1])
    c.observe("restarts while serving", container_status(pod, "serving")["restartCount"])


@scenario
def liveness_restarts(c):
    server = container(SERVER, {"ports": [{"name": "web", "containerPort": 8080}], "startupProbe": SERVING}, "server")
    live = "touch /tmp/live; " + FOREVER
    containers = [
        {**server, "command": ["sh", "-c", "touch /tmp/live; " + SERVER], "livenessProbe": {**TIMING, **get("/file/live", "web"), "failureThreshold": 2}},
        container(live, {"livenessProbe": run("cat", "/tmp/live", failureThreshold=2, initialDelaySeconds=2)}, "exec"),
    ]
    c.pod("p", spec={"containers": containers})
    c.pod("tcp", SERVER, fields={"startupProbe": SERVING, "livenessProbe": {**SERVING, "failureThreshold": 1}})
    c.ready("p")
    c.ready("tcp")
    c.observe("no restart while healthy", c.holds(lambda: not any(each["restartCount"] for pod in c.list("Pod") for each in pod["status"]["containerStatuses"]), 6))
    for count, name in ((1, "exec"), (1, "server"), (2, "server")):
        c.exec("p", "rm /tmp/live", name)
        wait_for_container(c, "p", "restartCount", count, name)
        c.observe(f"{name} after failure {count}", container_status(c.ready("p"), name)["restartCount"])
    c.observe("Killing", events(c, "p", "Killing", 2))


@scenario
def probe_failure_and_restart_policy(c):
    failing = run("sh", "-c", "! test -e /tmp/up", failureThreshold=1)
    script = "trap 'exit 0' TERM; touch /tmp/up; sleep 3600 & wait"
    c.pod("on-failure", script, {"restartPolicy": "OnFailure"}, {"livenessProbe": failing})
    c.pod("never", script, {"restartPolicy": "Never"}, {"livenessProbe": failing})
    c.pod("startup", "sleep 3600", {"terminationGracePeriodSeconds": 600},
          {"startupProbe": run("false", failureThreshold=2, terminationGracePeriodSeconds=1)})
    pod = wait_for_container(c, "on-failure", "restartCount")
    c.observe("OnFailure", [at(container_status(pod), "lastState.terminated.exitCode"), events(c, "on-failure", "Killing")[:1]])
    c.observe("Never", [stopped(c, "never")["status"]["phase"], events(c, "never", "Killing")])
    pod = wait_for_container(c, "startup", "restartCount")
    c.observe("the probe's grace period", at(container_status(pod), "lastState.terminated.exitCode"))
    c.observe("startup events", [events(c, "startup", reason)[:1] for reason in ("Unhealthy", "Killing")])
    for name in ("on-failure", "startup"):
        c.delete("Pod", name, gracePeriodSeconds=1)


@scenario
def startup_and_readiness(c):
    fields = {"startupProbe": run("test", "-e", "/tmp/started", failureThreshold=100), "livenessProbe": run("test", "-e", "/tmp/started", failureThreshold=1),
              "readinessProbe": run("test", "-e", "/tmp/ready", failureThreshold=1, successThreshold=2)}
    delayed = container(fields={"readinessProbe": run("true", initialDelaySeconds=8)}, name="delayed")
    c.pod("p", spec={"containers": [container(fields=fields), delayed]})

    def state(pod):
        return [container_status(pod)[key] for key in ("started", "ready", "restartCount")]
    pod = wait_for_container(c, "p", "ready", name="delayed")
    started = datetime.datetime.fromisoformat(container_status(pod, "delayed")["state"]["running"]["startedAt"])
    c.observe("ready after the initial delay", (datetime.datetime.now(datetime.UTC) - started).total_seconds() >= 8)
    c.observe("before startup", state(pod))
    c.exec("p", "touch /tmp/started")
    c.observe("started", state(wait_for_container(c, "p", "started")))
    c.observe("stays unready", c.holds(lambda: state(c.get("Pod", "p")) == [True, False, 0], 4))
    c.exec("p", "touch /tmp/ready")
    c.observe("ready", state(c.ready("p")))
    c.exec("p", "rm /tmp/ready")
    c.observe("unready again", conditions(wait_for_container(c, "p", "ready", False))["Ready"])


@scenario
def probes_during_termination(c):
    script = "trap 'rm /tmp/up' TERM; touch /tmp/up; until [ -e /tmp/end ]; do sleep 1; done"
    probe = run("test", "-e", "/tmp/up", failureThreshold=1)
    c.pod("p", script, {"terminationGracePeriodSeconds": 300}, {"readinessProbe": probe, "livenessProbe": {**probe, "initialDelaySeconds": 3}})
    c.ready("p")
    c.delete("Pod", "p")
    pod = c.wait_for("Pod", "p", lambda thing: condition(thing, "Ready")["status"] == "False", 40)
    c.observe("unready", [conditions(pod)["Ready"], pod["status"]["phase"]])
    c.observe("liveness no longer kills", c.holds(lambda: "running" in container_status(c.get("Pod", "p"))["state"], 5))
    c.observe("Killing", events(c, "p", "Killing"))
    c.exec("p", "touch /tmp/end")


@scenario
def hooks_run(c):
    c.pod("server", SERVER, fields={"readinessProbe": SERVING, "name": "server"})
    host = c.ready("server")["status"]["podIP"]

    def fetch(path):
        return {"exec": {"command": ["wget", "-qO-", f"http://{host}:8080{path}"]}}
    containers = [
        container(name="exec", fields={"lifecycle": {"postStart": fetch("/exec-start"), "preStop": fetch("/exec-stop")}}),
        container(name="http", fields={"lifecycle": {"postStart": get("http-start", host=host, httpHeaders=[{"name": "X-One", "value": "1"}]),
                                                     "preStop": get("/http-stop", host=host)}}),
        container(name="not-found", fields={"lifecycle": {"postStart": get("/status/404", host=host), "preStop": {"sleep": {"seconds": 1}}}}),
    ]
    c.pod("p", spec={"containers": containers, "terminationGracePeriodSeconds": 30})
    c.observe("restarts", [each["restartCount"] for each in c.ready("p")["status"]["containerStatuses"]])
    c.observe("postStart", c.exec("server", "cut -d'|' -f1 /tmp/requests", "server"))
    c.observe("request", requests(c, "server", "/http-start"))
    c.delete("Pod", "p")
    c.gone("Pod", "p")
    c.observe("preStop", c.exec("server", "cut -d'|' -f1 /tmp/requests | grep stop | sort", "server"))


@scenario
def https_hook_falls_back_to_http(c):
    server = container("mkdir /tmp/w; exec httpd -f -p 8080 -h /tmp/w", {"restartPolicy": "Always", "startupProbe": SERVING}, "server")
    c.pod("p", spec={"initContainers": [server]}, fields={"lifecycle": {"postStart": get("/", scheme="HTTPS")}})
    c.observe("restarts", container_status(c.ready("p"))["restartCount"])
    c.observe("failures", c.events("p", "FailedPostStartHook"))


@scenario
def hooks_fail(c):
    failing = {"exec": {"command": ["sh", "-c", "echo text; exit 3"]}}
    c.pod("start", "sleep 3600", {"restartPolicy": "Never"}, {"lifecycle": {"postStart": failing}})
    held_pod(c, "stop", spec={"terminationGracePeriodSeconds": 30}, fields={"lifecycle": {"preStop": failing}})
    pod = stopped(c, "start")
    c.observe("postStart", [pod["status"]["phase"], at(container_status(pod), "state.terminated.exitCode")])
    c.observe("postStart events", [events(c, "start", reason) for reason in ("FailedPostStartHook", "Killing")])
    c.ready("stop")
    c.delete("Pod", "stop")
    c.observe("preStop", [stopped(c, "stop")["status"]["phase"], events(c, "stop", "FailedPreStopHook")])


@scenario
def container_waits_for_its_post_start_hook(c):
    hook = {"lifecycle": {"postStart": {"sleep": {"seconds": 15}}}}
    c.pod("p", spec={"containers": [container(fields=hook), container(name="next")], "terminationGracePeriodSeconds": 30})
    c.until(lambda: c.events("p", "Started"))
    c.observe("stays Pending", c.holds(lambda: c.get("Pod", "p")["status"]["phase"] == "Pending", 2))
    pod = c.get("Pod", "p")
    c.observe("during the hook", [pod["status"]["phase"], [(each["state"], each["started"]) for each in pod["status"]["containerStatuses"]]])
    c.observe("afterwards", c.ready("p")["status"]["phase"])
