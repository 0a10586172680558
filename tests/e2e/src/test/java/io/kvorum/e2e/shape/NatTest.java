package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes that do not reach each other at their internal addresses. */
class NatTest {
    @RegisterExtension
    private final Lab lab = new Lab("shpn", "10.95.21", 2);

    private final EchoPods site = new EchoPods(lab);

    @Test
    @Tag("shapes")
    void nodesBehindOneToOneNatUseTheExternalIpOrTheAnnotation() {
        startServerBehindNat("vxlan");
        translate("h2", "ip daddr NET.112 dnat to NET.12", "snat to NET.112");
        site.startAgent("h2", "https://" + lab.subnet() + ".111:6443");
        site.deploy("h1", "h2");

        site.run("kubectl annotate node h2 flannel.alpha.coreos.com/public-ip-overwrite=" + lab.subnet() + ".112");

        site.awaitConnected("h1", "h2");
        assertThat(site.field("endpointslice kubernetes", ".endpoints[*].addresses[*]"))
                .containsExactly(lab.subnet() + ".111");
    }

    @Test
    void anAgentWithOnlyOutboundConnectionsHasLogsExecAndPodTraffic() {
        checkOutboundOnlyAgent();
    }

    private void checkOutboundOnlyAgent() {
        startServerBehindNat("wireguard-native");
        translate("h2", "ip daddr NET.112 drop", "meta l4proto { tcp, udp } snat to NET.112:20000-29999");
        site.startAgent("h2", "https://" + lab.subnet() + ".111:6443");
        site.deploy("h1", "h2");

        site.awaitConnected("h1", "h2");
        assertThat(site.await("h1", "kubectl logs h2")).isEqualTo("started");
    }

    @Test
    @Tag("shapes")
    void anAgentKeepsItsTunnelIfTheAdvertisedAddressIsUnreachable() {
        site.cluster.addFlag("--advertise-address=" + lab.address("h1"));
        checkOutboundOnlyAgent();
    }

    @Test
    @Tag("shapes")
    void thePodNetworkReturnsWithItsVpnDevice() {
        List.of(1, 2).forEach(this::createVpn);
        site.cluster.form(List.of("h1"));
        site.startAgent("h2", lab.url("h1"));
        site.deploy("h1", "h2");
        site.awaitConnected("h1", "h2");

        site.on("h2", "ip link delete vpn0");
        createVpn(2);

        site.await(
                "h1",
                "kubectl annotate --overwrite node h2 example.com/beat=$RANDOM; "
                        + EchoPods.wget("h1", site.podAddresses("h2").getFirst(), 80));
        assertThat(site.log("h2")).contains("restored a part of the pod network");
    }

    private void createVpn(int number) {
        site.configure("h" + number, "flannel-iface: vpn0\ntls-san: " + lab.address("h1"));
        site.on(
                "h" + number,
                "ip link add vpn0 up mtu 1280 type vxlan id 77 dstport 4790 remote %s; ip address add %s.%d/30 dev vpn0"
                        .formatted(lab.address("h" + (3 - number)), lab.subnet(), 192 + number));
    }

    private void startServerBehindNat(String backend) {
        translate("h1", "ip daddr NET.111 dnat to NET.11", "snat to NET.111");
        site.cluster.start(
                "h1",
                List.of(
                        "--node-external-ip=" + lab.subnet() + ".111",
                        "--flannel-external-ip",
                        "--flannel-backend=" + backend));
        site.await("h1", "kubectl get node h1");
    }

    /** Acts as the host's router. Its public address ends in 11N, and is on none of its interfaces. */
    private void translate(String host, String inbound, String outbound) {
        site.on(
                host,
                """
                ip route add local NET.11DIGIT dev eth0
                nft -f - <<END
                table ip router {
                  chain private { type filter hook prerouting priority raw; iifname eth0 ip daddr NET.1DIGIT drop; }
                  chain inbound { type nat hook prerouting priority -150; %s; }
                  chain outbound { type nat hook postrouting priority 50; oifname eth0 %s; }
                }
                END
                """.formatted(inbound, outbound).replace("NET", lab.subnet()).replace("DIGIT", host.substring(1)));
    }
}
