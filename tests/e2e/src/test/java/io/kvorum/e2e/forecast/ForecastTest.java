package io.kvorum.e2e.forecast;

import static io.kvorum.e2e.forecast.RandomSite.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.LoopDisk;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.TestRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the failover forecast with a power loss while the registry is away. {@code forecast.sites} random sites with consecutive seeds
 * from {@code test.seed} take turns on three servers.
 */
@Tag("ha")
@Timeout(4 * 3600)
@TestMethodOrder(MethodOrderer.MethodName.class)
final class ForecastTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(90);
    /** Longer than the forecast needs to follow a change, with the second for which a status is reused. */
    private static final Duration STABLE = Duration.ofSeconds(3);

    @RegisterExtension
    private static final Lab lab = new Lab("fcast", "10.94.61", 4).withLoopDisks();

    private static final ServerCluster cluster =
            new ServerCluster(lab, List.of("--kubelet-arg=eviction-pressure-transition-period=1s"));
    private static final TestRegistry registry = new TestRegistry(lab, "h4");
    private static final Map<String, KubernetesClient> clients = new TreeMap<>();

    private static String sharedImage;

    private final List<String> wrong = new ArrayList<>();
    private String observer = "h1";
    private int forecastToSurvive;
    private int forecastToFail;
    private int falseAlarms;

    @BeforeAll
    static void start() {
        registry.start();
        HOSTS.forEach(registry::configure);
        sharedImage = registry.push("shared", "1", 1, "shared");
        cluster.form(HOSTS);
        for (String host : HOSTS) {
            clients.put(
                    host,
                    new KubernetesClientBuilder()
                            .withConfig(Config.fromKubeconfig(
                                    cluster.kubeconfig(host).toFile()))
                            .withHttpClientFactory(new JdkHttpClientFactory())
                            .build());
        }
        cluster.kubectl("h1", "create", "priorityclass", "important", "--value=1000");
    }

    @AfterAll
    static void closeClients() {
        clients.values().forEach(KubernetesClient::close);
    }

    @Test
    void aWarningOutlastsItsLeaderAndCanBeAcknowledged() {
        String id = "WorkloadAtRisk/Deployment/default/till";
        HOSTS.forEach(host -> patch(host, "{\"metadata\": {\"labels\": {\"group\": \"a\"}}}"));
        cluster.apply(observer, """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: till}
                spec:
                  selector: {matchLabels: {app: till}}
                  template:
                    metadata: {labels: {app: till}}
                    spec: {nodeSelector: {group: a}, terminationGracePeriodSeconds: 1, containers: [{name: main, image: '%s'}]}
                """.formatted(sharedImage));
        awaitText(0, "Failover: +1 of 1 workloads survive the loss of any host");
        String home = pods().getFirst().getSpec().getNodeName();
        HOSTS.stream()
                .filter(host -> !host.equals(home))
                .forEach(host -> patch(host, "{\"metadata\": {\"labels\": {\"group\": \"b\"}}}"));
        awaitText(
                0,
                "(?s)0 of 1 workloads.*Advice:.*till would not survive the loss of %s.*allows no other node"
                        .formatted(home));
        awaitText(3, "(?s)Problems:.*till would no longer survive.*" + id);

        String leader = cluster.leader(HOSTS);
        cluster.stop(leader);
        cluster.startAgain(leader);
        cluster.awaitReady(leader);
        HOSTS.stream()
                .filter(host -> !host.equals(home))
                .forEach(host -> patch(
                        host, "{\"metadata\": {\"labels\": {\"group\": \"a\"}}, \"spec\": {\"unschedulable\": true}}"));
        awaitText(3, "till would no longer survive .*unschedulable");

        cluster.kvorum(observer, "status", "--acknowledge", id);
        awaitText(0, "(?s)Acknowledged:.*" + id);
    }

    @Test
    void noWorkloadThatWasForecastToSurviveFails() {
        long first = Math.floorMod(Long.getLong("test.seed", 1), 1_000_000);
        int sites = Integer.getInteger("forecast.sites", 5);
        long millicores = Quantity.getAmountInBytes(
                        nodes().getFirst().getStatus().getAllocatable().get("cpu"))
                .movePointRight(3)
                .longValue();
        for (long seed = first; seed < first + sites; seed++) {
            long began = System.nanoTime();
            clear();
            String image = registry.push("app", "s" + seed, 1, "site " + seed);
            var site = new RandomSite(seed, List.of(sharedImage, image, image), millicores);
            create(site);
            String result = compare(site);
            System.out.printf(
                    "site %d: %s; %d s. Totals of %d sites: %d of %d forecast to survive failed, %d of %d forecast to fail survived%n",
                    seed,
                    result,
                    Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                    seed - first + 1,
                    wrong.size(),
                    forecastToSurvive,
                    falseAlarms,
                    forecastToFail);
        }
        assertThat(wrong)
                .as("workloads that were forecast to survive and failed")
                .isEmpty();
        assertThat(forecastToSurvive).isPositive();
    }

    private void clear() {
        KubernetesClient client = clients.get(observer);
        await("the deletion of the workloads", () -> {
            client.apps().deployments().inNamespace("default").delete();
            client.apps().statefulSets().inNamespace("default").delete();
            client.apps().daemonSets().inNamespace("default").delete();
            client.persistentVolumeClaims().inNamespace("default").delete();
            return true;
        });
    }

    private void create(RandomSite site) {
        for (String host : HOSTS) {
            patch(
                    host,
                    "{\"metadata\": {\"labels\": %s}, \"spec\": {\"unschedulable\": null}}"
                            .formatted(JsonMapper.shared().writeValueAsString(site.labels.get(host))));
        }
        site.freePercent.forEach((host, percent) -> disk(host).fillExceptPercent(percent));
        await(
                "an empty site with three servers",
                () -> pods().isEmpty()
                        && nodes().stream()
                                .allMatch(node -> Readiness.isNodeReady(node) && hasExpectedTaints(node, site))
                        && status().at("/quorum/toleratedFailures").asInt(0) == 1);
        KubernetesClient client = clients.get(observer);
        for (String manifest : site.manifests) {
            await(
                    "a workload",
                    () -> client.resource(manifest).inNamespace("default").serverSideApply() != null);
        }
        var _ = holds(Duration.ofSeconds(40), () -> isAtRest(""));
        // A full disk gets no copies of images, and the forecast has to be right in that state too.
        var _ = holds(
                Duration.ofSeconds(site.freePercent.isEmpty() ? 20 : 5),
                () -> status().at("/failover/surviving").asInt(0) > 0
                        && !status().at("/failover/atRisk").toString().contains("of its images"));
        if (!site.cordoned.isEmpty()) {
            patch(site.cordoned, "{\"spec\": {\"unschedulable\": true}}");
        }
    }

    private static boolean hasExpectedTaints(Node node, RandomSite site) {
        boolean hasPressure = site.freePercent.getOrDefault(node.getMetadata().getName(), 100) < 5;
        return node.getSpec().getTaints().stream()
                .map(taint -> taint.getKey())
                .toList()
                .equals(hasPressure ? List.of("node.kubernetes.io/disk-pressure") : List.of());
    }

    /** The workloads that are forecast to survive the loss of any host, and the reasons of those at risk from the loss of the victim. */
    private record Prediction(
            Set<String> surviving, Map<String, String> failing, boolean isComplete, List<String> pods) {}

    private Prediction prediction(RandomSite site) {
        JsonNode failover = status().path("failover");
        Set<String> surviving = available("");
        Map<String, String> failing = new TreeMap<>();
        for (JsonNode risk : failover.path("atRisk")) {
            String name = risk.path("workload").asString().replaceFirst(".*/", "");
            surviving.remove(name);
            if (risk.path("host").asString().equals(site.victim)) {
                failing.put(name, risk.path("reason").asString());
            }
        }
        return new Prediction(surviving, failing, failover.path("surviving").asInt(-1) == surviving.size(), states());
    }

    private String compare(RandomSite site) {
        observer = HOSTS.stream()
                .filter(host -> !host.equals(site.victim))
                .findFirst()
                .orElseThrow();
        Prediction predicted = stable(() -> prediction(site), Prediction::isComplete, STABLE);
        Set<String> moving = new TreeSet<>(predicted.surviving());
        moving.removeAll(available(site.victim));
        registry.setAway(true);
        lab.powerOff(site.victim);

        await(
                "the detection of the outage",
                () -> !Readiness.isNodeReady(
                        clients.get(observer).nodes().withName(site.victim).get()));
        BooleanSupplier hasRecovered = () -> available(site.victim).containsAll(predicted.surviving());
        if (holds(RECOVERY_LIMIT, hasRecovered)) {
            // This gives the other workloads their chance, and a preemption the time to hit a workload that has
            // recovered.
            var _ = holds(Duration.ofSeconds(10), lasting(() -> isAtRest(site.victim)));
            var _ = holds(RECOVERY_LIMIT, hasRecovered);
        }
        Set<String> running = stable(() -> available(site.victim), _ -> true, Duration.ZERO);
        List<String> failed = predicted.surviving().stream()
                .filter(name -> !running.contains(name))
                .toList();
        Map<String, String> survived = new TreeMap<>(predicted.failing());
        survived.keySet().retainAll(running);
        if (!failed.isEmpty()) {
            System.out.printf(
                    "%s%nbefore: %s%nafter: %s%n", String.join("---\n", site.manifests), predicted.pods(), states());
            System.out.println(cluster.tryKubectl(observer, "get", "events", "--field-selector=type=Warning")
                    .out());
            lab.keepLogs("ForecastTest." + site.seed);
        }
        wrong.addAll(failed);
        forecastToSurvive += predicted.surviving().size();
        forecastToFail += predicted.failing().size();
        falseAlarms += survived.size();

        lab.powerOn(site.victim);
        site.freePercent.keySet().forEach(host -> disk(host).free());
        cluster.startAgain(site.victim);
        registry.setAway(false);
        return "%s off, free disk space %s; %d forecast to survive, %d of them by moving, failed %s; %d forecast to fail, survived %s"
                .formatted(
                        site.victim,
                        site.freePercent,
                        predicted.surviving().size(),
                        moving.size(),
                        failed,
                        predicted.failing().size(),
                        survived);
    }

    /** Returns the workloads with a Ready pod on a host other than this one. */
    private Set<String> available(String lost) {
        return pods().stream()
                .filter(pod -> Readiness.isPodReady(pod)
                        && !pod.isMarkedForDeletion()
                        && !lost.equals(pod.getSpec().getNodeName()))
                .map(pod -> pod.getMetadata().getLabels().get("app"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns true if each pod outside this host is Ready or has no prospect of a node. */
    private boolean isAtRest(String lost) {
        List<Pod> pods = pods();
        return !pods.isEmpty()
                && pods.stream()
                        .filter(pod -> !lost.equals(pod.getSpec().getNodeName()))
                        .allMatch(pod -> !pod.isMarkedForDeletion()
                                && (Readiness.isPodReady(pod)
                                        || pod.getStatus().getPhase().equals("Failed")
                                        || (pod.getStatus().getNominatedNodeName() == null
                                                && pod.getStatus().getConditions().stream()
                                                        .anyMatch(each -> "Unschedulable".equals(each.getReason())))));
    }

    private List<String> states() {
        return pods().stream()
                .filter(pod -> !pod.getStatus().getPhase().equals("Failed"))
                .map(pod -> "%s on %s%s%s"
                        .formatted(
                                pod.getMetadata().getName(),
                                pod.getSpec().getNodeName(),
                                Readiness.isPodReady(pod) ? "" : " not ready",
                                pod.isMarkedForDeletion() ? " terminating" : ""))
                .toList();
    }

    /** Returns a valid value that has not changed for this time. */
    private static <T> T stable(Supplier<T> source, Predicate<T> isValid, Duration time) {
        var last = new Object() {
            T value;
            long sinceNanos;
        };
        Await.until(
                "a stable state",
                LIMIT,
                tolerant(() -> {
                    T value = source.get();
                    if (!Objects.equals(value, last.value)) {
                        last.value = value;
                        last.sinceNanos = System.nanoTime();
                    }
                    return isValid.test(value) && System.nanoTime() - last.sinceNanos >= time.toNanos();
                }),
                () -> String.valueOf(last.value));
        return last.value;
    }

    private void awaitText(int exitCode, String pattern) {
        Supplier<Shell.Outcome> status = () -> cluster.command(observer, "k3s", "status");
        Await.until(
                pattern,
                LIMIT,
                () -> {
                    var outcome = status.get();
                    return outcome.exitCode() == exitCode
                            && Pattern.compile(pattern).matcher(outcome.out()).find();
                },
                () -> status.get().out());
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, tolerant(condition), () -> states() + "\n" + status());
    }

    private static boolean holds(Duration limit, BooleanSupplier condition) {
        try {
            Await.until("the condition", limit, tolerant(condition));
            return true;
        } catch (AssertionError _) {
            return false;
        }
    }

    /** Bridges the moment between an eviction and the creation of the replacement. */
    private static BooleanSupplier lasting(BooleanSupplier condition) {
        var falseAtNanos = new AtomicLong(System.nanoTime());
        return () -> {
            if (!condition.getAsBoolean()) {
                falseAtNanos.set(System.nanoTime());
            }
            return System.nanoTime() - falseAtNanos.get()
                    > Duration.ofSeconds(2).toNanos();
        };
    }

    /** Requests fail during an election. */
    private static BooleanSupplier tolerant(BooleanSupplier condition) {
        return () -> {
            try {
                return condition.getAsBoolean();
            } catch (KubernetesClientException _) {
                return false;
            }
        };
    }

    private void patch(String node, String json) {
        await(
                "a patch of " + node,
                () -> clients.get(observer).nodes().withName(node).patch(PatchContext.of(PatchType.JSON_MERGE), json)
                        != null);
    }

    private static LoopDisk disk(String host) {
        return new LoopDisk(lab, host, "/var/lib/rancher");
    }

    private JsonNode status() {
        return JsonMapper.shared().readTree(clients.get(observer).raw("/v1-k3s/status"));
    }

    private List<Node> nodes() {
        return clients.get(observer).nodes().list().getItems();
    }

    private List<Pod> pods() {
        return clients.get(observer).pods().inNamespace("default").list().getItems();
    }
}
