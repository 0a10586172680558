package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import io.kvorum.e2e.fixture.ServerCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The steps of each drill. A drill starts with a complete site and, except for the restore, ends with one. Not thread-safe. */
final class Drills {
    static final String NEW_HOST = "h4";

    private static final List<Target> REPLICATED = List.of(Target.INGRESS, Target.SERVICE);
    private static final List<Target> STATELESS = List.of(Target.INGRESS, Target.SERVICE, Target.DNS, Target.SINGLE);
    private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(2);
    private static final Duration STABLE = Duration.ofSeconds(3);
    /** Longer than edge failover takes to evict a pod. */
    private static final Duration EVICTION_WINDOW = Duration.ofSeconds(10);

    private final Lab lab;
    private final Site site;
    private final Client client;
    private final ResultTable table;
    private final Consumer<String> onFailure;
    private final InstantSource clock = InstantSource.system();

    Drills(Lab lab, Site site, Client client, ResultTable table, Consumer<String> onFailure) {
        this.lab = lab;
        this.site = site;
        this.client = client;
        this.table = table;
        this.onFailure = onFailure;
    }

    void singleReplicaLosesPower() {
        List<String> hosts = site.hostsOf("single");
        measureOutage("the host of a single replica loses power", List.of(Target.SINGLE), () -> site.powerOff(hosts));
        measureOutage("that host returns after its pods have moved", REPLICATED, this::powerOnAll);
    }

    void holderLosesPower() {
        losePowerAndReturn("the holder of the virtual IP", holder());
    }

    void otherHostLosesPower() {
        losePowerAndReturn("another host", otherHostWithReplica());
    }

    private void losePowerAndReturn(String role, String host) {
        site.place("web", host);
        measureOutage(role + " loses power", REPLICATED, () -> site.powerOff(List.of(host)));
        measureOutage(role + " returns", REPLICATED, this::powerOnAll);
    }

    void hostResets() {
        String host = otherHostWithReplica();
        measureOutage("a host resets", REPLICATED, () -> {
            site.powerOff(List.of(host));
            powerOnAll();
        });
    }

    void traefikIsDeleted() {
        String holder = holder();
        Pod traefik = site.pods("traefik").stream()
                .filter(pod -> pod.node().equals(holder))
                .findFirst()
                .orElseThrow();
        measureOutage("the Traefik pod on the holder is deleted", List.of(Target.INGRESS), () -> {
            site.retry("delete", "pod", "-n", "kube-system", traefik.name(), "--wait=false", "--ignore-not-found");
            site.awaitComplete();
        });
    }

    void traefikIsKilled() {
        String holder = holder();
        measureOutage("Traefik on the holder is killed", List.of(Target.INGRESS), () -> {
            // A lab host sees only its own processes.
            site.run(holder, "kill -KILL $(pgrep -x traefik)");
            site.awaitComplete();
        });
    }

    void nodeIsDrained() {
        String host = otherHostWithReplica();
        measureOutage("a node is drained", REPLICATED, () -> {
            site.cluster()
                    .command(host, "kubectl", "drain", host, "--pod-selector=app=web")
                    .expectSuccess();
            site.retry("uncordon", host);
            site.awaitComplete();
        });
    }

    /** Lab hosts have no init system, so this one reports its shutdown as OpenRC does. */
    void hostShutsDown() {
        String host = otherHostWithReplica();
        measureOutage("a host shuts down", REPLICATED, () -> {
            site.run(host, "mkdir -p /run/openrc; echo shutdown >/run/openrc/softlevel");
            site.cluster().stop(host);
            String left = site.run(host, "pgrep -l -x 'containerd|kvorum-standby|nginx' || true");
            if (!left.isBlank()) {
                onFailure.accept("processes outlived the shutdown: " + left);
            }
            site.powerOff(List.of(host));
        });
        powerOnAll();
    }

    void networkIsInterrupted() {
        String host = site.hostsOf("single").getFirst();
        expectSamePods("the host of a single replica is disconnected for 3 s", () -> {
            lab.cut(host);
            Site.pause(Duration.ofSeconds(3));
            lab.heal(host);
        });
    }

    private void expectSamePods(String event, Runnable fault) {
        List<Pod> before = site.pods();
        measureOutage(event, List.of(Target.INGRESS, Target.SINGLE), () -> {
            fault.run();
            Site.pause(EVICTION_WINDOW.minus(STABLE));
        });
        site.awaitComplete();
        List<Pod> after = site.pods();
        if (!after.equals(before)) {
            onFailure.accept("pods moved or restarted%nbefore: %s%nafter: %s".formatted(before, after));
        }
    }

    void quorumIsLost() {
        String survivor = otherHostWithReplica();
        site.place("single", survivor);
        measureOutage("two servers lose power, including the holder", REPLICATED, () -> {
            site.powerOff(Site.others(survivor));
            lab.flushNeighbors();
        });
        site.powerOff(List.of(survivor));
        measureStart("all are off and one returns", STATELESS, () -> site.powerOn(List.of(survivor)));
        List<String> processes = site.processes(survivor);
        measureOutage("the other two return", REPLICATED, this::powerOnAll);
        if (!site.processes(survivor).containsAll(processes)) {
            onFailure.accept("pods on " + survivor + " restarted when the quorum returned");
        }
    }

    void allReturn() {
        site.powerOff(Site.HOSTS);
        measureStart("all lose power and all return", List.of(Target.values()), this::powerOnAll);
    }

    void snapshotIsRestored() {
        ServerCluster cluster = site.cluster();
        String name = cluster.kvorum("h1", "etcd-snapshot", "save").replaceFirst("(?s).*Snapshot (\\S+) saved.*", "$1");
        Path copy = lab.disk(NEW_HOST).resolve(name);
        site.run("h1", "cp /var/lib/rancher/k3s/server/db/snapshots/%s '%s'".formatted(name, copy));
        String token = "--token=" + cluster.token("h1");
        site.powerOff(Site.HOSTS);
        measureStart("a snapshot is restored on a new host", STATELESS, () -> {
            System.out.print(cluster.kvorum(
                    NEW_HOST, "server", "--cluster-reset", "--cluster-reset-restore-path=" + copy, token));
            cluster.start(NEW_HOST, List.of(token));
        });
    }

    private String holder() {
        return site.holders().getFirst();
    }

    private String otherHostWithReplica() {
        return site.hostsOf("web").stream()
                .filter(Site.others(holder())::contains)
                .findFirst()
                .orElseThrow();
    }

    private void powerOnAll() {
        site.powerOn(Site.HOSTS);
        site.awaitComplete();
    }

    /** Records the time from the first failed request to the end of the last outage. */
    void measureOutage(String event, List<Target> targets, Runnable action) {
        observe(event, targets, action)
                .forEach((target, outages) -> table.add(
                        event + ": " + target,
                        outages.isEmpty()
                                ? Duration.ZERO
                                : Duration.between(
                                        outages.getFirst().start(),
                                        outages.getLast().end())));
    }

    /** Measures a site that is down, so the outage starts with the action. */
    void measureStart(String event, List<Target> targets, Runnable action) {
        lab.flushNeighbors();
        measureOutage(event, targets, action);
    }

    /** Returns the outages of the targets that recover, and reports the other targets. */
    private Map<Target, List<Outage>> observe(String event, List<Target> targets, Runnable action) {
        System.out.printf("   %s %s; the virtual IP is on %s%n", clock.instant(), event, site.holders());
        Instant start = clock.instant();
        action.run();
        Instant done = clock.instant();
        Set<Target> down = EnumSet.copyOf(targets);
        Await.until("the end of the drill", Site.LIMIT, () -> {
            down.addAll(targets);
            down.removeIf(target -> client.isStable(target, done, STABLE));
            return down.isEmpty() || clock.instant().isAfter(done.plus(RECOVERY_LIMIT));
        });
        Map<Target, List<Outage>> outages = new EnumMap<>(Target.class);
        targets.forEach(target -> outages.put(target, client.outages(target, start)));
        outages.forEach(
                (target, list) -> list.forEach(outage -> System.out.printf("     %s failed at %s%n", target, outage)));
        if (!down.isEmpty()) {
            onFailure.accept("%s: %s did not recover within %d s".formatted(event, down, RECOVERY_LIMIT.toSeconds()));
            outages.keySet().removeAll(down);
        }
        return outages;
    }
}
