package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.ConsistencyChecker;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import io.kvorum.e2e.fixture.ScriptedCluster;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Measures two servers and the witness h3, with the application of site.yaml; {@code ./dev bench witness} runs it. */
class WitnessBenchmark {
    private static final int RUNS = Integer.getInteger("site.runs", 3);
    private static final List<String> SERVERS = List.of("h1", "h2");
    private static final String WITNESS = "h3";
    private static final Duration STABLE = Duration.ofSeconds(3);
    private static final Duration REST = Duration.ofSeconds(Integer.getInteger("site.rest", 60));

    @RegisterExtension
    private final Lab lab = new Lab("wit", "10.181.1", 3).withLoopDisks();

    private final Site site = new Site(lab);
    private final ServerCluster cluster = site.cluster();
    private final ScriptedCluster hosts = new ScriptedCluster(lab);
    private final InstantSource clock = InstantSource.system();
    private final ResultTable table = new ResultTable("Two servers and a witness", clock);
    private int drills;

    @Test
    void measure() throws IOException {
        cluster.form(SERVERS);
        start(WITNESS);
        site.deploy();
        awaitComplete();
        table.remark("`./dev bench witness` writes this page; see the [method](../README.md#witness).\n");
        measureRest();
        measureLatency();
        for (int run = 0; run < RUNS; run++) {
            drills();
        }
        Path results = Lab.repository().resolve(RUNS >= 3 ? "tests/bench/results" : "target/results");
        table.write(results, "witness");
        System.out.println(Files.readString(results.resolve("witness.md")));
    }

    private void measureRest() {
        String process = "/proc/$(cat /run/lab/kvorum.pid)/";
        String ticks = "awk '{ print $14 + $15 }' " + process + "stat";
        Site.pause(REST.multipliedBy(3).dividedBy(2));
        long before = Long.parseLong(hosts.on(WITNESS, ticks));
        Site.pause(REST);
        double percent = (double) (Long.parseLong(hosts.on(WITNESS, ticks)) - before) / REST.toSeconds();
        remark("At rest, the witness has %s MB resident and uses %.1f %% of a core."
                .formatted(
                        hosts.on(WITNESS, "awk '/^VmRSS/ { print int($2 / 1024) }' " + process + "status"), percent));
    }

    /** Alternates between the two links, because the servers get faster with use. */
    private void measureLatency() {
        List<Double> near = new ArrayList<>();
        List<Double> far = new ArrayList<>();
        var _ = writeMillis();
        for (int delayMillis : List.of(0, 50, 50, 0)) {
            lab.slow(WITNESS, delayMillis, 0);
            (delayMillis == 0 ? near : far).addAll(writeMillis());
        }
        lab.heal(WITNESS);
        List.of(near, far).forEach(Collections::sort);
        remark(
                "The median write takes %.1f ms with the witness on the same link, and %.1f ms at a round trip of 100 ms."
                        .formatted(near.get(near.size() / 2), far.get(far.size() / 2)));
    }

    private List<Double> writeMillis() {
        String script = """
                cd /var/lib/rancher/k3s/server/tls
                curl -sSf --fail-early --noproxy '*' --cacert server-ca.crt --cert client-admin.crt --key client-admin.key -o /dev/null \\
                  -w '%{time_total}\\n' --json '{"metadata": {"generateName": "w"}}' 'https://127.0.0.1:6443/api/v1/namespaces/default/configmaps?n=[1-200]'
                """;
        return SERVERS.stream()
                .flatMap(host -> hosts.await(host, script).lines())
                .map(seconds -> Double.parseDouble(seconds) * 1000)
                .toList();
    }

    private void remark(String sentence) {
        System.out.println(sentence);
        table.remark(sentence);
    }

    private void drills() {
        drill("the leader loses power", (leader, _) -> site.powerOff(List.of(leader)));
        drill("the other server loses power", (_, other) -> site.powerOff(List.of(other)));
        drill("the witness loses power", (_, _) -> site.powerOff(List.of(WITNESS)));
        drill("the link between the servers fails", lab::cut);
        drill("the link between the leader and the witness fails", (leader, _) -> lab.cut(leader, WITNESS));
        drill("the link between the other server and the witness fails", (_, other) -> lab.cut(other, WITNESS));
        drill(
                "the leader loses power while the other server lags",
                (leader, other) -> whileLagging(other, () -> site.powerOff(List.of(leader))));
        drill(
                "the witness loses power while the other server lags",
                (_, other) -> whileLagging(other, () -> site.powerOff(List.of(WITNESS))));
        drill(
                "the link between the leader and the witness fails while the other server lags",
                (leader, other) -> whileLagging(other, () -> lab.cut(leader, WITNESS)));
    }

    /** Blocks only the replication to the server, so that its pods keep serving. */
    private void whileLagging(String server, Runnable fault) {
        hosts.on(
                server,
                "nft 'add table ip lag; add chain ip lag in { type filter hook input priority 0; }; add rule ip lag in tcp dport 2380 reject with tcp reset'");
        Site.pause(STABLE);
        fault.run();
        hosts.on(server, "nft delete table ip lag");
    }

    private void drill(String event, BiConsumer<String, String> fault) {
        String leader = cluster.leader(SERVERS);
        String other = SERVERS.get(1 - SERVERS.indexOf(leader));
        try (var writes = new ConsistencyChecker(
                        lab, "drill" + drills++, cluster.kubeconfig(leader), List.of(leader, other));
                var client = new Client(site.virtualIp(), Duration.ofMillis(100), Duration.ofSeconds(1))) {
            Await.until(
                    "the application",
                    Site.LIMIT,
                    () -> client.isStable(Target.INGRESS, Instant.EPOCH, Duration.ofSeconds(1)));
            Instant start = clock.instant();
            fault.accept(leader, other);
            Instant done = clock.instant();
            writes.ask(Stream.of(leader, other).filter(lab::isOn).toList());
            writes.awaitWrites(10, Site.LIMIT);
            Await.until("the application", Site.LIMIT, () -> client.isStable(Target.INGRESS, done, STABLE));
            List<Outage> outages = client.outages(Target.INGRESS, start);
            table.add(
                    event + ": Ingress",
                    outages.isEmpty()
                            ? Duration.ZERO
                            : Duration.between(
                                    outages.getFirst().start(),
                                    outages.getLast().end()));
            table.add(event + ": writes", writes.longestGap());
            writes.judge(event);
        }
        for (String host : Site.HOSTS) {
            if (lab.isOn(host)) {
                lab.heal(host);
            } else {
                lab.powerOn(host);
                start(host);
            }
        }
        awaitComplete();
    }

    private void start(String host) {
        if (host.equals(WITNESS)) {
            hosts.start(host, "server", "--witness", "--server", lab.url("h1"), "--token", cluster.token("h1"));
        } else {
            cluster.startAgain(host);
        }
    }

    private void awaitComplete() {
        for (String host : SERVERS) {
            hosts.await(host, """
                    set -o pipefail
                    ! nft list table ip kvorum-startup || exit
                    kubectl get deployment web | grep 2/2
                    kubectl get pods -n kube-system | grep -c '^traefik.* 1/1 *Running' | grep -x 2
                    k3s status | grep '3 of 3'
                    """);
        }
    }
}
