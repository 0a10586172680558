package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.Json;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.StatusJson;
import io.kvorum.status.doctor.DoctorReport;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.HostPlan;
import io.kvorum.status.doctor.facts.LocalNode;
import io.kvorum.status.doctor.facts.NodeContents;
import io.kvorum.status.doctor.facts.NodeFacts;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.doctor.facts.PlacementFacts;
import io.kvorum.status.doctor.facts.ServerProfile;
import io.kvorum.status.doctor.facts.ServerReport.Member;
import io.kvorum.status.doctor.facts.WebhookFacts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** Runs all checks on server a of three servers, of which c is down. */
class LostHostTest {
    private final JsonNode status = Json.parse("""
            {"quorum": {"present": true, "toleratedFailures": 0}, "workloads": {}, "problemDetails": [],
             "servers": [{"name": "a", "tasks": []}, {"name": "b", "tasks": []}, {"name": "c"}]}""");
    private List<String> members = List.of("a", "b", "c");
    private Peer.PortState portOfC = Peer.PortState.NO_RESPONSE;
    private boolean isSqliteDamaged;

    @Test
    void lostHostIsOneFindingWithItsConsequences() {
        assertThat(findings()).extracting(Finding::problem).containsExactly("c (10.0.0.3) does not respond to a");
        assertThat(findings().getFirst().toString())
                .contains(
                        "Writes stop if another server fails",
                        "only on this host: shop/data-ledger-0.",
                        "without that data: shop/ledger-0.",
                        "out of service: shop/cache-0.",
                        "300 s after the node becomes NotReady: shop/web.")
                .doesNotContain("firewall", "shop/logs");
    }

    @Test
    void otherChecksCoverTheRemainingHosts() {
        assertThat(judge()).flatExtracting(CheckResult::skipped).isEmpty();
        assertThat(judge())
                .extracting(CheckResult::summary)
                .contains("at least 256 MiB are available (not checked: c)");
    }

    @Test
    void noPodMovesWithoutAQuorum() {
        status.withObject("/quorum").put("present", false);

        assertThat(findings().getFirst().explanation())
                .contains("without a quorum: shop/web.", "#permanent-quorum-loss");
    }

    @Test
    void serverNodeWithoutAMemberIsReportedOnce() {
        members = List.of("a");
        assertThat(findings())
                .extracting(Finding::problem)
                .containsExactly("c (10.0.0.3) does not respond to a", "server Node b has no etcd member");
        assertThat(findings().getFirst().explanation()).contains("no etcd member");

        portOfC = Peer.PortState.REFUSED;
        assertThat(findings())
                .extracting(Finding::command)
                .containsExactly("kubectl delete node b", "kubectl delete node c");
    }

    @Test
    void otherProblemsAreStillReported() {
        isSqliteDamaged = true;
        status.withArray("/advice").add(StatusJson.write(ProblemKind.NOTIFICATIONS_UNDELIVERED.of("b", "")));
        status.withArray("/problemDetails")
                .add(StatusJson.write(ProblemKind.WORKLOAD_UNAVAILABLE.of("StatefulSet/shop/ledger", "")))
                .add(StatusJson.write(ProblemKind.INGRESS_ROLLOUT_STALLED.of("", "")));

        assertThat(findings())
                .extracting(Finding::command)
                .contains(
                        "k3s etcd-snapshot save",
                        "k3s notify test",
                        "kubectl -n shop describe statefulset/ledger; kubectl -n shop get events --field-selector type=Warning",
                        "kubectl -n kube-system describe pods -l app.kubernetes.io/name=traefik");
    }

    @Test
    void problemsOfTheStatusAboutTheLostHostAreNotRepeated() {
        status.withArray("/problemDetails")
                .add(StatusJson.write(ProblemKind.SERVER_UNREACHABLE.of("c", "c is unreachable")))
                .add(StatusJson.write(ProblemKind.NODE_NOT_READY.of("b", "b is not ready")));

        assertThat(findings())
                .extracting(Finding::problem)
                .containsExactly("c (10.0.0.3) does not respond to a", "b is not ready");
    }

    @ParameterizedTest
    @EnumSource(ProblemKind.class)
    void everyKindOfProblemIsShown(ProblemKind kind) {
        status.withArray(kind.severity() == Severity.ADVICE ? "/advice" : "/problemDetails")
                .add(StatusJson.write(kind.of("b", "marker")));

        assertThat(new DoctorReport(Instant.EPOCH, "a", "server", "", judge()).text())
                .containsPattern("(?m)^(note|WARNING|ERROR) +" + kind.check() + " +marker$");
    }

    private List<Finding> findings() {
        return judge().stream().flatMap(check -> check.findings().stream()).toList();
    }

    private List<CheckResult> judge() {
        var profile = new ServerProfile("a", true, List.of(), new TreeMap<>(), new TreeMap<>());
        var local = new LocalNode(
                "a",
                new HostPlan("10.0.0.1", Path.of("data"), null),
                new LocalNode.Server(profile, URI.create("https://a:6443")),
                null,
                new LocalNode.Service("k3s", true, "", List.of(), List.of(), ""));
        var clock = Fact.of(new Peer.ClockOffset(Duration.ZERO, Duration.ZERO));
        var host = new HostFacts(
                Fact.of(List.of()),
                Fact.of(new HostFacts.Memory(1 << 30, 1 << 30)),
                Fact.of(new HostFacts.Uplink("eth0", 1500)),
                null,
                null);
        var facts = new Facts(
                local,
                clock,
                Fact.of(status),
                Fact.unknown(""),
                Fact.of(nodeList()),
                Fact.of(Stream.of("a", "b", "c")
                        .map(name -> new NodeFacts(name, "", "", "", List.of()))
                        .toList()),
                Fact.of(members.stream()
                        .map(name -> new Member(name, name, "", false))
                        .toList()),
                List.of(
                        peer("b", "10.0.0.2", Peer.PortState.OPEN, clock),
                        peer("c", "10.0.0.3", portOfC, Fact.unknown("no response"))),
                0,
                exceptForC(host),
                exceptForC(profile),
                exceptForC(List.of()),
                Fact.of(new WebhookFacts(List.of(), List.of())),
                Fact.of(new PlacementFacts(Json.parse("{\"metadata\": {}}"), List.of(), false, List.of())),
                Fact.of(List.of()),
                Fact.of(Map.of("c", contents())),
                isSqliteDamaged);
        return Checks.judge(facts, List.of());
    }

    private static Peer peer(String name, String address, Peer.PortState port, Fact<Peer.ClockOffset> clock) {
        return new Peer(name, address, true, new TreeMap<>(Map.of(6443, port)), null, clock.map(_ -> 1500), clock);
    }

    private static <T> SortedMap<String, Fact<T>> exceptForC(T value) {
        return new TreeMap<>(Map.of("a", Fact.of(value), "b", Fact.of(value), "c", Fact.unknown("no response")));
    }

    private static JsonNode nodeList() {
        JsonNode list = Json.object();
        for (String name : List.of("a", "b", "c")) {
            list.withArray("/items")
                    .addObject()
                    .putObject("metadata")
                    .put("name", name)
                    .putObject("labels")
                    .put("node-role.kubernetes.io/etcd", "true");
        }
        return list;
    }

    private static NodeContents contents() {
        return new NodeContents(
                List.of(
                        pod("ledger-0", "StatefulSet"),
                        pod("cache-0", "StatefulSet"),
                        pod("web", "ReplicaSet"),
                        pod("logs", "DaemonSet")),
                List.of("shop/data-ledger-0"),
                FailoverRules.of(List.of()));
    }

    private static Pod pod(String name, String controller) {
        return Json.read("""
                {"metadata": {"namespace": "shop", "name": "%1$s", "ownerReferences": [{"kind": "%2$s", "controller": true}]},
                 "spec": {"tolerations": [{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300}],
                          "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data-%1$s"}}]}}""".formatted(name, controller), Pod.class);
    }
}
