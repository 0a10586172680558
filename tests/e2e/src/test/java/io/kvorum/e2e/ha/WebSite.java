package io.kvorum.e2e.ha;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;

/** An application on a cluster of servers: one nginx pod with a Service and an Ingress. Not thread-safe. */
final class WebSite {
    private static final String CLUSTER_IP = "10.43.0.80";
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);

    private final Lab lab;
    private final ServerCluster cluster;

    WebSite(Lab lab, ServerCluster cluster) {
        this.lab = lab;
        this.cluster = cluster;
    }

    /** Creates the objects, with the pod on this host. */
    void create(String host) {
        cluster.apply(host, """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec:
                      nodeSelector: {kubernetes.io/hostname: %s}
                      terminationGracePeriodSeconds: 1
                      containers:
                      - name: web
                        image: nginx
                        readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1}
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: web}
                spec:
                  clusterIP: %s
                  selector: {app: web}
                  ports: [{port: 80}]
                ---
                apiVersion: networking.k8s.io/v1
                kind: Ingress
                metadata: {name: web}
                spec:
                  rules:
                  - host: web.example
                    http:
                      paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]
                """.formatted(host, CLUSTER_IP));
    }

    /** Waits until a client on the host gets the page from the Service. */
    void awaitService(String host) {
        awaitPage("the Service", host, CLUSTER_IP);
    }

    /** Waits until the host serves the page on port 80 of its own address. */
    void awaitIngress(String host) {
        awaitPage("the Ingress", host, lab.address(host));
    }

    private void awaitPage(String source, String host, String address) {
        Await.until(
                "a page from %s on %s".formatted(source, host),
                ServerCluster.START_LIMIT,
                () -> lab.exec(
                                        host,
                                        REQUEST_LIMIT,
                                        "curl",
                                        "-sf",
                                        "--max-time",
                                        "2",
                                        "-H",
                                        "Host: web.example",
                                        address)
                                .exitCode()
                        == 0,
                () -> cluster.tryKubectl(host, "get", "pods", "-A", "-o", "wide")
                                .out()
                        + cluster.log(host));
    }
}
