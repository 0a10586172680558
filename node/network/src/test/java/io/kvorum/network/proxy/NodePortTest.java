package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.kvorum.network.NodeWithPod;
import io.kvorum.network.proxy.ServicePortRules.Outside;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections to node ports through the kernel, to a web server in a pod. */
class NodePortTest {
    private static final ProxyConfig CONFIG = new ProxyConfig(
            "node",
            NodeWithPod.NODE,
            List.of(),
            "10.42.0.0/16",
            "10.43.0.0/16",
            ControlPlaneAccess.NONE,
            Optional::empty,
            true,
            ProxyOptions.NONE);

    private NodeWithPod hosts;

    @BeforeEach
    void start() {
        hosts = new NodeWithPod();
        hosts.start("pod", "busybox", "httpd", "-f", "-p", "8080", "-h", "/usr/share/common-licenses");
        // As KernelSettings.loopback() does for the network namespace of this process.
        hosts.in("node", "sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet");
    }

    @AfterEach
    void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    private void loadService(boolean local) {
        var rule = new ServicePortRules(
                "default/web:80/tcp",
                "tcp",
                "10.43.0.7",
                80,
                new Outside(Optional.of(30080), List.of(), List.of(), List.of(), local),
                List.of(new Backend(NodeWithPod.POD, 8080, true)),
                false,
                Optional.empty());
        hosts.load("node", NftScript.whole(NftTableBuilder.table(List.of(rule), CONFIG)));
    }

    private boolean answers(String from, String address) {
        return hosts.succeeds(from, "curl", "-sf", "--max-time", "1", "-o", "/dev/null", "http://" + address + "/BSD");
    }

    private void awaitServer(String from, String address) {
        long end = System.nanoTime() + 10_000_000_000L;
        while (!answers(from, address)) {
            assertThat(System.nanoTime()).as("the web server").isLessThan(end);
            LockSupport.parkNanos(20_000_000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodePortIsReachableOnEveryAddressOfTheNode(boolean local) {
        loadService(local);
        awaitServer("node", NodeWithPod.POD + ":8080");

        assertThat(answers("node", "127.0.0.1:30080")).as("loopback").isTrue();
        assertThat(answers("node", NodeWithPod.NODE + ":30080")).as("node").isTrue();
        assertThat(answers("other", NodeWithPod.NODE + ":30080"))
                .as("from outside")
                .isTrue();
    }

    /** For loopback node ports, the kernel routes such packets regardless of their source. */
    @Test
    void otherHostsCannotReachTheNodesLoopbackListeners() {
        loadService(false);
        hosts.start("node", "busybox", "httpd", "-f", "-p", "127.0.0.1:7777", "-h", "/usr/share/common-licenses");
        awaitServer("node", "127.0.0.1:7777");
        hosts.in("other", "sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet");
        hosts.in("other", "ip", "route", "add", "127.0.0.0/8", "via", NodeWithPod.NODE);

        assertThat(answers("other", "127.0.0.1:7777")).isFalse();
    }

    private void loadBalancer(Map<String, String> annotations) {
        var rule = new ServicePortRules(
                "default/web:80/tcp",
                "tcp",
                "10.43.0.7",
                80,
                new Outside(Optional.empty(), List.of(), List.of(NodeWithPod.NODE), List.of(), true),
                List.of(new Backend(NodeWithPod.POD, 8080, true)),
                false,
                Optional.empty());
        var scope = BalancerScope.of(new NodeBuilder()
                .withNewMetadata()
                .withAnnotations(annotations)
                .endMetadata()
                .build());
        hosts.load("node", NftScript.whole(NftTableBuilder.table(List.of(rule), CONFIG, scope, FailFast.NONE)));
    }

    private List<String> answering(String... addresses) {
        return Stream.of(addresses).filter(address -> answers("node", address)).toList();
    }

    @Test
    void aLoadBalancerIsReachableOnAllAddressesUnlessTheNodeRestrictsThem() {
        hosts.in("node", "ip", "address", "add", "100.64.0.1/32", "dev", "lo");
        awaitServer("node", NodeWithPod.POD + ":8080");
        String[] all = {"127.0.0.1", "100.64.0.1", NodeWithPod.NODE};

        loadBalancer(Map.of());
        assertThat(answering(all)).containsExactly(all);

        loadBalancer(Map.of("kvorum.io/servicelb-addresses", "100.64.0.0/10, 127.0.0.1"));
        assertThat(answering(all)).containsExactly("127.0.0.1", "100.64.0.1");

        loadBalancer(Map.of("kvorum.io/servicelb-addresses", "vpn; flush ruleset"));
        assertThat(answering(all)).isEmpty();

        loadBalancer(Map.of("kvorum.io/bound-ports", "TCP/127.0.0.1:80,UDP/100.64.0.1:80"));
        assertThat(answering(all)).containsExactly("100.64.0.1", NodeWithPod.NODE);
    }

    private static ServicePortRules withoutPods(int port, Outside outside) {
        return new ServicePortRules(
                "shop/web:" + port + "/tcp", "tcp", "10.43.0.8", port, outside, List.of(), false, Optional.empty());
    }

    @Test
    void connectionsWithoutADestinationAreReset() {
        var rule = withoutPods(80, new Outside(Optional.of(31000), List.of(), List.of(), List.of(), false));
        hosts.load(
                "node",
                NftScript.whole(NftTableBuilder.table(
                        List.of(rule),
                        CONFIG,
                        BalancerScope.ALL,
                        FailFast.NONE,
                        List.of("10.42.0.77"),
                        new SyncCache<>())));
        hosts.load(
                "other",
                "table ip test { chain input { type filter hook input priority 0; ip protocol icmp drop; }; }");

        for (String address : List.of(NodeWithPod.NODE + ":31000", "10.42.0.77")) {
            assertThat(hosts.in("other", "sh", "-c", "curl -s --max-time 5 " + address + "; echo $?")
                            .strip())
                    .as("curl's status for " + address)
                    .isEqualTo("7");
        }
    }

    @Test
    void aLocalServiceWithoutALocalPodIsForwardedOnlyOnTheVirtualIp() {
        String virtual = "192.0.2.100";
        hosts.in("node", "ip", "address", "add", virtual + "/32", "dev", "eth0");
        var outside = new Outside(
                Optional.empty(), List.of(), List.of(NodeWithPod.NODE, virtual), List.of(), true, List.of(virtual));
        var rule = new ServicePortRules(
                "default/web:80/tcp",
                "tcp",
                "10.43.0.7",
                80,
                outside,
                List.of(new Backend(NodeWithPod.POD, 8080, false)),
                false,
                Optional.empty());
        hosts.load("node", NftScript.whole(NftTableBuilder.table(List.of(rule), CONFIG)));

        awaitServer("other", virtual);
        assertThat(answers("other", NodeWithPod.NODE)).isFalse();
    }

    @Test
    void aServiceWithoutPodsDoesNotRejectTheResponsesToTheNode() {
        awaitServer("node", NodeWithPod.POD + ":8080");
        var rule = withoutPods(80, new Outside(Optional.of(31000), List.of(), List.of(), List.of(), false));
        hosts.load("node", NftScript.whole(NftTableBuilder.table(List.of(rule), CONFIG)));

        hosts.in("node", "curl", "-sf", "--max-time", "5", "--local-port", "31000", NodeWithPod.POD + ":8080/BSD");
    }
}
