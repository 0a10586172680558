"""An nginx pod with a Service, as the backend of proxies and aggregated APIs."""
import base64
import subprocess

CONFIGURATION = """daemon off; master_process off; pid /tmp/pid; error_log stderr; user root;
events {}
http {
  access_log off; absolute_redirect off; default_type text/plain;
  client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c; uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e;
  server { listen 8080; listen 8443 ssl; ssl_certificate /site/tls.pem; ssl_certificate_key /site/tls.pem; location = /ready { return 200; } %s }
}"""


def serve(c, locations):
    """Starts the pod `web` and the Service `web`, with the ports http and https. Returns the Service's caBundle."""
    host = f"web.{c.namespace}.svc"
    pem = subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-", "-subj", "/CN=web",
                          "-addext", f"subjectAltName=DNS:{host}"], capture_output=True, text=True, check=True).stdout
    c.create({"kind": "ConfigMap", "metadata": {"name": "site"}, "data": {"nginx.conf": CONFIGURATION % locations, "tls.pem": pem}})
    c.pod("web", spec="volumes: [{name: site, configMap: {name: site}}, {name: tmp, emptyDir: {}}]", metadata="labels: {app: web}", fields="""
        {image: nginx, command: [nginx, -e, stderr, -c, /site/nginx.conf], ports: [{containerPort: 8080}, {containerPort: 8443}],
         volumeMounts: [{name: site, mountPath: /site}, {name: tmp, mountPath: /tmp}], readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2}}""")
    c.create("""{kind: Service, metadata: {name: web}, spec: {selector: {app: web},
                 ports: [{name: http, port: 80, targetPort: 8080}, {name: https, port: 443, targetPort: 8443}]}}""")
    c.alias(c.ready("web")["status"]["podIP"], "pod address")
    c.until(lambda: c.server.get(c.path("Service", "web:http", "proxy/ready")).ok, 30)
    return base64.b64encode(pem[pem.index("-----BEGIN CERTIFICATE"):].encode()).decode()
