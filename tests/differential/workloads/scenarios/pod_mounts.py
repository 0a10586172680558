"""Volumes whose sources change or fail, and the files that the kubelet keeps on the host."""
import base64
import json

from workloads.cluster import FOREVER, at, container
from workloads.pod_status import container_status, events, outputs, stopped, wait_for_container
from workloads.pod_steps import MOUNT, NEVER, SHARED, UNTIL_TOLD, end, host_directory, restarted, running, summary, synced, waiting
from workloads.runner import scenario


def volumes(**sources):
    """Returns the pod and container fields that mount each source at /NAME."""
    return ({"volumes": [{"name": name, **source} for name, source in sources.items()]},
            {"volumeMounts": [{"name": name, "mountPath": "/" + name} for name in sources]})


def config_map(c, name="m", **data):
    c.create({"kind": "ConfigMap", "metadata": {"name": name}, "data": data})
    return {"configMap": {"name": name}}


def mount_failures(c, count):
    """Ignores the timeouts of upstream's cache on a busy host."""
    def found():
        return sorted({each["message"] for each in c.events("p", "FailedMount") if "timed out" not in each["message"]})
    c.until(lambda: len(found()) >= count, 20)
    return found()


@scenario
def restart_after_the_config_map_is_deleted(c):
    c.pod("p", UNTIL_TOLD, *volumes(v=config_map(c, a="one")))
    c.ready("p")
    c.delete("ConfigMap", "m")
    synced(c, lambda: c.events("p", "FailedMount"))
    c.observe("event", mount_failures(c, 1))
    end(c, 1)
    c.observe("restarts", container_status(restarted(c))["restartCount"])
    c.observe("content", c.exec("p", "cat /v/a"))


@scenario
def one_missing_source_does_not_stop_other_updates(c):
    c.pod("p", FOREVER, *volumes(a=config_map(c, "a", key="one"), b=config_map(c, "b", key="one")))
    c.ready("p")
    c.delete("ConfigMap", "a")
    c.patch("ConfigMap", "b", "data: {key: two}")
    synced(c, lambda: c.exec("p", "cat /b/key") == "two")
    c.observe("contents", c.exec("p", "cat /a/key /b/key"))


@scenario
def every_missing_volume_is_reported(c):
    c.pod("p", FOREVER, *volumes(a={"configMap": {"name": "a"}}, b={"secret": {"secretName": "b"}}))
    c.observe("events", mount_failures(c, 2))


@scenario
def every_missing_projection_is_reported(c):
    config_map(c, a="one")
    sources = [{"secret": {"name": "none"}}, {"configMap": {"name": "m", "items": [{"key": "b", "path": "b"}]}}]
    c.pod("p", FOREVER, *volumes(v={"projected": {"sources": sources}}))
    c.observe("events", mount_failures(c, 1))


@scenario
def host_path_to_create_has_another_type(c):
    cases = {"a": ("/var/lib", "FileOrCreate"), "b": ("/etc/passwd", "DirectoryOrCreate"), "c": ("/var/lib/none/file", "FileOrCreate"), "d": ("/etc/passwd", "Socket")}
    c.pod("p", FOREVER, *volumes(**{name: {"hostPath": {"path": path, "type": kind}} for name, (path, kind) in cases.items()}))
    c.observe("events", mount_failures(c, 4))


@scenario
def host_path_is_checked_only_at_the_start(c):
    root = "/var/lib/" + c.namespace
    c.pod("host", "touch /v/file; " + FOREVER, host_directory(c), MOUNT)
    c.ready("host")
    spec, fields = volumes(v={"hostPath": {"path": root + "/file", "type": "File"}}, m=config_map(c, a="one"))
    c.pod("p", FOREVER, {**spec, "nodeName": c.nodes[0]}, fields)
    c.ready("p")
    c.exec("host", "rm /v/file")
    c.patch("ConfigMap", "m", "data: {a: two}")
    synced(c, lambda: c.exec("p", "cat /m/a") == "two")
    c.observe("events", [each["message"] for each in c.events("p", "FailedMount") if "hostPath" in each["message"]])


@scenario
def sub_path_is_refreshed_by_a_restart(c):
    spec, fields = volumes(v=config_map(c, a="one"))
    fields["volumeMounts"].append({"name": "v", "mountPath": "/part", "subPath": "a"})
    c.pod("p", UNTIL_TOLD, spec, fields)
    c.ready("p")
    c.patch("ConfigMap", "m", "data: {a: two}")
    synced(c, lambda: c.exec("p", "cat /v/a") == "two")
    c.observe("before", c.exec("p", "cat /part"))
    end(c, 0)
    restarted(c)
    c.observe("after", c.exec("p", "cat /part"))


@scenario
def sub_path_through_links(c):
    prepare = container("mkdir /v/real; echo inside >/v/real/f; ln -s real /v/inside; ln -s ../.. /v/outside", MOUNT, "init")
    containers = [container(fields={"volumeMounts": [{"name": "v", "mountPath": "/v", "subPath": name}]}, name=name) for name in ("inside", "outside")]
    c.pod("p", spec={**SHARED, "initContainers": [prepare], "containers": containers})
    running(c, "inside")
    c.observe("inside", c.exec("p", "cat /v/f", "inside"))
    c.observe("outside", waiting(c, "outside"))


@scenario
def sub_path_names_a_missing_key(c):
    spec, _ = volumes(v=config_map(c, a="one"))
    c.observe("mounted", c.output("stat -c '%F %a' /part; touch /part/f 2>&1", spec, {"volumeMounts": [{"name": "v", "mountPath": "/part", "subPath": "none"}]}))


@scenario
def nested_and_relative_mount_paths(c):
    spec, _ = volumes(inner=config_map(c, a="one"), outer={"emptyDir": {}})
    mounts = [{"name": "inner", "mountPath": "/app/config/"}, {"name": "outer", "mountPath": "/app"}, {"name": "inner", "mountPath": "relative/path"}]
    c.observe("contents", c.output("cat /app/config/a /relative/path/a; touch /app/f; ls /app", spec, {"volumeMounts": mounts}))
    c.observe("status", [each["mountPath"] for each in container_status(c.get("Pod", "output"))["volumeMounts"][:3]])


@scenario
def memory_volume_is_as_large_as_the_pod_limit(c):
    spec, fields = volumes(small={"emptyDir": {"medium": "Memory", "sizeLimit": "1Mi"}}, large={"emptyDir": {"medium": "Memory", "sizeLimit": "1Gi"}})
    script = "for v in /small /large /dev/shm; do df -k $v | awk 'END {print $2}'; done; dd if=/dev/zero of=/small/f bs=1M count=2 2>&1 | grep -c 'No space'"
    c.observe("sizes", c.output(script, spec, {**fields, "resources": {"limits": {"memory": "48Mi"}}}))


@scenario
def fs_group_and_sub_paths(c):
    spec, fields = volumes(disk={"emptyDir": {}}, host={"hostPath": {"path": "/var/lib/" + c.namespace, "type": "DirectoryOrCreate"}})
    fields["volumeMounts"] += [{"name": name, "mountPath": f"/{name}-part", "subPath": "a/b"} for name in ("disk", "host")]
    context = {"securityContext": {"runAsUser": 1000, "fsGroup": 2000, "fsGroupChangePolicy": "OnRootMismatch"}}
    c.observe("owners", c.output("touch /disk-part/f; stat -c '%n %a %u:%g' /disk/a /disk-part /disk-part/f /host /host/a /host-part", {**spec, **context}, fields))


@scenario
def later_projection_overrides_a_key(c):
    config_map(c, "a", key="first", other="kept")
    config_map(c, "b", key="second")
    sources = [{"configMap": {"name": "a"}}, {"configMap": {"name": "b"}}, {"configMap": {"name": "a", "optional": True, "items": [{"key": "none", "path": "none"}]}}]
    c.observe("files", c.output("cd /v; grep . *; readlink key; ls -A /empty | grep -c .", *volumes(v={"projected": {"sources": sources}}, empty={"projected": {}})))


@scenario
def projected_token_claims(c):
    source = {"projected": {"sources": [{"serviceAccountToken": {"path": "token", "audience": "vault", "expirationSeconds": 700}}]}}
    spec, fields = volumes(v=source)
    tokens = c.output("cat /v/token; echo; cat /run/secrets/*/*/token /var/run/secrets/*/*/token 2>/dev/null", {**spec, "nodeName": c.nodes[0]}, fields).split()
    for title, token in zip(("own", "automatic"), tokens):
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        c.observe(title, [claims["aud"] == ["vault"], claims["exp"] - claims["iat"], claims["sub"], sorted(claims["kubernetes.io"]), claims["kubernetes.io"]["node"]["name"]])


@scenario
def completed_pod_releases_its_volumes(c):
    spec, fields = volumes(disk={"emptyDir": {}}, memory={"emptyDir": {"medium": "Memory"}}, config=config_map(c, a="one"))
    c.pod("host", spec=host_directory(c, "/var/lib/kubelet/pods"), fields={"volumeMounts": [{"name": "v", "mountPath": "/v", "readOnly": True}]})
    uid = c.pod("p", "echo result >/dev/termination-log; echo log; " + UNTIL_TOLD, {**spec, **NEVER, "nodeName": c.nodes[0]}, fields)["metadata"]["uid"]
    c.ready("host")
    c.ready("p")
    listing = f"cd /v/{uid}/volumes && ls -d */* | grep -v kube-api-access"
    c.observe("while it runs", c.exec("host", listing))
    end(c, 0)
    stopped(c, "p")
    c.until(lambda: not c.exec("host", listing), 20)
    c.observe("afterwards", [c.exec("host", listing), c.logs("p"), at(container_status(c.get("Pod", "p")), "state.terminated.message")])


@scenario
def log_files_for_collectors(c):
    uid = c.pod("p", "echo line; " + FOREVER, {"nodeName": c.nodes[0]})["metadata"]["uid"]
    identifier = container_status(c.ready("p"))["containerID"].removeprefix("containerd://")
    link = f"/v/containers/p_{c.namespace}_c-{identifier}.log"
    script = f"readlink {link} | sed s/{uid}/UID/; cd /v/pods/{c.namespace}_p_{uid}; cut -d' ' -f2- c/0.log; stat -c '%n %a' . c c/0.log"
    c.observe("files", c.output(script, host_directory(c, "/var/log"), MOUNT))


@scenario
def hosts_file_is_shared_and_writable(c):
    init = container("echo '192.0.2.1 added' >>/etc/hosts", name="init")
    read_only = container("stat -c %a /etc/hosts; echo >>/etc/hosts && echo written", {"securityContext": {"readOnlyRootFilesystem": True}}, "read-only")
    c.observe("logs", outputs(c, [container("grep -c added /etc/hosts"), read_only], {"initContainers": [init]}))


@scenario
def empty_dir_over_its_size_limit(c):
    c.pod("p", "head -c 3000000 /dev/zero >/v/f; exec sleep 3600", *volumes(v={"emptyDir": {"sizeLimit": "1Mi"}}))
    c.wait_for("Pod", "p", lambda pod: at(pod, "status.phase") == "Failed", 150)
    pod = wait_for_container(c, "p", "state.terminated")
    c.observe("evicted", [summary(pod)["phase"], pod["status"].get("reason"), pod["status"].get("message")])
    c.observe("conditions", sorted(each["type"] for each in pod["status"]["conditions"]))
    c.observe("event", events(c, "p", "Evicted"))
