# The Service "echo", which responds with what it received, and the Ingress plain.example for it.
apiVersion: v1
kind: ConfigMap
metadata: {name: echo}
data:
  nginx.conf: |
    user www-data; pid /tmp/pid; error_log stderr; events {}
    http {
      access_log off; keepalive_timeout 0; underscores_in_headers on; merge_slashes off; large_client_header_buffers 4 32k;
      server {
        listen 8080;
        location / {
          return 200 "uri=$request_uri key=$http_api_key marker=$http_x_marker cert=$http_x_forwarded_tls_client_cert client=$http_x_real_ip;";
        }
        location /cookies { add_header Set-Cookie "a=$arg_c$arg_c$arg_c"; add_header Set-Cookie "b=$arg_c$arg_c$arg_c"; return 200; }
        location /login { add_header Set-Cookie a=1; add_header Set-Cookie b=2; return 302 https://login.example/; }
        location /open-only { if ($http_x_forwarded_host = open.example) { return 200; } return 401; }
        location /accelerated { add_header X-Accel-Redirect /elsewhere; return 200 "first response"; }
      }
      server { listen 8081; return 200 "other"; }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: echo}
spec:
  selector: {matchLabels: {app: echo}}
  template:
    metadata: {labels: {app: echo}}
    spec:
      containers:
      - name: web
        image: nginx
        imagePullPolicy: IfNotPresent
        command: [nginx, -c, /config/nginx.conf, -g, daemon off;]
        volumeMounts: [{name: config, mountPath: /config}]
      volumes: [{name: config, configMap: {name: echo}}]
---
apiVersion: v1
kind: Service
metadata: {name: echo}
spec:
  selector: {app: echo}
  ports: [{name: http, port: 80, targetPort: 8080}, {name: other, port: 81, targetPort: 8081}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: plain}
spec:
  rules: [{host: plain.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: echo, port: {number: 80}}}}]}}]
