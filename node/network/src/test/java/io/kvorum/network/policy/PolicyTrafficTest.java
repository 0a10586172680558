package io.kvorum.network.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvorum.model.IpFamily;
import io.kvorum.network.NodeWithPod;
import io.kvorum.network.policy.PolicyPod.PortName;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Connections through the kernel, under the policies that upstream's documentation describes. In the namespace {@code shop}
 * run {@code pod} (labelled app=web) and {@code front} (app=front), in {@code ops} {@code monitor} (app=monitor); each serves
 * ports 8080, named web, and 9090, named metrics.
 */
@Execution(ExecutionMode.SAME_THREAD)
@Tag("slow")
class PolicyTrafficTest {
    private static final String FRONT = "10.42.0.6";
    private static final String MONITOR = "10.42.0.7";
    private static final SortedMap<PortName, Integer> PORTS =
            new TreeMap<>(Map.of(new PortName("tcp", "web"), 8080, new PortName("tcp", "metrics"), 9090));
    private static final List<PolicyPod> PODS = List.of(
            new PolicyPod("shop", Map.of("app", "web"), NodeWithPod.POD, PORTS, "node"),
            new PolicyPod("shop", Map.of("app", "front"), FRONT, PORTS, "node"),
            new PolicyPod("ops", Map.of("app", "monitor"), MONITOR, PORTS, "node"));
    private static final Map<String, Map<String, String>> NAMESPACES =
            Map.of("shop", Map.of("team", "sales"), "ops", Map.of("team", "ops"));

    private static NodeWithPod hosts;

    @BeforeAll
    static void start() {
        hosts = new NodeWithPod();
        hosts.addPod("front", FRONT);
        hosts.addPod("monitor", MONITOR);
        for (String place : List.of("node", "pod", "front", "monitor", "other")) {
            for (String port : List.of("8080", "9090")) {
                hosts.start(place, "busybox", "httpd", "-f", "-p", port, "-h", "/usr/share/common-licenses");
            }
        }
        for (String address : List.of(NodeWithPod.POD, FRONT, MONITOR, NodeWithPod.OTHER)) {
            awaitServer(address);
        }
    }

    @AfterAll
    static void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    private static void awaitServer(String address) {
        long end = System.nanoTime() + 10_000_000_000L;
        while (!reaches("node", address + ":8080") || !reaches("node", address + ":9090")) {
            assertThat(System.nanoTime()).as("the web server").isLessThan(end);
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static boolean reaches(String from, String address) {
        return hosts.succeeds(from, "curl", "-sf", "--max-time", "2", "-o", "/dev/null", "http://" + address + "/BSD");
    }

    /** The clients that reach the pod {@code pod} on this port. */
    private static SortedSet<String> callers(int port) {
        SortedSet<String> callers = new TreeSet<>();
        for (String from : List.of("front", "monitor", "other")) {
            if (reaches(from, NodeWithPod.POD + ":" + port)) {
                callers.add(from);
            }
        }
        return callers;
    }

    /** Puts policies of the namespace {@code shop} in force. */
    private static void enforce(String... specs) {
        List<NetworkPolicy> policies = Arrays.stream(specs)
                .map(spec -> Serialization.unmarshal(
                        "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: some, namespace: shop}\n"
                                + "spec: " + spec,
                        NetworkPolicy.class))
                .toList();
        hosts.load(
                "node",
                PolicyTable.of(
                                new PolicyTable.View(IpFamily.IPV4, policies, NAMESPACES, PODS),
                                "node",
                                List.of(PolicyTable.LOG, PolicyTable.REJECT),
                                _ -> {})
                        .whole());
    }

    @Test
    void withoutAPolicyAllClientsConnect() {
        enforce();

        assertThat(callers(8080)).containsExactly("front", "monitor", "other");
    }

    @Test
    void aPolicyWithoutRulesRejectsAllClientsButTheNode() {
        enforce("{podSelector: {}, policyTypes: [Ingress]}");

        assertThat(callers(8080)).isEmpty();
        assertThat(reaches("node", NodeWithPod.POD + ":8080")).as("a probe").isTrue();
        assertThat(reaches("pod", NodeWithPod.OTHER + ":8080")).as("an answer").isTrue();
        assertThat(hosts.succeeds("other", "busybox", "ping", "-c", "1", "-W", "2", NodeWithPod.POD))
                .as("a ping")
                .isTrue();
        assertThat(reaches("other", MONITOR + ":8080")).as("another namespace").isTrue();
    }

    @Test
    void policyAppliesToTheSelectedPods() {
        enforce("{podSelector: {matchLabels: {app: web}}}");

        assertThat(callers(8080)).isEmpty();
        assertThat(reaches("other", FRONT + ":8080")).isTrue();
    }

    @Test
    void anEmptyRuleAllowsAllClients() {
        enforce("{podSelector: {}, ingress: [{}]}");

        assertThat(callers(8080)).containsExactly("front", "monitor", "other");
    }

    @Test
    void podSelectorMatchesPodsInThePolicysNamespace() {
        enforce("{podSelector: {}, ingress: [{from: [{podSelector: {}}]}]}");

        assertThat(callers(8080)).containsExactly("front");
    }

    @Test
    void namespaceSelectorMatchesAllPodsInTheNamespace() {
        enforce("{podSelector: {}, ingress: [{from: [{namespaceSelector: {matchLabels: {team: ops}}}]}]}");

        assertThat(callers(8080)).containsExactly("monitor");

        enforce("{podSelector: {}, ingress: [{from: [{namespaceSelector: {}}]}]}");
        assertThat(callers(8080)).containsExactly("front", "monitor");
    }

    @Test
    void bothSelectorsInOnePeerMustMatch() {
        enforce(
                "{podSelector: {}, ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: monitor}}}]}]}");
        assertThat(callers(8080)).containsExactly("monitor");

        enforce(
                "{podSelector: {}, ingress: [{from:"
                        + " [{namespaceSelector: {matchLabels: {team: sales}}, podSelector: {matchLabels: {app: monitor}}}]}]}");
        assertThat(callers(8080)).isEmpty();
    }

    @Test
    void anIpBlockExcludesItsExceptions() {
        enforce("{podSelector: {}, ingress: [{from: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.42.0.6/32]}}]}]}");

        assertThat(callers(8080)).containsExactly("monitor", "other");
    }

    @Test
    void portsCanBeNamesNumbersOrRanges() {
        enforce("{podSelector: {}, ingress: [{ports: [{port: metrics}]}]}");
        assertThat(callers(8080)).isEmpty();
        assertThat(callers(9090)).containsExactly("front", "monitor", "other");

        enforce("{podSelector: {}, ingress: [{ports: [{port: 8000, endPort: 8080}]}]}");
        assertThat(callers(8080)).containsExactly("front", "monitor", "other");
        assertThat(callers(9090)).isEmpty();

        enforce("{podSelector: {}, ingress: [{ports: [{port: 8080, protocol: UDP}]}]}");
        assertThat(callers(8080)).isEmpty();
    }

    @Test
    void protocolWithoutPortsMatchesAllPorts() {
        enforce("{podSelector: {}, ingress: [{ports: [{protocol: TCP}]}]}");
        assertThat(callers(8080)).containsExactly("front", "monitor", "other");

        enforce("{podSelector: {}, ingress: [{from: [{podSelector: {}}], ports: [{protocol: TCP}]},"
                + " {ports: [{port: 9090}]}, {ports: [{protocol: UDP}]}]}");
        assertThat(callers(8080)).containsExactly("front");
        assertThat(callers(9090)).containsExactly("front", "monitor", "other");
    }

    @Test
    void policiesAreAdditive() {
        enforce(
                "{podSelector: {}}",
                "{podSelector: {}, ingress: [{from: [{podSelector: {}}], ports: [{port: 8080}]}]}",
                "{podSelector: {}, ingress: [{from: [{namespaceSelector: {matchLabels: {team: ops}}}]}]}");

        assertThat(callers(8080)).containsExactly("front", "monitor");
        assertThat(callers(9090)).containsExactly("monitor");
    }

    @Test
    void egressIsRejectedUnlessAllowed() {
        enforce("{podSelector: {matchLabels: {app: front}}, policyTypes: [Egress]}");
        assertThat(reaches("front", NodeWithPod.OTHER + ":8080")).isFalse();
        assertThat(reaches("front", NodeWithPod.POD + ":8080")).isFalse();
        assertThat(reaches("front", FRONT + ":8080")).as("itself").isTrue();
        assertThat(reaches("other", FRONT + ":8080")).as("an answer").isTrue();
        assertThat(reaches("pod", NodeWithPod.OTHER + ":8080"))
                .as("another pod")
                .isTrue();

        enforce("{podSelector: {matchLabels: {app: front}}, egress: [{to: [{ipBlock: {cidr: 192.0.2.0/24}}]}],"
                + " policyTypes: [Egress]}");
        assertThat(reaches("front", NodeWithPod.OTHER + ":8080")).isTrue();
        assertThat(reaches("front", NodeWithPod.POD + ":8080")).isFalse();

        enforce("{podSelector: {matchLabels: {app: front}}, egress: [{to: [{podSelector: {}}], ports: [{port: web}]}],"
                + " policyTypes: [Egress]}");
        assertThat(reaches("front", NodeWithPod.OTHER + ":8080")).isFalse();
        assertThat(reaches("front", NodeWithPod.POD + ":8080")).isTrue();
        assertThat(reaches("front", NodeWithPod.POD + ":9090")).isFalse();
    }

    /** Cluster DNS and the API are there. */
    @Test
    void trafficFromAPodToItsNodeIsEgress() {
        enforce("{podSelector: {matchLabels: {app: front}}, policyTypes: [Egress]}");
        assertThat(reaches("front", NodeWithPod.NODE + ":8080")).isFalse();
        assertThat(reaches("pod", NodeWithPod.NODE + ":8080")).isTrue();

        enforce("{podSelector: {matchLabels: {app: front}}, policyTypes: [Egress],"
                + " egress: [{to: [{ipBlock: {cidr: 192.0.2.10/32}}], ports: [{port: 8080}]}]}");
        assertThat(reaches("front", NodeWithPod.NODE + ":8080")).isTrue();
        assertThat(reaches("front", NodeWithPod.NODE + ":9090")).isFalse();
    }

    @Test
    void aRejectedConnectionFailsImmediately() {
        enforce("{podSelector: {}}");

        assertThat(hosts.succeeds(
                        "front", "sh", "-c", "curl -s --max-time 5 http://" + NodeWithPod.POD + ":8080; [ $? = 7 ]"))
                .as("refused, not timed out")
                .isTrue();
    }

    @Test
    void kernelLogSupportIsDetected() {
        hosts.load("node", PolicyTable.logTrial());
        hosts.in("node", "nft", "delete", "table", "ip", PolicyTable.TABLE + "-trial");
    }
}
