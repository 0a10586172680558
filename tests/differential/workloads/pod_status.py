"""Views of a pod's status and events without the values that differ between clusters."""
import json
import re

from workloads.cluster import at

STATUS_LISTS = ("initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses")
HELD = "finalizers: [a.example/hold]"
# An HTTP server on port 8080. It logs each request line and its headers to /tmp/requests and responds as the path says.
SERVER = r"""cat >/tmp/serve <<'END'
read -r method path version
head="$method $path"
while read -r line && [ ${#line} -gt 1 ]; do head="$head|${line%?}"; done
[ -z "$method" ] || echo "$head" >>/tmp/requests
case $path in
  /loop) status='302 Found\r\nLocation: /loop' ;;
  /to/*) status="302 Found\r\nLocation: ${path#/to}" ;;
  /away) status='302 Found\r\nLocation: http://127.0.0.1:1/' ;;
  /status/*) status="${path#/status/} Status" ;;
  /file/*) [ -e "/tmp/${path#/file/}" ] && status='200 OK' || status='500 Error' ;;
  /slow) sleep 20; status='200 OK' ;;
  *) status='200 OK' ;;
esac
printf "HTTP/1.1 $status\r\nConnection: close\r\nContent-Length: 4\r\n\r\nbody"
END
trap 'exit 0' TERM; touch /tmp/requests; nc -ll -p 8080 -e sh /tmp/serve & wait"""


def without_ids(value):
    text = re.sub(r"[0-9a-f]{64}", "<id>", json.dumps(value))
    text = re.sub(r"kube-api-access-\w{5}", "kube-api-access", text)
    return json.loads(re.sub(r"10\.42\.\d+\.\d+", "<pod address>", text))


def container_status(pod, name="c"):
    return next((each for key in STATUS_LISTS for each in at(pod, "status." + key, []) if each["name"] == name), {})


def conditions(pod):
    return {each["type"]: [each["status"], each.get("reason"), each.get("message")] for each in at(pod, "status.conditions", [])}


def observe_status(c, title, pod):
    """Observes the pod's own fields, its conditions and each container. `user` and `stopSignal` depend on the runtime's version."""
    status = without_ids(pod["status"])
    c.observe(f"{title}: status", {key: value for key, value in status.items() if key not in (*STATUS_LISTS, "conditions")})
    c.observe(f"{title}: conditions", conditions(pod))
    for key in STATUS_LISTS:
        for each in status.get(key, []):
            c.observe(f"{title}: {each['name']}", {name: value for name, value in each.items() if name not in ("user", "stopSignal")})


def wait_for_container(c, pod, path, value=None, name="c"):
    """Returns the pod once that field of the container's status has the value, or any true value."""
    def reached(thing):
        found = at(container_status(thing, name), path)
        return found if value is None else found == value
    return c.wait_for("Pod", pod, reached)


def stopped(c, pod):
    """Returns the pod once it is in a final phase and its sandbox has stopped."""
    return c.wait_for("Pod", pod, lambda thing: at(thing, "status.phase") in ("Succeeded", "Failed")
                      and conditions(thing).get("PodReadyToStartContainers", ["False"])[0] == "False")


def events(c, pod, reason, count=1, container=""):
    """Waits for that many distinct events with this reason, and returns their type, field path and message."""
    def found():
        all_found = {(each["type"], at(each, "involvedObject.fieldPath", ""), without_ids(each["message"])) for each in c.events(pod, reason)}
        return sorted(each for each in all_found if not container or each[1].endswith("{" + container + "}"))
    c.until(lambda: len(found()) >= count, 40)
    return found()


def held_pod(c, name, *arguments, **options):
    """Creates a pod that stays in the API after its deletion, until the scenario ends."""
    c.afterwards(lambda: c.get("Pod", name) and c.patch("Pod", name, {"metadata": {"finalizers": None}}))
    return c.pod(name, *arguments, metadata=HELD, **options)


def outputs(c, containers, spec=None, name="outputs", metadata=None):
    """Runs the containers in one pod to completion and returns their logs by name."""
    c.pod(name, spec={"restartPolicy": "Never", "containers": containers, **(spec or {})}, metadata=metadata)
    c.phase(name, "Succeeded", "Failed")
    return {each["name"]: c.logs(name, container=each["name"]) for each in containers}
