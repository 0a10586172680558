package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.HostFault;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.site.ServerClocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests that the problems which a server (h1) and an agent (h2) find on themselves reach the status and its other views. */
class NodeProblemsTest {
    @RegisterExtension
    static final Lab LAB = new Lab("probe", "10.176.1", 2);

    private static final ServerCluster CLUSTER = new ServerCluster(LAB, List.of("--virtual-ip", "10.176.1.100"));
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String CONFIG = "/etc/rancher/k3s/config.yaml";

    @BeforeAll
    static void start() {
        CLUSTER.form(List.of("h1"));
        startAgent();
        Await.until(
                "the probes of both nodes",
                LIMIT,
                () -> CLUSTER.kubectl("h1", "get", "nodes", "-o", "yaml").split("kvorum.io/network-probe: ", -1).length
                        == 3);
    }

    private static void startAgent(String... flags) {
        startAgent(List.of(), flags);
    }

    private static void startAgent(List<String> prefix, String... flags) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(Distribution.command("k3s", "agent", "--server", LAB.url("h1"), "--token", CLUSTER.token("h1")));
        command.addAll(List.of(flags));
        LAB.spawn("h2", "kvorum", command);
    }

    @BeforeEach
    void awaitHealthy() {
        awaitProblems();
    }

    @Test
    void blockedDnsOfAnAgentAndAServiceWithoutPodsAreProblemsUntilTheyAreAcknowledged() {
        CLUSTER.kubectl("h1", "create", "service", "loadbalancer", "typo", "--tcp=8080");
        HostFault.INPUT_DROP.begin(LAB, "h2");
        awaitProblems("PodDnsUnreachable/h2", "ServiceWithoutEndpoints/default/typo");

        assertThat(k3s("h1", "status").out())
                .contains("On node h2, pods cannot reach cluster DNS at 10.43.0.10", "10.176.1.100 on h1");
        assertThat(k3s("h2", "doctor").out()).containsPattern("ERROR +pod-network +On node h2");
        Await.until(
                "the metric",
                LIMIT,
                () -> CLUSTER.kubectl("h1", "get", "--raw", "/metrics")
                        .contains("kvorum_problem{kind=\"PodDnsUnreachable\",object=\"h2\",severity=\"critical\"} 1"));
        assertThat(k3s("h1", "status", "--acknowledge", "PodDnsUnreachable").expectFailure())
                .contains("it has PodDnsUnreachable/h2");
        k3s("h1", "status", "--acknowledge", "ServiceWithoutEndpoints/default/typo")
                .expectSuccess();
        k3s("h1", "status", "--acknowledge", "PodDnsUnreachable/h2", "--for", "72h")
                .expectSuccess();
        awaitProblems();
        assertThat(k3s("h1", "status").out()).contains("Acknowledged:");
        k3s("h1", "status", "--unacknowledge", "PodDnsUnreachable/h2").expectSuccess();
        awaitProblems("PodDnsUnreachable/h2");
        HostFault.INPUT_DROP.end(LAB, "h2");
        CLUSTER.kubectl("h1", "delete", "service", "typo");
    }

    @Tag("ha")
    @ParameterizedTest
    @CsvSource({"OVERLAY_BLOCKED, h1, PodNodesUnreachable/h1", "WRONG_MTU, h1, PodMtuExceeded/h1"})
    void firewallIsOneProblemThatNamesTheHop(HostFault fault, String host, String problem) {
        fault.begin(LAB, host);
        try {
            awaitProblems(problem);
        } finally {
            fault.end(LAB, host);
        }
    }

    @Tag("ha")
    @Test
    void nodeWithoutServiceRulesIsNotReadyAndCheckConfigNamesTheKernelOptions() {
        HostFault.NO_NFT_EXPRESSIONS.begin(LAB, "h2");
        try {
            awaitProblems("NodeNotReady/h2");
            assertThat(k3s("h1", "status").out()).contains("the Service rules cannot be loaded");
            assertThat(k3s("h2", "check-config").out())
                    .containsPattern("missing +nftables expressions .*CONFIG_NFT_NAT");
        } finally {
            HostFault.NO_NFT_EXPRESSIONS.end(LAB, "h2");
        }
    }

    @Tag("ha")
    @Test
    void nodeWhoseDataDirectoryRejectsOverlayMountsIsNotReady() {
        CLUSTER.stop("h2");
        sh("h2", "cd /var/lib/rancher && mkdir l u w o && mount -t overlay o -o lowerdir=l,upperdir=u,workdir=w o");
        startAgent("--data-dir", "/var/lib/rancher/o/k3s");
        try {
            Await.until(
                    "the reason in the status",
                    LIMIT,
                    () -> k3s("h1", "status").out().contains("Node h2 is not ready: overlayfs cannot be mounted"),
                    () -> k3s("h1", "status").out());
            assertThat(k3s("h2", "check-config").out()).containsPattern("snapshotter +overlayfs cannot be mounted");
        } finally {
            CLUSTER.stop("h2");
            startAgent();
        }
    }

    @Tag("ha")
    @Test
    void foreignHostWithTheVirtualIpIsAProblem() {
        sh("h2", "ip address add 10.176.1.100/32 dev eth0");
        try {
            awaitProblems("VirtualIpConflict");
        } finally {
            sh("h2", "ip address del 10.176.1.100/32 dev eth0");
        }
    }

    @Tag("ha")
    @Test
    void editedConfigurationIsAdviceAndAnInvalidOneIsAProblem() {
        sh("h2", "mkdir -p /etc/rancher/k3s && echo 'node-label: a=b' >" + CONFIG);
        try {
            Await.until(
                    "the advice",
                    LIMIT,
                    () -> k3s("h1", "status").expectSuccess().contains("apply after a restart: node-label"));
            sh("h2", "echo 'a: [' >>" + CONFIG);
            awaitProblems("RestartPending/h2");
        } finally {
            sh("h2", "rm " + CONFIG);
        }
    }

    @Tag("ha")
    @Test
    void manifestThatCannotBeAppliedIsAProblem() {
        String file = "/var/lib/rancher/k3s/server/manifests/shop.yaml";
        sh("h1", "echo 'a: [' >" + file);
        try {
            awaitProblems("ManifestFailed/h1");
            assertThat(k3s("h1", "status").out()).contains(file);
        } finally {
            sh("h1", "rm " + file);
        }
    }

    @Tag("ha")
    @Test
    void agentWhoseClockIsBehindReportsIt() {
        var clocks = new ServerClocks(LAB);
        CLUSTER.stop("h2");
        sh("h2", "truncate -s 8 /run/clock-offset");
        clocks.setOffset("h2", Duration.ofSeconds(-35));
        startAgent(List.of("env", "LD_PRELOAD=" + ServerClocks.library(LAB)));
        try {
            awaitProblems("ClockSkew/h2");
            assertThat(k3s("h1", "status").out()).containsPattern("the clock is 3[456] s behind that of a server");
        } finally {
            clocks.setOffset("h2", Duration.ZERO);
        }
    }

    private static void awaitProblems(String... ids) {
        var last = new AtomicReference<>("");
        Await.until(
                "the problems " + List.of(ids),
                LIMIT,
                () -> {
                    Shell.Outcome outcome = k3s("h1", "status", "-o", "json");
                    last.set(outcome.out() + outcome.err());
                    return outcome.exitCode() == (ids.length == 0 ? 0 : 3)
                            && JsonMapper.shared()
                                    .readTree(outcome.out())
                                    .path("problemDetails")
                                    .valueStream()
                                    .map(problem -> (problem.path("kind").asString() + "/"
                                                    + problem.path("object").asString())
                                            .replaceFirst("/$", ""))
                                    .toList()
                                    .equals(List.of(ids));
                },
                () -> String.valueOf(last.get()));
    }

    private static Shell.Outcome k3s(String host, String... arguments) {
        return CLUSTER.command(host, "k3s", arguments);
    }

    private static void sh(String host, String script) {
        LAB.exec(host, LIMIT, "sh", "-ec", script).expectSuccess();
    }
}
