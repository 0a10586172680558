package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import io.kvorum.model.UrlHost;
import java.util.List;

/** A cluster with a web server pod on some nodes, named after its node. Its page is the node's name and the client's address. */
final class EchoPods extends ScriptedCluster {
    EchoPods(Lab lab) {
        super(lab);
    }

    void startAgent(String host, String url) {
        start(host, "agent", "--server", url, "--token", cluster.token(server));
    }

    /** Also creates the Services echo-NODE, with the load balancer port 808N, and the headless Service all. */
    void deploy(String... nodes) {
        for (String node : nodes) {
            await(server, """
                    kubectl get node NODE
                    kubectl apply -f - <<'END'
                    apiVersion: v1
                    kind: Pod
                    metadata: {name: NODE, labels: {app: echo, node: NODE}}
                    spec:
                      nodeSelector: {kubernetes.io/hostname: NODE}
                      terminationGracePeriodSeconds: 0
                      containers:
                      - name: main
                        image: busybox:1
                        command:
                        - sh
                        - -c
                        - |
                          mkdir -p /w/cgi-bin; cd /w; head -c 300000 /dev/zero >large
                          printf '#!/bin/sh\\necho Content-Type: text/plain; echo; echo pod-NODE $REMOTE_ADDR' >cgi-bin/index.cgi
                          chmod +x cgi-bin/index.cgi; echo started; exec httpd -f -p 80
                        ports: [{containerPort: 80, hostPort: 7080}]
                        readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}
                    ---
                    apiVersion: v1
                    kind: Service
                    metadata: {name: echo-NODE}
                    spec:
                      type: LoadBalancer
                      ipFamilyPolicy: PreferDualStack
                      sessionAffinity: ClientIP
                      selector: {node: NODE}
                      ports: [{port: 808DIGIT, targetPort: 80, nodePort: 3008DIGIT}]
                    ---
                    apiVersion: v1
                    kind: Service
                    metadata: {name: all}
                    spec: {clusterIP: None, ipFamilyPolicy: PreferDualStack, selector: {app: echo}}
                    END
                    """.replace("NODE", node).replace("DIGIT", node.substring(1)));
        }
        await(server, "kubectl wait --for=condition=Ready pod " + String.join(" ", nodes));
    }

    List<String> field(String object, String path) {
        return List.of(await(server, "kubectl get %s -o 'jsonpath={%s}'".formatted(object, path))
                .split(" "));
    }

    List<String> podAddresses(String pod) {
        return field("pod " + pod, ".status.podIPs[*].ip");
    }

    List<String> clusterIps(String pod) {
        return field("service echo-" + pod, ".spec.clusterIPs[*]");
    }

    static String wget(String pod, String address, int port) {
        return "kubectl exec %s -- timeout 2 wget -qO- 'http://%s:%d/'".formatted(pod, UrlHost.of(address), port);
    }

    /** Returns the page that a pod eventually gets. */
    String fromPod(String pod, String address, int port) {
        return await(server, wget(pod, address, port));
    }

    String fromHost(String host, String address, int port) {
        return await(host, "curl -gsSf --noproxy '*' -m 2 'http://%s:%d/'".formatted(UrlHost.of(address), port));
    }

    /** Waits until each pod reaches the other, in all families, directly and through its Service. */
    void awaitConnected(String first, String second) {
        for (List<String> pair : List.of(List.of(first, second), List.of(second, first))) {
            String to = pair.getLast();
            podAddresses(to)
                    .forEach(address ->
                            assertThat(fromPod(pair.getFirst(), address, 80)).startsWith("pod-" + to));
            clusterIps(to)
                    .forEach(address -> assertThat(
                                    fromPod(pair.getFirst(), address, Integer.parseInt(to.replace("h", "808"))))
                            .startsWith("pod-" + to));
        }
    }

    /** Returns what crosses a host's uplink during the action, without the unprintable bytes. */
    String capture(String host, Runnable action) {
        on(host, "rm -f /run/capture");
        lab.spawn(
                host,
                "capture",
                List.of("sh", "-c", "exec tcpdump -i eth0 -Z root --immediate-mode -U -w - >/run/capture"));
        await(host, "[ -s /run/capture ]");
        action.run();
        lab.kill(host, "capture", "TERM");
        return on(host, "tr -cd '[:print:]' </run/capture");
    }
}
