"""Discovery, OpenAPI, built-in objects, tables, field selectors, health checks and metrics."""
import functools
import re
import urllib.parse

from api import changes
from api.compare import ABSENT
from api.pair import prefix

TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"
AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
FIELDS = {
    "pods": "spec.nodeName spec.restartPolicy spec.schedulerName spec.serviceAccountName spec.hostNetwork spec.host status.phase status.podIP "
            "status.podIPs status.nominatedNodeName",
    "events": "involvedObject.kind involvedObject.name involvedObject.namespace involvedObject.uid involvedObject.apiVersion involvedObject.fieldPath "
              "involvedObject.resourceVersion regarding.name regarding.kind reason source type reportingComponent reportingController",
    "secrets": "type", "namespaces": "status.phase", "nodes": "spec.unschedulable", "services": "spec.clusterIP spec.type",
    "replicasets": "status.replicas", "replicationcontrollers": "status.replicas", "jobs": "status.successful", "statefulsets": "status.successful",
    "certificatesigningrequests": "spec.signerName", "resourceslices": "spec.nodeName spec.driver",
}
# API server metrics that alerts and dashboards commonly use.
METRICS = """apiserver_request_total apiserver_request_duration_seconds apiserver_request_sli_duration_seconds apiserver_current_inflight_requests
apiserver_longrunning_requests apiserver_response_sizes apiserver_storage_objects apiserver_storage_size_bytes apiserver_request_terminations_total
apiserver_requested_deprecated_apis apiserver_client_certificate_expiration_seconds apiserver_admission_controller_admission_duration_seconds
apiserver_admission_step_admission_duration_seconds apiserver_flowcontrol_dispatched_requests_total apiserver_flowcontrol_current_executing_requests
apiserver_watch_events_total apiserver_audit_event_total apiserver_tls_handshake_errors_total aggregator_unavailable_apiservice authentication_attempts
authorization_attempts_total etcd_request_duration_seconds kubernetes_build_info kubernetes_feature_enabled process_cpu_seconds_total
process_resident_memory_bytes process_start_time_seconds process_open_fds rest_client_requests_total workqueue_adds_total workqueue_depth
workqueue_queue_duration_seconds""".split()


def sections():
    steps = {"discovery": _discovery, "OpenAPI": _openapi, "field selectors": _selectors, "built-in objects": _built_in, "tables": _tables,
             "health": _health, "metrics": _metrics}
    return [(f"served {name}", functools.partial(_with_versions, step)) for name, step in steps.items()]


def _with_versions(step, pair):
    step(pair, ["v1"] + [version["groupVersion"] for group in pair.upstream.get("/apis").body["groups"] for version in group["versions"]
                         if "." not in group["name"] or re.search(r"(?<!gateway\.networking)\.k8s\.io$", group["name"])])


def _each(pair, title, theirs, ours):
    """Adds a case for each of upstream's entries."""
    for name, value in theirs.items():
        pair.fact(f"{title} {name}", value, ours.get(name, ABSENT))


def _sorted(value):
    return {name: sorted(inner) if isinstance(inner, list) and all(isinstance(item, str) for item in inner) else inner for name, inner in value.items()}


def _discovery(pair, versions):
    for version in versions:
        _each(pair, f"discovery {version}", *({entry["name"]: _sorted({**entry, "storageVersionHash": None}) for entry in answer.body.get("resources", [])}
                                              for answer in pair.both("GET", prefix(version))))
    _each(pair, "group", *({group["name"]: group for group in answer.body["groups"]} for answer in pair.both("GET", "/apis")))
    for root in ("/api", "/apis"):
        _each(pair, "aggregated discovery", *(
            {f"{group['metadata'].get('name', '')}/{version['version']} {entry['resource']}":
             _sorted({**entry, "subresources": {sub["subresource"]: _sorted(sub) for sub in entry.get("subresources", [])}})
             for group in answer.body["items"] for version in group["versions"] for entry in version["resources"]}
            for answer in pair.both("GET", root, accept=AGGREGATED)))


def _openapi(pair, versions):
    theirs, ours = (answer.body for answer in pair.both("GET", "/openapi/v2"))
    _definitions(pair, "v2", theirs["definitions"], ours["definitions"])
    _operations(pair, "v2", theirs["paths"], ours["paths"])
    pair.fact("OpenAPI v2 names the paths of discovery", *("/apis/apps/v1/" in document["paths"] for document in (theirs, ours)))
    schemas, paths = ({}, {}), ({}, {})
    for version in versions:
        for side, answer in enumerate(pair.case(f"OpenAPI v3 {version}", "GET", "/openapi/v3" + prefix(version), view=lambda answer: answer.body["openapi"])):
            if answer.ok:
                schemas[side].update(answer.body["components"]["schemas"])
                paths[side].update(answer.body["paths"])
    _definitions(pair, "v3", *schemas)
    _operations(pair, "v3", *paths)
    for path, accept in (("/openapi/v2", "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"),
                         ("/openapi/v3/apis/batch/v1", "application/com.github.proto-openapi.spec.v3.v1.0+protobuf")):
        pair.case(f"{path} as protobuf", "GET", path, accept=accept, view=lambda answer: isinstance(answer.body, str))


def _definitions(pair, title, theirs, ours):
    def bare(schema):
        if not isinstance(schema, dict):
            return schema
        schema = {**schema, **schema["allOf"][0]} if "allOf" in schema else schema
        return {name: {field: bare(inner) for field, inner in value.items()} if name == "properties" else bare(value)
                for name, value in _sorted(schema).items() if name not in ("description", "allOf") and (name != "default" or value)}

    for name, schema in theirs.items():
        other = bare(ours.get(name, ABSENT))
        if other != ABSENT and "properties" in other:  # 1.36 has more fields
            other["properties"] = {field: inner for field, inner in other["properties"].items() if field in schema.get("properties", {})}
        pair.fact(f"OpenAPI {title} type {name}", bare(schema), other)


def _operations(pair, title, theirs, ours):
    _each(pair, f"OpenAPI {title} path", *({path: sorted(set(item) - {"parameters"}) for path, item in paths.items() if "/watch/" not in path and path[-1] != "/"}
                                           for paths in (theirs, ours)))


def _selectors(pair, versions):
    for version in versions:
        for resource in pair.resources(version):
            if "watch" in resource["verbs"]:
                for field in ["metadata.name", "metadata.namespace", "spec.unheardOf"] + FIELDS.get(resource["name"], "").split():
                    pair.case(f"select {version} {resource['name']} by {field}", "GET",
                              f"{prefix(version)}/{resource['name']}?fieldSelector={field}%3Dnothing", view=lambda answer: answer.body["items"])


def _built_in(pair, _):
    def grants(role):
        return {"grants": {f"{verb} {group} {target} {name}".strip(): True for rule in role.get("rules") or [] for verb in rule["verbs"]
                           for group in rule.get("apiGroups", [""]) for target in rule.get("resources", []) + rule.get("nonResourceURLs", [])
                           for name in rule.get("resourceNames", [""])},
                "aggregationRule": role.get("aggregationRule"), "labels": role["metadata"].get("labels")}

    def content(thing):
        return {name: value for name, value in thing.items() if name not in ("metadata", "status", "kind", "apiVersion")}

    rbac, flow = "/apis/rbac.authorization.k8s.io/v1/", "/apis/flowcontrol.apiserver.k8s.io/v1/"
    for path, view in ((rbac + "clusterroles", grants), (rbac + "roles", grants), (rbac + "clusterrolebindings", content), (rbac + "rolebindings", content),
                       (flow + "flowschemas", content), (flow + "prioritylevelconfigurations", content), ("/api/v1/namespaces", content),
                       ("/apis/scheduling.k8s.io/v1/priorityclasses", lambda thing: thing["value"]), ("/apis/networking.k8s.io/v1/servicecidrs", content),
                       ("/apis/apiregistration.k8s.io/v1/apiservices", content), ("/api/v1/namespaces/default/services", content),
                       ("/api/v1/namespaces/kube-system/configmaps", lambda thing: sorted(thing.get("data", {})))):
        _each(pair, path.split("/")[-1], *({"/".join(filter(None, (thing["metadata"].get("namespace"), thing["metadata"]["name"]))): view(thing)
                                            for thing in answer.body["items"] if not re.search("kubelet-client|apidiff", thing["metadata"]["name"])}
                                           for answer in pair.both("GET", path)))


def _tables(pair, _):
    def table(answer):
        columns = answer.body["columnDefinitions"]
        cells = ["<age>" if re.fullmatch(r"(\d+[smhdy])+", str(cell)) else re.sub(r":3\d{4}/", ":<port>/", cell) if isinstance(cell, str) else cell
                 for cell in answer.body["rows"][0]["cells"]]
        return {"order": [column["name"] for column in columns],
                **{column["name"]: {"type": column["type"], "priority": column["priority"], "cell": cell} for column, cell in zip(columns, cells)}}

    for title, thing, _, options in changes.seeds("seeds.yaml"):
        if options.get("store", True) and "vary" not in options and "list" in pair.resource(thing)["verbs"]:
            if all(answer.ok for answer in pair.store(thing)):
                pair.settle(pair.path(thing))
                pair.case(f"table {title}", "GET", pair.path(thing), accept=TABLE, view=table)
                pair.case(f"protobuf {title}", "GET", pair.path(thing), accept="application/vnd.kubernetes.protobuf", view=lambda answer: answer.body[:4])
                selector = urllib.parse.quote("metadata.name=" + thing["metadata"]["name"])
                pair.case(f"list {title}", "GET", f"{pair.collection(thing)}?fieldSelector={selector}",
                          view=lambda answer: [answer.body["kind"], [(item.get("apiVersion"), item.get("kind")) for item in answer.body["items"]]])
                pair.case(f"delete {title}", "DELETE", pair.path(thing) + "?dryRun=All", view=lambda answer: answer.body["kind"])
            pair.clear()


def _health(pair, _):
    for path in ("/healthz /livez /readyz /healthz/ping /healthz/etcd /livez/ping /livez/etcd /readyz/etcd /readyz/etcd-readiness /readyz/informer-sync "
                 "/readyz/shutdown /readyz/log /readyz?exclude=etcd /readyz/unheard-of /healthz/poststarthook/rbac/bootstrap-roles").split():
        pair.case(f"health {path}", "GET", path, accept="*/*")
    pair.case("health /readyz?verbose", "GET", "/readyz?verbose", accept="*/*", view=lambda answer: answer.body.splitlines()[-1])
    for path in ("/", "/version", "/version/", "/api", "/api/", "/apis/apps", "/apis/apps/v1/", "/openapi/v3", "/.well-known/openid-configuration", "/openid/v1/jwks"):
        pair.case(f"page {path}", "GET", path, accept="*/*", view=lambda answer: sorted(answer.body))


def _metrics(pair, _):
    pair.case("page /metrics/slis", "GET", "/metrics/slis", accept="*/*", view=lambda answer: "kubernetes_healthcheck" in answer.body)
    theirs, ours = (set(re.findall(r"^# TYPE (\S+)", answer.body, re.MULTILINE)) for answer in pair.both("GET", "/metrics", accept="text/plain"))
    _each(pair, "metric", *({name: "served" for name in METRICS if name in names} for names in (theirs, ours)))
