"""Volumes as containers see them."""
import base64

from workloads.cluster import at, container, parse
from workloads.runner import scenario

# one line for each entry: volume, path, mode, owner and content
LISTING = """cd /v; for v in *; do
  stat -c "$v / %a %u:%g $(stat -f -c %T $v | grep tmpfs)" $v
  (cd $v; [ ! -e ..data ] || stat -L -c "$v ..data %a %u:%g" ..data
   for f in $(find -L . -mindepth 1 ! -path './..*' | sort); do
     echo "$v $f $(stat -L -c '%a %u:%g' $f) $([ -d $f ] || [ $f = ./token ] || tr '\\n\\377' '|#' <$f)"
   done)
done 2>&1"""
RESOURCES = {"resources": {"requests": {"cpu": "10m", "memory": "32Mi"}, "limits": {"cpu": "1250m", "memory": "64Mi"}}}


def sources(c, name="data", value="one"):
    c.create({"kind": "ConfigMap", "metadata": {"name": name}, "data": {"a": value}, "binaryData": {"b": base64.b64encode(b"x\xffy").decode()}})
    c.create({"kind": "Secret", "metadata": {"name": name}, "stringData": {"a": "secret-" + value}})


def mounting(volumes, spec=None, fields=None):
    """Returns the pod and container fields that mount each volume below /v."""
    volumes = parse(volumes)
    return ({"volumes": [{"name": name, **source} for name, source in volumes.items()], **(parse(spec) or {})},
            {"volumeMounts": [{"name": name, "mountPath": "/v/" + name} for name in volumes], **(fields or {})})


def observe_listing(c, title, text):
    lines = [line.strip().split(" ", 1) for line in text.splitlines()]
    for volume in dict.fromkeys(line[0] for line in lines):
        c.observe(f"{title}: {volume}", [line[-1] for line in lines if line[0] == volume])


def api_volumes():
    items = [{"key": "a", "path": "sub/a"}, {"key": "a", "path": "own", "mode": 0o440}]
    fields = [{"path": "name", "fieldRef": {"fieldPath": "metadata.name"}}, {"path": "own", "mode": 0o400, "fieldRef": {"fieldPath": "metadata.namespace"}}]
    fields += [{"path": name, "resourceFieldRef": {"containerName": "c", "resource": name, "divisor": "1m" if name == "requests.cpu" else "1"}}
               for name in ("limits.cpu", "limits.memory", "requests.cpu", "requests.memory")]
    volumes = {"downward": {"downwardAPI": {"items": fields}}, "downward-mode": {"downwardAPI": {"items": fields[:1], "defaultMode": 0o400}}}
    for kind, key in (("configMap", "name"), ("secret", "secretName")):
        for suffix, more in (("", {}), ("-again", {}), ("-items", {"items": items}), ("-mode", {"defaultMode": 0o400})):
            volumes[kind.lower() + suffix] = {kind: {key: "data", **more}}
            mode = {name: value for name, value in more.items() if name == "defaultMode"}
            volumes[f"projected-{kind.lower()}{suffix}"] = {"projected": {**mode, "sources": [{kind: {"name": "data", "items": more.get("items")}}]}}
    volumes["projected-downward-mode"] = {"projected": {"defaultMode": 0o400, "sources": [{"downwardAPI": {"items": fields[:1]}}]}}
    volumes["projected-all"] = {"projected": {"sources": [
        {"configMap": {"name": "data"}}, {"secret": {"name": "data", "items": items[:1]}}, {"downwardAPI": {"items": fields}}, {"serviceAccountToken": {"path": "token"}}]}}
    return volumes


@scenario(quick=True)
def modes_and_contents(c):
    sources(c)
    other = c.create({"kind": "Namespace", "metadata": {"name": c.namespace + "-other"}})["metadata"]["name"]
    c.server.ask("POST", f"/api/v1/namespaces/{other}/secrets", {"metadata": {"name": "data"}, "stringData": {"a": "other"}})
    volumes = {**api_volumes(), "disk": {"emptyDir": {}}, "memory": {"emptyDir": {"medium": "Memory"}}}
    contexts = {"root": {}, "user": {"runAsUser": 1000}, "group": {"runAsUser": 1000, "fsGroup": 2000}}
    for name, context in contexts.items():
        c.pod(name, LISTING, *mounting(volumes, {"restartPolicy": "Never", "securityContext": context}, RESOURCES))
    for name in contexts:
        c.phase(name, "Succeeded", "Failed")
        observe_listing(c, name, c.logs(name))


@scenario
def empty_dirs(c):
    write = "for v in /v/*; do for m in 644 666 777; do f=$v/$(id -u)-$m; echo $m >$f; chmod $m $f; done; done; "
    spec, fields = mounting("{disk: {emptyDir: {}}, memory: {emptyDir: {medium: Memory, sizeLimit: 8Mi}}}")
    spec["initContainers"] = [container(write, {**fields, "securityContext": {"runAsUser": 1000}}, "user")]
    observe_listing(c, "shared", c.output(write + LISTING + "; df -k /v/memory | awk 'END {print \"size\", $2}'", spec, fields))


@scenario
def limits_default_to_the_node(c):
    items = [{"path": name, "resourceFieldRef": {"containerName": "c", "resource": "limits." + name}} for name in ("cpu", "memory")]
    volumes = {"a": {"downwardAPI": {"items": items}}, "b": {"projected": {"sources": [{"downwardAPI": {"items": items}}]}}}
    found = c.output("for f in /v/*/*; do cat $f; echo; done", *mounting(volumes, {"nodeName": c.nodes[0]})).split()
    allocatable = c.get("Node", c.nodes[0])["status"]["allocatable"]
    c.observe("equal to allocatable", found == [allocatable["cpu"], str(int(allocatable["memory"].removesuffix("Ki")) * 1024)] * 2)


@scenario
def updates(c):
    volumes = {}
    for name in ("created", "changed", "deleted"):
        volumes.update({f"configmap-{name}": {"configMap": {"name": name, "optional": True}}, f"secret-{name}": {"secret": {"secretName": name, "optional": True}}})
        volumes.update({f"projected-{kind.lower()}-{name}": {"projected": {"sources": [{kind: {"name": name, "optional": True}}]}} for kind in ("configMap", "secret")})
        if name != "created":
            sources(c, name)
    items = [{"path": name, "fieldRef": {"fieldPath": "metadata." + path}} for name, path in (("labels", "labels"), ("note", "annotations['note']"))]
    volumes.update({"downward": {"downwardAPI": {"items": items}}, "projected-downward": {"projected": {"sources": [{"downwardAPI": {"items": items}}]}}})
    spec, fields = mounting(volumes)
    fields["volumeMounts"].append({"name": "configmap-changed", "mountPath": "/part", "subPath": "a"})
    # The pattern also matches a link whose file is already gone, which exists for a moment during an update.
    done = "[ $(cat /v/*/a /v/*/note /v/*/labels | grep -o two | wc -l) = 12 -a \"$(echo /v/*-deleted/*)\" = '/v/*-deleted/*' ]"
    c.pod("p", f"until {done}; do sleep 1; done; {LISTING}; echo part $(cat /part)", {**spec, "restartPolicy": "Never"}, fields,
          "{labels: {a: one}, annotations: {note: one}}")
    c.ready("p")
    sources(c, "created", "two")
    c.patch("ConfigMap", "changed", "{data: {a: two}, binaryData: null}")
    c.patch("Secret", "changed", "stringData: {a: two}")
    for kind in ("ConfigMap", "Secret"):
        c.delete(kind, "deleted")
    c.patch("Pod", "p", "metadata: {labels: {a: two, b: c}, annotations: {note: two}}")
    c.wait_for("Pod", "p", lambda pod: at(pod, "status.phase") == "Succeeded", 150)
    observe_listing(c, "after", c.logs("p"))


@scenario
def sub_paths(c):
    sources(c)
    volumes = api_volumes()
    parts = {"configmap": "a", "secret": "a", "downward": "name", "projected-all": "sub"}
    spec, _ = mounting({**{name: volumes[name] for name in parts}, "disk": {"emptyDir": {}}})
    mounts = [{"name": name, "mountPath": "/p/" + name, "subPath": part} for name, part in parts.items()]
    mounts += [{"name": "configmap", "mountPath": "/etc/passwd", "subPath": "a"}, {"name": "disk", "mountPath": "/new", "subPathExpr": "$(E)/b"},
               {"name": "disk", "mountPath": "/disk"}, {"name": "disk", "mountPath": "/fixed", "readOnly": True}]
    script = """for f in /p/configmap /p/secret /p/downward /p/projected-all/a /etc/passwd; do echo $f $(cat $f); done; touch /new/f
        echo new $(stat -c '%n %a' /disk/e /disk/e/b /disk/e/b/f); echo fixed $(touch /fixed/f 2>&1); echo configmap $(touch /p/configmap 2>&1)"""
    observe_listing(c, "part", c.output(script, spec, {"volumeMounts": mounts, "env": [{"name": "E", "value": "e"}]}))


@scenario
def sub_path_expressions_that_fail(c):
    cases = {"unset": ("$(A)/$(B)", []), "empty": ("$(A)", [{"name": "A"}]), "absolute": ("$(A)", [{"name": "A", "value": "/a"}]),
             "upward": ("$(A)", [{"name": "A", "value": "../a"}])}
    for name, (expression, env) in cases.items():
        c.pod(name, spec="volumes: [{name: v, emptyDir: {}}]", fields={"env": env, "volumeMounts": [{"name": "v", "mountPath": "/v", "subPathExpr": expression}]})
    for name in cases:
        pod = c.wait_for("Pod", name, lambda pod: at(pod, "status.containerStatuses.0.state.waiting.message") or at(pod, "status.phase") == "Running")
        c.observe(name, at(pod, "status.containerStatuses.0.state"))


@scenario
def missing_sources(c):
    sources(c)
    cases = {"configmap": "configMap: {name: none}", "secret": "secret: {secretName: none}", "key": "configMap: {name: data, items: [{key: none, path: a}]}",
             "secret-key": "secret: {secretName: data, items: [{key: none, path: a}]}", "projected": "projected: {sources: [{secret: {name: none}}]}",
             "directory": "hostPath: {path: /var/lib/none, type: Directory}", "file": "hostPath: {path: /var/lib, type: File}"}
    for name, source in cases.items():
        c.pod(name, "true", *mounting({"v": parse(source)}, {"restartPolicy": "Never"}))
    c.observe("a volume that no container mounts", c.output("echo runs", "volumes: [{name: v, secret: {secretName: none}}]"))
    for name in cases:
        event = c.until(lambda: [each for each in c.events(name, "FailedMount") if "timed out" not in each["message"] and '"v"' in each["message"]])
        c.observe(name, [at(event, "0.type"), at(event, "0.message"), at(c.get("Pod", name), "status.containerStatuses.0.state")])
        if name != "configmap":
            c.delete("Pod", name)
    c.create("{kind: ConfigMap, metadata: {name: none}}")
    c.observe("starts once the ConfigMap exists", at(c.phase("configmap", "Succeeded"), "status.phase"))


@scenario
def host_paths(c):
    root = "/var/lib/" + c.namespace
    volumes = {"directory": {"hostPath": {"path": root + "-d/a", "type": "DirectoryOrCreate"}}, "file": {"hostPath": {"path": root + "-f", "type": "FileOrCreate"}},
               "plain": {"hostPath": {"path": root + "-p"}}, "device": {"hostPath": {"path": "/dev/null", "type": "CharDevice"}}}
    observe_listing(c, "created", c.output("cd /v; stat -c '%n %a %u:%g %F' *", *mounting(volumes)))


@scenario
def many_volumes(c):
    for index in range(50):
        c.create({"kind": "ConfigMap", "metadata": {"name": f"m{index}"}, "data": {"a": "x"}})
    volumes = {f"m{index}": {"configMap": {"name": f"m{index}"}} for index in range(50)}
    for name in "ab":
        c.pod(name, "cat /v/*/a | wc -c", *mounting(volumes, {"restartPolicy": "Never", "nodeName": c.nodes[0]}))
    for name in "ab":
        c.phase(name, "Succeeded")
        c.observe(name, c.logs(name))


@scenario(quick=True)
def immutable_sources(c):
    sources(c)
    for kind, value in (("ConfigMap", "two"), ("Secret", "dHdv")):
        def code(patch):
            return c.server.ask("PATCH", c.path(kind, "data"), patch, "application/merge-patch+json").code
        c.observe(kind, [code({"data": {"a": value}}), code({"immutable": True}), code({"data": {"c": value}}), code({"immutable": False}),
                         code({"metadata": {"labels": {"a": "b"}}}), c.delete(kind, "data").code])
