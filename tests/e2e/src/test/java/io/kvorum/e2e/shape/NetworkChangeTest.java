package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The procedures of docs/reference/network-options.md that change the network of a running cluster. */
@Tag("shapes")
class NetworkChangeTest {
    @RegisterExtension
    private final Lab lab =
            new Lab("shpc", "10.95.20", 3).withNetwork(NetworkShape.DUAL).withNetwork(NetworkShape.IPV4);

    private final EchoPods site = new EchoPods(lab);

    @Test
    void aClusterAddsIpv6AndThenSwitchesToWireGuardOneNodeAtATime() {
        site.cluster.form(List.of("h1", "h2"));
        site.startAgent("h3", lab.url("h1"));
        site.deploy("h1", "h3");
        List<String> before = site.podAddresses("h3");
        String ranges = "cluster-cidr: 10.42.0.0/16,fd42::/56\nservice-cidr: 10.43.0.0/16,fd43::/112";

        restartEach(ranges, () -> site.awaitConnected("h1", "h3"));

        assertThat(site.podAddresses("h3")).isEqualTo(before);
        List.of("h1", "h2", "h3")
                .forEach(host -> site.await(
                        host, "grep fd42 " + EchoPods.DATA + "/agent/etc/cni/net.d/*; ip link show flannel-v6.1"));
        site.await("h1", "kubectl delete pods --all");
        site.deploy("h1", "h3");
        site.await(
                "h1",
                "kubectl patch service echo-h1 echo-h3 -p '{\"spec\": {\"ipFamilyPolicy\": \"PreferDualStack\", \"ipFamilies\": [\"IPv4\", \"IPv6\"]}}'");
        assertThat(List.of(
                        site.podAddresses("h3"),
                        site.clusterIps("h3"),
                        site.field("servicecidr kubernetes", ".spec.cidrs[*]"),
                        site.field("-n kube-system service kube-dns", ".spec.clusterIPs[*]")))
                .allMatch(all -> all.size() == 2);
        site.awaitConnected("h1", "h3");

        restartEach(ranges + "\nflannel-backend: wireguard-native", () -> {});

        site.awaitConnected("h1", "h3");
        assertThat(site.capture("h3", () -> site.awaitConnected("h1", "h3")))
                .isNotEmpty()
                .doesNotContain("pod-h");
        assertThat(site.on("h3", "ip link")).doesNotContain("flannel.1", "flannel-v6.1");
        // The pods still have the MTU of VXLAN.
        site.podAddresses("h3")
                .forEach(address -> site.await("h1", EchoPods.wget("h1", address, 80) + "large >/dev/null"));
    }

    private void restartEach(String configuration, Runnable check) {
        for (String server : List.of("h1", "h2")) {
            site.configure(server, configuration);
            site.cluster.stop(server);
            site.cluster.startAgain(server);
            site.cluster.awaitReady(server);
            check.run();
        }
        site.cluster.stop("h3");
        site.startAgent("h3", lab.url("h1"));
        check.run();
    }
}
