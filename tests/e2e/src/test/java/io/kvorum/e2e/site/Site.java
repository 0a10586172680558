package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.TestRegistry;
import io.kvorum.model.IpFamily;
import io.kvorum.model.UrlHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three servers with a virtual IP, Traefik and the application of site.yaml. Not thread-safe. */
final class Site {
    static final List<String> HOSTS = List.of("h1", "h2", "h3");
    static final Duration LIMIT = ServerCluster.START_LIMIT;

    /** The size of a lab with a spare host and a registry. */
    static final int LAB_HOSTS = 5;

    private static final List<String> WORKLOADS =
            List.of("ledger", "single", "traefik", "traefik", "traefik", "web", "web");

    private final Lab lab;
    private final ServerCluster cluster;
    private final Set<String> running = new TreeSet<>(HOSTS);
    /** The hosts that are not a witness. */
    private List<String> servers = HOSTS;
    /** Empty while the hosts use the test images that they have imported. */
    private Optional<TestRegistry> registry = Optional.empty();

    Site(Lab lab) {
        assumeTrue(Distribution.hasTraefik(), "the image of Traefik needs micromamba and amd64");
        this.lab = lab;
        this.cluster = new ServerCluster(
                        lab, List.of("--virtual-ip", lab.network().each(family -> lab.address(100, family))))
                .withTraefik();
    }

    static List<String> others(String host) {
        return HOSTS.stream().filter(other -> !other.equals(host)).toList();
    }

    /** Waits for the length of a fault or of an observation. */
    static void pause(Duration length) {
        long end = System.nanoTime() + length.toNanos();
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    ServerCluster cluster() {
        return cluster;
    }

    /** With dual stack, clients use the second family. */
    String virtualIp() {
        return lab.address(100, lab.network().families().getLast());
    }

    /** Starts a registry on the lab's last host, from which all pods get their images. Call it before the servers start. */
    void startRegistry() {
        var started = new TestRegistry(lab, "h" + LAB_HOSTS);
        started.start();
        started.push("nginx", "1.22", Distribution.testImage("nginx"));
        started.push("busybox", "1", Distribution.testImage("busybox"));
        registry = Optional.of(started);
        Stream.concat(HOSTS.stream(), Stream.of(OperatorActions.SPARE)).forEach(started::configure);
    }

    TestRegistry registry() {
        return registry.orElseThrow();
    }

    void startServers() {
        cluster.form(HOSTS);
    }

    /** Starts two servers, and a witness on the third host. */
    void startWithWitness() {
        servers = others("h3");
        cluster.form(servers);
        cluster.start("h3", List.of("--witness", "--server", lab.url("h1"), "--token", cluster.token("h1")));
        Await.until("three voting members", LIMIT, () -> cluster.voters("h1") == 3, () -> cluster.log("h3"));
    }

    /** Creates the application's pods while the first server is alone, and so has no fast failover. */
    void startWithOlderPods() {
        cluster.form(List.of("h1"));
        deploy();
        Await.until(
                "a ready pod of each workload",
                LIMIT,
                () -> pods().stream()
                        .filter(Pod::isReady)
                        .map(Pod::workload)
                        .toList()
                        .containsAll(WORKLOADS));
        others("h1").forEach(host -> cluster.join(host, "h1"));
        HOSTS.forEach(cluster::awaitReady);
        awaitComplete();
    }

    void deploy() {
        deploy(UnaryOperator.identity());
    }

    void deploy(UnaryOperator<String> edit) {
        String manifest = edit.apply(resource("site.yaml"));
        if (lab.network().families().contains(IpFamily.IPV6)) {
            manifest = manifest.replace("listen 80;", "listen 80; listen [::]:80;")
                    .replace("10.43.0.10 valid=1s ipv6=off", "[fd43::a] valid=1s")
                    .replace("type: LoadBalancer", "type: LoadBalancer, ipFamilyPolicy: PreferDualStack");
        }
        apply(manifest);
    }

    static String resource(String name) {
        try {
            return Files.readString(
                    Lab.repository().resolve("tests/e2e/src/test/resources").resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Applies a manifest, with the test images of the site's registry if it has one. */
    void apply(String manifest) {
        String prefix = registry.map(each -> each.name() + "/").orElse("");
        try {
            Path file = lab.disk("h1").resolve("site.yaml");
            Files.writeString(file, manifest.replaceAll("(image: '?)(nginx:1.22|busybox:1)", "$1" + prefix + "$2"));
            retry("apply", "-f", file.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void restart(String host) {
        cluster.stop(host);
        cluster.startAgain(host);
        cluster.awaitReady(host);
    }

    /** Disconnects the hosts first, because the kernel would otherwise close their connections and so inform the peers. */
    void powerOff(List<String> hosts) {
        hosts.forEach(lab::cut);
        hosts.forEach(lab::powerOff);
        hosts.forEach(running::remove);
    }

    /** Powers on those of the hosts that are off. */
    void powerOn(List<String> hosts) {
        for (String host : hosts) {
            if (running.add(host)) {
                cluster.powerOn(host);
            }
        }
    }

    /** Powers a host on with nothing but its volumes, and joins it. */
    void reinstall(String host) {
        lab.powerOn(host);
        run(host, "cd /var/lib/rancher/k3s; rm -rf server agent /etc/rancher /var/lib/kubelet/* /var/lib/cni/*");
        registry.ifPresent(each -> each.configure(host));
        cluster.join(host, others(host).getFirst());
        running.add(host);
        cluster.awaitReady(host);
        run(host, "sync -f /var/lib/rancher");
    }

    /** Replaces a host with a blank one, on which the action installs a server. */
    void replace(String host, Runnable installation) {
        lab.replace(host);
        registry.ifPresent(each -> each.configure(host));
        installation.run();
        running.add(host);
    }

    List<String> runningHosts() {
        return List.copyOf(running);
    }

    /** The hosts that have the virtual IP. */
    List<String> holders() {
        return running.stream()
                .filter(host -> lab.hasAddress(host, virtualIp()))
                .toList();
    }

    /** Moves a pod of the Deployment to the host, unless one runs there. */
    void place(String deployment, String host) {
        if (!hostsOf(deployment).contains(host)) {
            retry("label", "node", host, "preferred=true");
            retry("delete", "pod", pods(deployment).getFirst().name(), "--wait=false", "--ignore-not-found");
            awaitComplete();
            retry("label", "node", host, "preferred-");
            assertThat(hostsOf(deployment)).contains(host);
        }
    }

    List<String> hostsOf(String workload) {
        return pods(workload).stream().map(Pod::node).toList();
    }

    List<Pod> pods(String workload) {
        return pods().stream().filter(pod -> pod.workload().equals(workload)).toList();
    }

    /** The pods of the application and of Traefik that have not terminated. */
    List<Pod> pods() {
        return retry("get", "pods", "-A", "--field-selector=status.phase!=Failed,status.phase!=Succeeded", Pod.FORMAT)
                .lines()
                .map(Pod::parse)
                .filter(pod -> WORKLOADS.contains(pod.workload()))
                .toList();
    }

    /** The IDs of the host's nginx and Traefik processes. Unlike pod statuses, they are current without a quorum. */
    List<String> processes(String host) {
        return run(host, "pgrep -x 'nginx|traefik'").lines().toList();
    }

    void awaitComplete() {
        Await.until(
                "a complete site",
                LIMIT,
                () -> missing().isEmpty(),
                () -> missing().orElse(""));
    }

    /** Returns the first deviation from a site in which all servers and pods are ready and all targets respond. */
    Optional<String> missing() {
        List<Pod> pods = pods();
        List<String> expected = new ArrayList<>(WORKLOADS);
        if (!servers.equals(HOSTS)) {
            expected.remove("traefik");
            if (lab.exec("h1", LIMIT, Distribution.command("etcdctl", "endpoint", "health", "--cluster"))
                            .exitCode()
                    != 0) {
                return Optional.of("an etcd member is unhealthy");
            }
        }
        if (!pods.stream().map(Pod::workload).sorted().toList().equals(expected)
                || !pods.stream().allMatch(Pod::isReady)) {
            return Optional.of("pods are missing or not ready: " + pods);
        }
        // Pod statuses are outdated for some time after a boot.
        String urls = pods.stream()
                .map(pod -> UrlHost.of(pod.address()) + (pod.workload().equals("traefik") ? ":8000" : ":80"))
                .collect(Collectors.joining(" "));
        for (String host : servers) {
            if (cluster.tryKubectl(host, "get", "--raw", "/readyz").exitCode() != 0) {
                return Optional.of("the server on " + host + " is not ready");
            }
            if (lab.exec(host, LIMIT, "sh", "-c", "curl -gs --noproxy '*' --fail-early --max-time 1 " + urls)
                            .exitCode()
                    != 0) {
                return Optional.of(host + " does not reach all of " + urls);
            }
        }
        List<String> holders = holders();
        if (holders.size() != 1) {
            return Optional.of("the virtual IP is on " + holders);
        }
        return Stream.of(Target.values())
                .flatMap(target ->
                        target.request(virtualIp(), Duration.ofSeconds(2)).map(error -> target + ": " + error).stream())
                .findFirst();
    }

    /** Runs an idempotent kubectl command until it succeeds, because a busy host causes leader elections. */
    String retry(String... arguments) {
        List<Shell.Outcome> attempts = new ArrayList<>();
        Await.until(
                "kubectl " + List.of(arguments),
                LIMIT,
                () -> {
                    attempts.add(kubectl(arguments));
                    return attempts.getLast().exitCode() == 0;
                },
                () -> attempts.getLast().err());
        return attempts.getLast().out();
    }

    private Shell.Outcome kubectl(String... arguments) {
        return cluster.tryKubectl(runningHosts().getFirst(), arguments);
    }

    String run(String host, String script) {
        return lab.exec(host, LIMIT, "sh", "-ec", script).expectSuccess();
    }

    /** Saves the logs, and the state of the hosts, in the directory of this name in target/lab-logs. */
    void saveDiagnostics(String name, List<String> hosts) {
        Path directory = lab.keepLogs(name);
        String script = """
                exec 2>&1
                set -x
                date
                timeout 30 "$0" status
                timeout 30 "$0" kubectl get nodes,pods,endpointslices,events -A -o wide
                ps -eo pid,etimes,rss,comm
                df /var/lib/rancher
                ip address; ip route; ip neigh
                nft list ruleset
                """;
        for (String host : hosts) {
            String state = lab.exec(
                            host,
                            LIMIT,
                            "sh",
                            "-c",
                            script,
                            Distribution.program("k3s").toString())
                    .out();
            try {
                Files.writeString(
                        Files.createDirectories(directory.resolve(host)).resolve("state.txt"), state);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
