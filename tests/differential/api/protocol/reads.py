"""Lists, gets and watches."""
import json
from urllib.parse import quote

from api.pair import MERGE, NAMESPACE
from api.protocol.objects import CORE, DRY, MAPS, PROTOBUF, config_map, each, names
from client import JSON, Answer


def lists(pair):
    for selector in ("n=1", "n==1", "n!=1", "odd", "!odd", "n in (1,2)", "n notin (1,2)", "n>2", "n<2", "n>a", "n in ()", "n=", "n in (1,,2)", " n = 1 , odd ",
                     "n=1,", ",", "=1", "n=a b", "n in 1", "n in (1", "!n=1", "a/b/c=1", "n=" + "x" * 64, "n===1", "-n=1", "in in (in)", "n>=2"):
        pair.case(f"labelSelector {selector}", "GET", f"{MAPS}?labelSelector={quote(selector)}", view=names)
    for selector in ("metadata.name=m1", "metadata.name==m1", "metadata.name!=m1", "metadata.name=m1,metadata.name=m2", "metadata.name", "metadata.name=",
                     r"metadata.name=a\,b", "metadata.name=a=b", r"metadata.name=a\b", "metadata.name in (m1)", ",", " metadata.name=m1", "metadata.namespace=x"):
        pair.case(f"fieldSelector {selector}", "GET", f"{MAPS}?fieldSelector={quote(selector)}", view=names)
    far = "resourceVersion=99999999"
    for query in ("limit=2", "limit=0", "limit=-1", "limit=x", "limit=6", "limit=2&labelSelector=set", "limit=2&resourceVersion=0", "continue=x", "continue=e30",
                  "resourceVersion=0", "resourceVersion=x", "resourceVersion=-1", far, "resourceVersionMatch=Exact", "resourceVersion=0&resourceVersionMatch=Exact",
                  "resourceVersion=0&resourceVersionMatch=NotOlderThan", "resourceVersion=1&resourceVersionMatch=Other", far + "&resourceVersionMatch=Exact",
                  "sendInitialEvents=true", "timeoutSeconds=x", "timeout=5s", "timeout=x", "watch=false", "watch=0", "pretty=true", "unheardOf=1", "limit=1&limit=3",
                  "resourceVersionMatch=Other", "continue=x&resourceVersion=1&resourceVersionMatch=Exact", "timeout=0", "timeoutSeconds=-1", "limit="):
        pair.case(f"list ?{query}", "GET", f"{MAPS}?{query}", view=names)
    for query in ("resourceVersion=0", "resourceVersion=1", "resourceVersion=x", far):
        pair.case(f"get ?{query}", "GET", f"{MAPS}/m1?{query}")
    first = {server: server.get(MAPS + "?limit=2").body["metadata"] for server in pair.servers}
    pair.store(config_map("m9"))
    pair.both("DELETE", MAPS + "/m3")
    for query in ("continue={continue}", "continue={continue}&limit=2", "continue={continue}&resourceVersion={resourceVersion}", "continue={continue}&resourceVersion=0",
                  "resourceVersion={resourceVersion}&resourceVersionMatch=Exact", "resourceVersion={resourceVersion}&limit=9", "resourceVersion={resourceVersion}",
                  "continue={continue}&labelSelector=odd"):
        each(pair, f"list after changes ?{query}", lambda server: server.get(MAPS + "?" + query.format(**first[server])), names)
    for accept in ("application/yaml", PROTOBUF, "application/cbor", "text/html", "*/*", "application/*", "", "text/html, application/json;q=0.5",
                   "application/yaml;q=0.1, application/json", "application/json;as=Table;v=v1beta1;g=meta.k8s.io", "application/json;as=Table;v=v9;g=meta.k8s.io",
                   "application/yaml;as=Table;v=v1;g=meta.k8s.io", *(f"{form};as={kind};v=v1;g=meta.k8s.io" for form in (JSON, PROTOBUF)
                                                                   for kind in ("PartialObjectMetadata", "PartialObjectMetadataList", "Table", "Other"))):
        for title, path in (("list", MAPS), ("get", MAPS + "/m1")):
            pair.case(f"{title} Accept: {accept}", "GET", path, accept=accept, view=lambda answer: [
                answer.headers["content-type"].split(";")[0], "json" in answer.headers["content-type"] and (answer.body["apiVersion"], answer.body["kind"])])
    for wanted in ("None", "Metadata", "Object", "Other"):
        pair.case(f"table includeObject={wanted}", "GET", f"{MAPS}/m1?includeObject={wanted}", accept="application/json;as=Table;v=v1;g=meta.k8s.io",
                  view=lambda answer: answer.body["rows"][0].get("object"))
    pair.store({**config_map("large"), "data": {"a": "x" * 200_000}})
    for name in ("large", "m1"):
        pair.case(f"gzip {name}", "GET", f"{MAPS}/{name}", headers={"Accept-Encoding": "gzip"}, view=lambda answer: answer.headers.get("content-encoding"))
    pair.case("pretty", "GET", MAPS + "/m1?pretty=true", view=lambda answer: int(answer.headers["content-length"]) > len(json.dumps(answer.body)))
    for header in ("audit-id", "cache-control", "x-kubernetes-pf-flowschema-uid"):
        pair.case(f"header {header}", "GET", MAPS + "/m1", view=lambda answer: header in answer.headers)
    for method, path in (("GET", MAPS + "/none"), ("GET", MAPS + "/m1/"), ("GET", MAPS + "/m1/status"), ("GET", CORE + "/nothings"), ("GET", "/api/v1/configmaps/m1"),
                         ("GET", CORE + "/nodes"), ("GET", "/api/v9"), ("GET", "/api/v1/namespaces/none/configmaps"), ("GET", MAPS + "/a%25b"), ("HEAD", MAPS + "/m1"),
                         ("OPTIONS", MAPS), ("PUT", MAPS), ("PATCH", MAPS), ("POST", MAPS + "/m1"), ("POST", "/api/v1/configmaps"), ("POST", "/version"),
                         ("DELETE", "/api/v1/configmaps" + DRY + "&labelSelector=none"), ("GET", CORE + "/bindings"), ("GET", "/api/v1/componentstatuses")):
        pair.case(f"{method} {path}", method, path, view=lambda answer: None)


def _watch(server, path, accept=JSON):
    """Upstream returns 504 while its watch cache is behind etcd, and the cache only advances with a write of the same resource."""
    for _ in range(8):
        server.ask("POST", "/api/v1/namespaces/default/configmaps", config_map("apidiff"))
        server.ask("DELETE", "/api/v1/namespaces/default/configmaps/apidiff")
        response = server.get(path + "&timeoutSeconds=1", accept=accept, raw=True)
        if "Too large resource version" not in response.body:
            break
    if response.code == 0:
        return response
    data = response.body.encode("latin-1")
    if accept == PROTOBUF:
        return Answer(response.code, [response.headers.get("content-type"), data.count(b"k8s\0")])
    if response.code != 200:
        return Answer(response.code, json.loads(data))
    events = [(event["type"], event["object"].get("kind"), event["object"].get("code") or event["object"]["metadata"].get("name"),
               event["type"] == "BOOKMARK" and event["object"]["metadata"].get("annotations")) for event in map(json.loads, data.splitlines())]
    events = [list(event) for event in events if event[0] != "BOOKMARK" or event[3]]  # periodic bookmarks are not deterministic
    return Answer(200, events if "{" in path or any(event[0] == "DELETED" for event in events) else sorted(events, key=str))


def watches(pair):
    before = {server: server.get(MAPS).body["metadata"]["resourceVersion"] for server in pair.servers}
    pair.store(config_map("m9", labels={"odd": "yes"}))
    for name, patch in (("m1", {"metadata": {"labels": {"odd": None}}}), ("m2", {"metadata": {"labels": {"odd": "yes"}}}), ("m3", {"data": {"a": "1"}})):
        pair.both("PATCH", f"{MAPS}/{name}", patch, MERGE)
    pair.both("DELETE", MAPS + "/m9")
    initial = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan"
    for query in ("", "resourceVersion=0", "resourceVersion={}", "resourceVersion={}&labelSelector=odd", "resourceVersion={}&fieldSelector=metadata.name=m1",
                  "resourceVersion=x", "resourceVersion=99999999", "resourceVersion={}&resourceVersionMatch=Exact", "resourceVersionMatch=NotOlderThan",
                  initial, initial + "&allowWatchBookmarks=true", initial + "&allowWatchBookmarks=true&resourceVersion={}", "sendInitialEvents=true",
                  initial + "&allowWatchBookmarks=true&labelSelector=none", "sendInitialEvents=false&resourceVersionMatch=NotOlderThan", "limit=1", "labelSelector=(",
                  "timeout=x", "sendInitialEvents=true&resourceVersionMatch=Exact"):
        each(pair, f"watch ?{query}", lambda server: _watch(server, f"{MAPS}?watch=true&{query.format(before[server])}"))
    for path in (f"/api/v1/watch/namespaces/{NAMESPACE}/configmaps?", f"/api/v1/watch/namespaces/{NAMESPACE}/configmaps/m1?", MAPS + "?watch=1", MAPS + "?watch=yes"):
        each(pair, f"watch {path}", lambda server: _watch(server, path))
    for accept in (PROTOBUF, "application/json;as=Table;v=v1;g=meta.k8s.io", "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"):
        each(pair, f"watch Accept: {accept}", lambda server: _watch(server, MAPS + "?watch=true&labelSelector=odd", accept))
