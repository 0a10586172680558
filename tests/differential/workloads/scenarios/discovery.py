"""Discovery, APIServices, aggregated APIs, the server version and tables."""
import json

from workloads import nginx
from workloads.cluster import VERSIONS, at, condition
from workloads.commands import run
from workloads.runner import scenario

AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"
GROUPS = {version.split("/")[0] for version in VERSIONS[1:]} | {"events.k8s.io"}


def _define(c, *versions, **fields):
    group = f"{c.namespace}.example.com"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    c.create({"kind": "CustomResourceDefinition", "metadata": {"name": "shops." + group}, "spec": {
        "group": group, "scope": "Namespaced", "names": {"plural": "shops", "kind": "Shop"},
        "versions": [{"name": name, "served": True, "storage": name == versions[0], "schema": schema, **fields} for name in versions]}})
    c.serve("Shop", f"{group}/{versions[0]}", "shops")
    c.until(lambda: c.server.get(c.path("Shop")).ok)
    return group


def _aggregated(c, group):
    return next((each["versions"] for each in c.server.get("/apis", accept=AGGREGATED).body["items"] if each["metadata"]["name"] == group), None)


@scenario(quick=True)
def groups_and_versions(c):
    groups = [group for group in c.server.get("/apis").body["groups"] if group["name"] in GROUPS]
    c.observe("order", [group["name"] for group in groups])
    for group in groups:
        own = c.server.get(f"/apis/{group['name']}/").body
        listed = c.server.get("/apis/" + own["preferredVersion"]["groupVersion"]).body
        c.observe(group["name"], [own["preferredVersion"]["version"], own["versions"] == group["versions"], listed["groupVersion"], bool(listed["resources"])])


@scenario
def aggregated_built_in(c):
    for root in ("/api", "/apis"):
        answer = c.server.get(root, accept=AGGREGATED + ",application/json")
        c.observe(root, [answer.headers["content-type"], answer.body["kind"], answer.body["apiVersion"]])
    core = c.server.get("/api", accept=AGGREGATED)
    c.observe("core", sorted(each["resource"] for each in at(core.body, "items.0.versions.0.resources")))
    c.observe("unchanged", c.server.get("/api", accept=AGGREGATED, headers={"If-None-Match": core.headers["etag"]}).code)
    c.observe("batch", _aggregated(c, "batch"))
    c.observe("kubectl", run(c, "api-resources", "--api-group=apps"))


@scenario
def aggregated_custom(c):
    group = _define(c, "v1beta1", "v1", subresources={"status": {}})
    versions = c.until(lambda: (found := _aggregated(c, group)) and len(found) == 2 and found)
    for version in versions:
        version["resources"][0]["verbs"].sort()
    c.observe("versions", versions)
    c.observe("kubectl", run(c, "api-resources", "--api-group=" + group, "-o", "name"))
    c.delete("CustomResourceDefinition", "shops." + group)
    c.observe("removed", c.until(lambda: not _aggregated(c, group)))


@scenario
def apiservices_of_custom_resources(c):
    group = _define(c, "v1", "v2")
    service = c.wait_for("APIService", "v2." + group, lambda thing: condition(thing, "Available"), 30)
    c.observe("object", [at(service, "metadata.labels"), at(service, "spec"), condition(service, "Available")])
    c.delete("APIService", "v2." + group)
    c.observe("recreated", bool(c.until(lambda: c.get("APIService", "v2." + group), 30)))
    c.update("CustomResourceDefinition", "shops." + group, lambda thing: thing["spec"]["versions"][1].update(served=False))
    c.observe("removed with the version", [c.gone("APIService", "v2." + group), bool(c.get("APIService", "v1." + group))])
    c.delete("CustomResourceDefinition", "shops." + group)
    c.observe("removed with the definition", c.gone("APIService", "v1." + group))


@scenario(exclusive=True)
def aggregated_api(c):
    group = f"{c.namespace}.example.com"
    root, name = f"/apis/{group}/v1", "v1." + group
    resources = json.dumps({"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": group + "/v1", "resources": [
        {"name": "fish", "singularName": "fish", "namespaced": False, "kind": "Fish", "verbs": ["get", "create"]}]})
    bundle = nginx.serve(c, f"""default_type application/json; location / {{ return 404; }} location = {root} {{ return 200 '{resources}'; }}
        location {root}/fish {{ return 200 '["$request_method", "$request_uri", "$http_x_remote_user", "$http_authorization"]'; }}""")
    c.create({"kind": "APIService", "metadata": {"name": name, "labels": {"test": c.namespace}}, "spec": {
        "group": group, "version": "v1", "groupPriorityMinimum": 2000, "versionPriority": 20, "caBundle": bundle,
        "service": {"namespace": c.namespace, "name": "web"}}})
    c.observe("available", condition(c.wait_for("APIService", name, lambda thing: condition(thing, "Available").get("status") == "True", 30), "Available"))
    c.observe("discovery", c.until(lambda: at(found := _aggregated(c, group), "0.resources") and found, 30))
    caller = {"Impersonate-User": "alice", "Impersonate-Group": "system:masters", "X-Remote-User": "other"}
    for method in ("GET", "POST", "DELETE"):
        c.observe(method, c.server.ask(method, root + "/fish/one?a=b", {} if method == "POST" else None, headers=caller).body)
    c.observe("without permission", c.server.get(root + "/fish/one", headers={"Impersonate-User": "alice"}).code)
    c.observe("patched", c.patch("APIService", name, "spec: {versionPriority: 40}")["spec"]["versionPriority"])
    extra = {"type": "Checked", "status": "True", "reason": "Test", "message": "set"}
    c.observe("status", at(condition(c.update("APIService", name, lambda thing: thing["status"]["conditions"].append(extra), "status"), "Checked"), "reason"))
    c.delete("Service", "web")
    c.observe("no Service", condition(c.wait_for("APIService", name, lambda thing: condition(thing, "Available")["status"] == "False", 30), "Available"))
    c.observe("unavailable", c.until(lambda: c.server.get(root + "/fish/one").code == 503, 30))
    c.server.ask("DELETE", c.path("APIService") + "?labelSelector=test%3D" + c.namespace)
    c.observe("removed", c.until(lambda: c.server.get(root).code == 404, 30))


@scenario
def server_version(c):
    version = c.server.get("/version").body
    c.observe("fields", sorted(version))
    c.observe("numbers", [version["major"], version["minor"].isdigit(), version["gitVersion"].startswith(f"v1.{version['minor']}.")])


@scenario
def table_of_a_review(c):
    review = {"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview", "spec": {"nonResourceAttributes": {"path": "/", "verb": "get"}}}
    for title, accept in (("table only", TABLE), ("table or JSON", TABLE + ",application/json")):
        answer = c.server.ask("POST", c.path("SelfSubjectAccessReview"), review, accept=accept)
        c.observe(title, [answer.code, answer.body["kind"]])


@scenario
def printer_columns(c):
    paths = [("string", path) for path in (
        ".spec.tags[*]", ".spec.tags[-1:]", ".spec.tags[1:3]", ".spec.tags[:1]", ".spec.tags[-2]", ".spec.tags[5]", ".spec.tags[1,0]", ".spec.tags", ".spec.map",
        ".spec.map.*", ".spec..deep", ".spec.count", ".spec.ratio", ".spec.on", ".spec.none", ".spec.map['k']", r".metadata.labels.a\.b/c",
        '.spec.parts[?(@.name=="b")].size', ".spec.parts[?(@.name != 'a')].name", ".spec.parts[?(@.size>1)].name", ".spec.parts[?(@.size<=1)].name",
        ".spec.parts[?(@.size==2)].name", ".spec.parts[?(@.ok==true)].name", ".spec.parts[?(@.ok)].name", ".spec.parts[*].ok")]
    paths += [(kind, ".spec." + field) for kind in ("integer", "number", "boolean", "date") for field in ("count", "ratio", "on", "text")]
    _define(c, "v1", additionalPrinterColumns=[{"name": f"{kind} {path}", "type": kind, "jsonPath": path} for kind, path in paths])
    c.create({"kind": "Shop", "metadata": {"name": "s", "labels": {"a.b/c": "label"}}, "spec": {
        "tags": ["a", "b", "c"], "map": {"k": {"deep": "d"}}, "count": 3, "ratio": 1.5, "on": True, "text": "t",
        "parts": [{"name": "a", "size": 1}, {"name": "b", "size": 2, "ok": True}]}})
    table = c.server.get(c.path("Shop", "s"), accept=TABLE).body
    for column, cell in zip(table["columnDefinitions"], table["rows"][0]["cells"]):
        c.observe(column["name"], cell)


@scenario
def default_columns(c):
    _define(c, "v1")
    c.observe("columns", [[column["name"], column["type"], column["format"]] for column in c.server.get(c.path("Shop"), accept=TABLE).body["columnDefinitions"]])


@scenario
def two_untainted_nodes(c):
    nodes = [c.get("Node", name) for name in c.nodes]
    c.observe("schedulable", sum(not at(node, "spec.taints") and condition(node, "Ready")["status"] == "True" for node in nodes) >= 2)
