package io.kvorum.e2e.isolation;

import static io.kvorum.e2e.isolation.ApiCaller.json;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The servers h1 and h2, the agent h3, and an application on h2 that no tenant or agent may affect. Not thread-safe. */
final class BystanderSite {
    static final String CLUSTER_IP = "10.43.0.80";
    private static final List<String> SERVERS = List.of("h1", "h2");
    private static final String NAMESPACE = "/api/v1/namespaces/bystander";
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("bystander.seconds", 60));
    /** A log entry that reports the failure of one object, with its cause on the next line. */
    private static final String EXCLUSION = "failed to translate an object.*\n.*";

    private static final Pattern BUG = Pattern.compile("java\\.(lang|util|time)\\.[\\w.]+Exception.*");

    final ServerCluster cluster;
    final ApiCaller admin;
    final String virtualAddress;
    private final Lab lab;
    private final String podAddress;
    private final Map<String, String> peerPatterns = new TreeMap<>();
    private final String members;
    private final Set<String> expected;
    private final Set<String> reportedBugs = new HashSet<>();
    private int canaryPort = 20000;

    BystanderSite(Lab lab) throws Exception {
        this.lab = lab;
        virtualAddress = lab.subnet() + ".100";
        cluster = new ServerCluster(lab, List.of("--virtual-ip", virtualAddress)).withTraefik();
        cluster.form(SERVERS);
        lab.spawn(
                "h3",
                "kvorum",
                Distribution.command(
                        "kvorum",
                        "agent",
                        "--server",
                        "https://" + lab.address("h1") + ":6443",
                        "--token",
                        cluster.token("h1")));
        admin = ApiCaller.of(cluster.kubeconfig("h1"));
        cluster.apply("h1", Files.readString(Path.of("src/test/resources/bystander.yaml")));
        podAddress = awaitPod("bystander").at("/status/podIP").asString();
        awaitPod("guest");
        for (String server : SERVERS) {
            JsonNode node = admin.get("/api/v1/nodes/" + server).json();
            String overlay = node.at("/metadata/annotations/flannel.alpha.coreos.com~1backend-data")
                    .asString();
            peerPatterns.put(
                    server.equals("h1") ? "h2" : "h1",
                    "^(%s|%s)"
                            .formatted(
                                    node.at("/spec/podCIDR").asString().replace("0/24", ""),
                                    json(overlay).path("VtepMAC").asString()));
        }
        members = cluster.etcdctl("h1", "member", "list");
        AtomicReference<Set<String>> first = new AtomicReference<>(Set.of());
        Await.until(
                "responses from every address",
                ServerCluster.START_LIMIT,
                () -> {
                    first.set(observe());
                    return first.get().stream().noneMatch(line -> line.matches(".* (000|404|5..|false)"));
                },
                () -> String.join("\n", first.get()));
        expected = first.get();
        assertThat(expected).anyMatch(line -> line.endsWith("Address: " + CLUSTER_IP));
        newBugs();
    }

    JsonNode awaitPod(String namespace) {
        String pods = "/api/v1/namespaces/" + namespace + "/pods";
        Await.until(
                "a ready pod in " + namespace,
                ServerCluster.START_LIMIT,
                () -> admin.get(pods)
                        .json()
                        .at("/items/0/status/containerStatuses/0/ready")
                        .asBoolean(false),
                () -> admin.get(pods).text());
        return admin.get(pods).json().at("/items/0");
    }

    /** Garbage, "true", and the names and addresses of the servers, the virtual IP and the application. Only the long suite uses all. */
    List<String> hostileValues() {
        List<String> sample = List.of("TCP/x,-1]:{ ;%", "true", lab.address("h2"), virtualAddress);
        Stream<String> others = Stream.of("h1", "h2", "web", lab.address("h1"), CLUSTER_IP, podAddress);
        return Boolean.getBoolean("isolation.all")
                ? Stream.concat(sample.stream(), others).toList()
                : sample;
    }

    /** Waits until the controllers, the scheduler and both proxies have processed all previous writes, and returns what has changed for others. */
    Optional<String> harm() {
        int port = ++canaryPort;
        try {
            Await.until(
                    "a write",
                    LIMIT,
                    () -> admin.patch(
                                    NAMESPACE + "/services/canary",
                                    json("{'spec':{'ports':[{'port':%d,'targetPort':80}]}}".formatted(port)))
                            .isAccepted());
            Await.until(
                    "a change of another load balancer",
                    LIMIT,
                    () -> SERVERS.stream().allMatch(host -> isOpen(host, port)),
                    this::differences);
            awaitScheduler();
            Await.until("the previous state", LIMIT, () -> observe().equals(expected), this::differences);
            return newBugs().stream().findFirst();
        } catch (AssertionError e) {
            return Optional.of(e.getMessage());
        }
    }

    private void awaitScheduler() {
        String pods = "/api/v1/namespaces/default/pods";
        String name = "canary-" + canaryPort;
        admin.post(pods, json("""
                {'metadata':{'name':'%s'},'spec':{'containers':[{'name':'c','image':'nginx','resources':{'requests':{'cpu':'999'}}}]}}
                """.formatted(name))).json();
        Await.until(
                "a decision of the scheduler",
                LIMIT,
                () -> admin.get(pods + "/" + name).text().contains("PodScheduled"));
        admin.remove(pods + "/" + name);
    }

    void assertSameMembers() {
        assertThat(cluster.etcdctl("h1", "member", "list")).isEqualTo(members);
    }

    boolean isOpen(String host, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(lab.address(host), port), 500);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private String differences() {
        Set<String> found = observe();
        return "  missing: %s%n  new: %s"
                .formatted(
                        expected.stream().filter(line -> !found.contains(line)).toList(),
                        found.stream().filter(line -> !expected.contains(line)).toList());
    }

    /** The unexpected exceptions that the servers have logged since the previous call. */
    private List<String> newBugs() {
        return SERVERS.stream()
                .flatMap(host -> BUG.matcher(lab.log(host, "kvorum").replaceAll(EXCLUSION, ""))
                        .results())
                .map(found -> found.group())
                .filter(reportedBugs::add)
                .toList();
    }

    private Set<String> observe() {
        Set<String> lines = new TreeSet<>();
        JsonNode balancer = admin.get(NAMESPACE + "/services/web").json().at("/status/loadBalancer");
        for (String host : SERVERS) {
            lab.exec(host, LIMIT.plusMinutes(1), "sh", "-c", script(host))
                    .out()
                    .lines()
                    .forEach(line -> lines.add(host + ": " + line));
            lines.add("load balancer on %s %s"
                    .formatted(host, balancer.findValuesAsString("ip").contains(lab.address(host))));
        }
        lines.add("endpoints " + admin.get(NAMESPACE + "/endpoints/web").json().findValuesAsString("ip"));
        lines.add("background tasks " + admin.get("/healthz").code());
        return lines;
    }

    /** Prints a host's routes to the other server's pods, its DNS answers, and the status of a request to each address. */
    private String script(String from) {
        String servers = lab.address("h1") + "," + lab.address("h2");
        return """
                { ip route; ip neigh show dev flannel.1; bridge fdb show dev flannel.1; } | grep -E '%1$s'
                for name in web.bystander.svc.cluster.local h2; do timeout 3 busybox nslookup -type=a $name. 10.43.0.10 | grep Address; done
                curl -sZ --parallel-immediate -m 3 -H 'Host: web.example' -w '%%{stderr}%%{url} %%{http_code}\\n' --no-progress-meter \
                  'http://{%2$s}:{80,8080}' http://%4$s:8080 http://%5$s 2>&1 >/dev/null
                for target in %3$s:6443 %6$s; do
                  busybox nc -w 3 ${target%%:*} ${target#*:} -e true && echo $target open || echo $target false
                done
                """.formatted(
                peerPatterns.get(from),
                servers,
                virtualAddress,
                CLUSTER_IP,
                podAddress,
                SERVERS.stream()
                        .flatMap(host -> Stream.of(6443, 2379, 2380, 10250).map(port -> lab.address(host) + ":" + port))
                        .collect(joining(" ")));
    }
}
