"""The API server's proxy to pods, Services and nodes."""
from workloads import nginx
from workloads.cluster import at
from workloads.runner import scenario

METHODS = ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS")
PAGE = ("""<!DOCTYPE html><html><head><link rel="stylesheet" href="/a.css"><script src="/a.js">let a = \\'<a href="/code">\\';</script></head>"""
        """<body background="/b.png"><!-- <a href="/comment"> --><a href="/next/?a=1&amp;b=2#c">x</a><a href="next">x</a><a href="../up">x</a><a href="/">x</a>"""
        """<a href="http://example.com/x">x</a><a href="//example.com/x">x</a><a href="#top">x</a><a href="/a/../b//c">x</a><a href="/a%20b">x</a>"""
        """<img src="/i.png" alt="/alt"/><form action="/send"></form><div href="/div"></div><video poster="/p.png" src="/v.mp4"></video></body></html>""")


def _ask(c, method, path, body=None):
    answer = c.server.ask(method, path, body, accept="*/*", raw=True)
    return [answer.code, answer.headers.get("location"), answer.body if answer.ok else None]


@scenario
def methods_and_paths(c):
    nginx.serve(c, "location / { return 200 '$request_method $request_uri $length'; } set $length $content_length; if ($length = 0) { set $length ''; }")
    for kind, name in (("Pod", "web"), ("Service", "web:http")):
        for rest in ("proxy", "proxy?a=1", "proxy/", "proxy/some/path/?a=b%20c&a=d"):
            c.observe(f"{kind} {rest}", {method: _ask(c, method, c.path(kind, name, rest)) for method in METHODS[:2]}
                      | {method: _ask(c, method, c.path(kind, name, rest), b"body") for method in METHODS[2:5]}
                      | {method: _ask(c, method, c.path(kind, name, rest)) for method in METHODS[5:]})


@scenario
def ports_and_schemes(c):
    nginx.serve(c, "location / { return 200 '$scheme $server_port'; }")
    for kind, names in (("Pod", "web web:8080 http:web:8080 https:web:8443 web:9 ftp:web:21 a:b:c:d none"),
                        ("Service", "web web:80 web:http http:web:http https:web:https https:web:443 https:web: web:81 web:x none")):
        for name in names.split():
            c.observe(f"{kind} {name}", _ask(c, "GET", c.path(kind, name, "proxy/")))


@scenario
def links_and_redirects(c):
    nginx.serve(c, f"""
        location /page {{ default_type text/html; return 200 '{PAGE}'; }}
        location /zipped {{ default_type text/html; gzip on; gzip_min_length 0; return 200 '<a href="/next">x</a>'; }}
        location /quotes {{ default_type text/html; return 200 "<a href='/single'>x</a><a href=/bare>x</a>"; }}
        location /text {{ return 200 '<a href="/next">x</a>'; }}
        location /absolute {{ return 302 /target/?a=1; }}
        location /relative {{ add_header Location target; return 302; }}
        location /own {{ return 302 http://$server_addr:$server_port/target; }}
        location /foreign {{ return 302 http://example.com/target; }}
        location /headers {{ return 200 '$http_x_forwarded_uri $http_x_forwarded_proto [$http_authorization] $http_x_mine'; }}""")
    c.alias(c.server.address, "API server")
    for kind, name in (("Pod", "web:8080"), ("Service", "web:http")):
        for page in ("page", "text", "absolute", "relative", "own", "foreign"):
            c.observe(f"{kind} {page}", _ask(c, "GET", c.path(kind, name, "proxy/" + page)))
        c.observe(f"{kind} gzip", c.server.get(c.path(kind, name, "proxy/zipped"), headers={"Accept-Encoding": "gzip"}).body)
        c.observe(f"{kind} quotes", c.server.get(c.path(kind, name, "proxy/quotes")).body.count("/proxy/"))
        c.observe(f"{kind} headers", c.server.get(c.path(kind, name, "proxy/headers/a"), headers={"X-Mine": "kept"}).body)


@scenario
def without_a_backend(c):
    c.pod("p", spec="schedulerName: nobody")
    c.create("{kind: Service, metadata: {name: s}, spec: {ports: [{port: 80}]}}")
    c.create("{kind: Service, metadata: {name: outside}, spec: {type: ExternalName, externalName: example.invalid}}")
    for kind, name in (("Pod", "p"), ("Service", "s"), ("Service", "s:80"), ("Service", "s:81"), ("Service", "outside")):
        answer = c.server.get(c.path(kind, name, "proxy/"))
        c.observe(f"{kind} {name}", [answer.code, at(answer.body, "reason")])


@scenario
def nodes(c):
    c.observe("health", _ask(c, "GET", c.path("Node", c.nodes[0], "proxy/healthz")))
    c.observe("with the kubelet's port", _ask(c, "GET", c.path("Node", c.nodes[0] + ":10250", "proxy/healthz")))
    c.observe("no slash", _ask(c, "GET", c.path("Node", c.nodes[0], "proxy")))
    c.observe("pods", c.server.get(c.path("Node", c.nodes[0], "proxy/pods")).body["kind"])
    c.observe("summary", at(c.server.get(c.path("Node", c.nodes[0], "proxy/stats/summary")).body, "node.nodeName"))
    c.observe("unknown node", _ask(c, "GET", c.path("Node", "none", "proxy/healthz")))
