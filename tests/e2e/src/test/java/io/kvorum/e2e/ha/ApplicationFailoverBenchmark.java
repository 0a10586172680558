package io.kvorum.e2e.ha;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Measures how long an application with a pod on each of three nodes fails when a node loses power; {@code ./dev bench ha} runs it. */
class ApplicationFailoverBenchmark {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final int RUNS = Integer.getInteger("bench.runs", 5);
    private static final Duration SOON = Duration.ofSeconds(90);
    /** In which failures show. */
    private static final Duration STRETCH = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final String SITE = "shop.example";
    private static final int SERVICE_PORT = 8088;

    private static final String SHOP = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: shop}
            spec:
              replicas: 3
              selector: {matchLabels: {app: shop}}
              template:
                metadata: {labels: {app: shop}}
                spec:
                  affinity:
                    podAntiAffinity:
                      requiredDuringSchedulingIgnoredDuringExecution:
                      - topologyKey: kubernetes.io/hostname
                        labelSelector: {matchLabels: {app: shop}}
                  containers:
                  - name: main
                    image: nginx
                    readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: shop}
            spec: {type: LoadBalancer, selector: {app: shop}, ports: [{port: 8088, targetPort: 80}]}
            ---
            apiVersion: networking.k8s.io/v1
            kind: Ingress
            metadata: {name: shop}
            spec:
              rules:
              - host: shop.example
                http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 8088}}}}]}
            """;

    private static final ResultTable TABLE = new ResultTable(InstantSource.system());

    @RegisterExtension
    private static final Lab lab = new Lab("ha", "10.94.0", 3);

    private static final String VIRTUAL_ADDRESS = lab.subnet() + ".100";
    private static final ServerCluster cluster =
            new ServerCluster(lab, List.of("--virtual-ip", VIRTUAL_ADDRESS)).withTraefik();

    @BeforeAll
    static void start() {
        TABLE.remark(
                "`./dev bench ha` runs three servers with `--virtual-ip` and a Deployment with a pod on each, on lab");
        TABLE.remark(
                "hosts that share one host's CPUs with the clients. Every 50 ms, a client opens a new connection to");
        TABLE.remark(
                "the virtual IP, with timeouts of 500 ms for the connection and for the response. Each figure is the");
        TABLE.remark("time from the power command to the end of the last failed request.");
        cluster.form(HOSTS);
        cluster.apply("h1", SHOP);
    }

    private static void awaitShop() {
        HOSTS.forEach(cluster::awaitReady);
        for (String host : HOSTS) {
            Await.until(
                    "the shop at " + host,
                    SOON,
                    () -> new FreshPage(lab.address(host), SERVICE_PORT, SITE).isRead(TIMEOUT)
                            && new FreshPage(lab.address(host), 80, SITE).isRead(TIMEOUT),
                    () -> cluster.log(host));
        }
        Await.until(
                "a pod on each node",
                SOON,
                () -> cluster.tryKubectl("h1", "get", "deployment", "shop", "-o", "jsonpath={.status.readyReplicas}")
                        .out()
                        .equals("3"));
    }

    private static FreshReads pages(int port) {
        return new FreshReads(
                VIRTUAL_ADDRESS + ":" + port, new FreshPage(VIRTUAL_ADDRESS, port, SITE)::isRead, PAUSE, TIMEOUT);
    }

    private static void measure(String who, String host) throws IOException {
        awaitShop();
        try (var service = pages(SERVICE_PORT);
                var ingress = pages(80)) {
            service.awaitCalm(SOON);
            ingress.awaitCalm(SOON);
            service.begin();
            ingress.begin();
            lab.powerOff(host);
            tell(who + " loses power", service, ingress);
            cluster.powerOn(host);
            awaitShop();
            tell(who + " comes back", service, ingress);
        }
    }

    /** Writes the results after each event, because a whole run takes long. */
    private static void tell(String event, FreshReads service, FreshReads ingress) throws IOException {
        long begun = System.nanoTime();
        Await.until("a while", SOON, () -> System.nanoTime() - begun > STRETCH.toNanos());
        service.awaitCalm(SOON);
        ingress.awaitCalm(SOON);
        TABLE.add(event + ": a Service of type LoadBalancer fails for", service.untilAllWorked());
        TABLE.add(event + ": an Ingress fails for", ingress.untilAllWorked());
        System.out.printf("failed: %d by the Service, %d by the Ingress%n", service.failures(), ingress.failures());
        TABLE.write(Path.of(System.getProperty("bench.results", "target/bench")), "ha-applications");
        service.begin();
        ingress.begin();
    }

    @Test
    void powerCuts() throws IOException {
        for (int run = 1; run <= RUNS; run++) {
            String leader = cluster.leader(HOSTS);
            measure("the leader", leader);
            String next = cluster.leader(
                    HOSTS.stream().filter(host -> !host.equals(leader)).toList());
            String follower = HOSTS.stream()
                    .filter(host -> !host.equals(next) && !host.equals(leader))
                    .findFirst()
                    .orElseThrow();
            measure("a follower", follower);
        }
    }
}
