package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.image.NodeImages;
import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ReleaseDirectory;
import io.kvorum.e2e.fixture.ResultTable;
import io.kvorum.e2e.fixture.TestRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Drills on one installed site whose registry is away, except during rollouts. The single replica alternates between two hosts, and the
 * third one keeps the StatefulSet's volume. A drill leaves the failed host off, so that the next one can replace it. Not thread-safe.
 */
final class RegistryDrills {
    private static final int MEGABYTES = 100;
    private static final List<String> PAIR = List.of("h1", "h2");
    private static final String THIRD = "h3";

    private final Lab lab;
    private final Site site;
    private final TestRegistry registry;
    private final ResultTable table;
    private final Consumer<String> onFailure;
    private final InstantSource clock = InstantSource.system();
    /** The current image of each workload. */
    private final Map<String, String> images = new TreeMap<>();

    private final List<Double> uplinkRatios = new ArrayList<>();
    private String release = "";
    private int version;

    RegistryDrills(Lab lab, Site site, ResultTable table, Consumer<String> onFailure) {
        this.lab = lab;
        this.site = site;
        this.registry = site.registry();
        this.table = table;
        this.onFailure = onFailure;
    }

    void install() throws IOException {
        release = ReleaseDirectory.made().toString();
        install("h1", "--cluster-init");
        Site.others("h1").forEach(host -> join(host, "h1"));
        PAIR.forEach(this::prefer);
        images.put("web", push("web", "latest"));
        images.put("ledger", push("ledger", "latest"));
        images.put("single", push("single", Integer.toString(++version)));
        site.deploy(manifest -> {
            String edited = manifest.replaceFirst(
                    "(labels: \\{app: ledger}}\n    spec:\n)",
                    "$1      nodeSelector: {kubernetes.io/hostname: " + THIRD + "}\n");
            for (String workload : List.of("web", "single", "ledger")) {
                edited = edited.replaceFirst("nginx:1.22", images.get(workload));
            }
            return edited;
        });
        awaitSite();
        registry.setAway(true);
    }

    /** The command of K3s's guides for high availability, with a virtual IP. */
    private void install(String host, String flags) {
        site.run(
                host,
                "cat %1$s/install.sh | GITHUB_URL=%1$s sh -s - server %2$s --tls-san edge-cluster.local --tls-san %3$s --virtual-ip %4$s"
                        .formatted(release, flags, lab.address(host), site.virtualIp()));
        site.cluster().useService(host);
    }

    private void join(String host, String by) {
        install(
                host,
                "--server %s --token %s".formatted(lab.url(by), site.cluster().token(by)));
    }

    private void prefer(String host) {
        site.retry("label", "node", host, "preferred=true", "--overwrite");
    }

    private String push(String repository, String tag) {
        return registry.push(repository, tag, MEGABYTES, Distribution.testImage("nginx"));
    }

    void replicasPullTogether() {
        powerOnAll();
        long stored = registry.storedBytes();
        long sent = registry.sentBytes();
        String image = registry.push("replicas", Integer.toString(++version), MEGABYTES, "open");
        withRegistry(() -> {
            site.retry("create", "deployment", "replicas", "--image=" + image, "--replicas=6");
            site.retry("wait", "deployment/replicas", "--for=jsonpath={.status.readyReplicas}=6");
            awaitCopies(image);
        });
        uplinkRatios.add((double) (registry.sentBytes() - sent) / (registry.storedBytes() - stored));
        site.retry("delete", "deployment", "replicas", "--cascade=foreground", "--ignore-not-found");
    }

    void hostLosesPower() {
        powerOnAll();
        failOver("the host of a single replica loses power");
    }

    void hostLosesPowerAfterARollout() {
        powerOnAll();
        rollOut(Integer.toString(++version));
        failOver("the same after a rollout");
    }

    void hostLosesPowerAfterAReplacement() {
        String host = PAIR.stream()
                .filter(each -> !site.runningHosts().contains(each))
                .findFirst()
                .orElseGet(() -> PAIR.stream()
                        .filter(each -> !site.hostsOf("single").contains(each))
                        .findFirst()
                        .orElseThrow());
        if (site.runningHosts().contains(host)) {
            site.powerOff(List.of(host));
        }
        site.retry("delete", "node", host, "--ignore-not-found");
        awaitVoters(2);
        site.replace(host, () -> join(host, THIRD));
        prefer(host);
        awaitSite();
        failOver("the same after a host was replaced");
        Await.until(
                "the end of the failover",
                Site.LIMIT,
                () -> site.pods("single").stream().anyMatch(Pod::isReady));
        assertThat(site.hostsOf("single")).as("the hosts of the single replica").contains(host);
    }

    void allLosePower() {
        powerOnAll();
        if (!images.get("single").endsWith(":latest")) {
            rollOut("latest");
        }
        withRegistry(() -> powerCycleAll("all hosts lose power, with the registry"));
        powerCycleAll("all hosts lose power, without the registry");
    }

    void recordUplink() {
        if (!uplinkRatios.isEmpty()) {
            List<Double> sorted = uplinkRatios.stream().sorted().toList();
            table.remark(String.format(
                    Locale.ROOT,
                    "For six replicas of a new image, the uplink carried %.2f times its size (median of %d, from %.2f to %.2f).",
                    sorted.get(sorted.size() / 2),
                    sorted.size(),
                    sorted.getFirst(),
                    sorted.getLast()));
        }
        table.remark(String.format(
                Locale.ROOT,
                "In all drills together, it carried %.2f times the size of the images, which was %d MB.",
                (double) registry.sentBytes() / registry.storedBytes(),
                registry.storedBytes() / 1_000_000));
    }

    private void rollOut(String tag) {
        String image = push("single", tag);
        images.put("single", image);
        String policy = tag.equals("latest") ? "Always" : "IfNotPresent";
        withRegistry(() -> {
            site.retry("patch", "deployment", "single", "-p", """
                    {"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "%s", "imagePullPolicy": "%s"}]}}}}
                    """.formatted(image, policy));
            site.retry("rollout", "status", "deployment/single");
        });
        Instant rolledOut = clock.instant();
        awaitCopies(image);
        table.add(
                "from the end of a rollout until all nodes report its image",
                Duration.between(rolledOut, clock.instant()));
        awaitSite();
    }

    private void failOver(String event) {
        List<String> hosts = site.hostsOf("single");
        measure(drills -> drills.measureOutage(event, List.of(Target.SINGLE), () -> site.powerOff(hosts)));
    }

    private void powerCycleAll(String event) {
        site.powerOff(Site.HOSTS);
        measure(drills -> drills.measureStart(event, List.of(Target.values()), () -> {
            site.powerOn(Site.HOSTS);
            site.awaitComplete();
        }));
    }

    private void measure(Consumer<Drills> steps) {
        try (var client = new Client(site.virtualIp(), Duration.ofMillis(100), Duration.ofSeconds(1))) {
            steps.accept(new Drills(lab, site, client, table, onFailure));
        }
    }

    private void withRegistry(Runnable steps) {
        registry.setAway(false);
        steps.run();
        registry.setAway(true);
    }

    private void powerOnAll() {
        if (!site.runningHosts().equals(Site.HOSTS)) {
            site.powerOn(Site.HOSTS);
            awaitSite();
        }
    }

    private void awaitSite() {
        site.awaitComplete();
        awaitVoters(Site.HOSTS.size());
        awaitCopies(images.get("single"));
        awaitCopies(images.get("web"));
    }

    private void awaitVoters(int count) {
        Await.until(count + " voters", Site.LIMIT, () -> site.cluster().voters(THIRD) == count);
    }

    private void awaitCopies(String image) {
        String format = "-o=jsonpath={.metadata.annotations.%s}".formatted(NodeImages.ANNOTATION.replace(".", "\\."));
        for (String host : Site.HOSTS) {
            Await.until(
                    "%s on %s".formatted(image, host),
                    Site.LIMIT,
                    () -> NodeImages.parse(site.retry("get", "node", host, format))
                            .has("default", image));
        }
    }
}
