package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends real packets through a real firewall. */
@Tag("slow")
class HostFirewallTest {
    private NodeWithPod hosts;
    private HostFirewall firewall;

    @BeforeEach
    void start() {
        hosts = new NodeWithPod();
        firewall = new HostFirewall("10.42.0.0/16", hosts.place("node"));
    }

    @AfterEach
    void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    private boolean podReachesTheOther() {
        return hosts.succeeds("pod", "busybox", "ping", "-c", "1", "-W", "1", NodeWithPod.OTHER);
    }

    /** As with Docker or ufw on the host. */
    @Test
    void podTrafficPassesADefaultDropFirewall() {
        hosts.in("node", "iptables", "-P", "FORWARD", "DROP");
        assertThat(podReachesTheOther()).as("before").isFalse();

        firewall.ensure();

        assertThat(podReachesTheOther()).isTrue();
        assertThat(hosts.succeeds("other", "busybox", "ping", "-c", "1", "-W", "1", NodeWithPod.POD))
                .isTrue();
    }

    @Test
    void rulesRemovedByAFirewallReloadAreRestored() {
        firewall.ensure();
        hosts.in("node", "iptables", "-F");
        hosts.in("node", "iptables", "-X");
        hosts.in("node", "iptables", "-P", "FORWARD", "DROP");

        firewall.ensure();

        assertThat(podReachesTheOther()).isTrue();
    }

    @Test
    void administratorsDenyRulesStillApply() {
        hosts.in("node", "iptables", "-A", "FORWARD", "-d", NodeWithPod.OTHER, "-j", "REJECT");

        firewall.ensure();

        assertThat(podReachesTheOther()).isFalse();
    }

    @Test
    void rulesOfAFirewallEnabledLaterTakePrecedence() {
        firewall.ensure();
        hosts.in("node", "iptables", "-A", "FORWARD", "-d", NodeWithPod.OTHER, "-j", "REJECT");

        firewall.ensure();

        assertThat(podReachesTheOther()).isFalse();
    }

    /** The layouts of RHEL's iptables-services, and of ufw with a policy of reject. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "iptables -A FORWARD -j REJECT --reject-with icmp-host-prohibited",
                "iptables -I FORWARD -m comment --comment 'the rest' -j DROP",
                "iptables -N last; iptables -A last -j REJECT; iptables -A FORWARD -j last; iptables -A FORWARD -p gre -j ACCEPT"
            })
    void podTrafficPassesARuleThatRejectsAllOtherPackets(String rules) {
        firewall.ensure();
        hosts.in("node", "sh", "-ec", rules);

        firewall.ensure();

        assertThat(podReachesTheOther()).isTrue();
        assertThat(firewall.ensure()).as("another repair").isFalse();
    }

    @Test
    void restartDoesNotDuplicateRules() {
        firewall.ensure();
        String once = hosts.in("node", "iptables", "-S");

        new HostFirewall("10.42.0.0/16", hosts.place("node")).ensure();

        assertThat(hosts.in("node", "iptables", "-S")).isEqualTo(once).contains("-A FORWARD -j KVORUM-FORWARD");
    }

    /** Pods reach cluster DNS and the API server on the node itself, through their Services. */
    @Test
    void podsReachServicesOnTheNodeBehindAClosedFirewall() {
        hosts.in("node", "iptables", "-P", "INPUT", "DROP");
        hosts.load("node", """
                table ip services {
                  chain prerouting {
                    type nat hook prerouting priority dstnat; policy accept;
                    ip daddr 10.43.0.10 dnat to 10.42.0.1
                  }
                }
                """);

        firewall.ensure();

        assertThat(hosts.succeeds("pod", "busybox", "ping", "-c", "1", "-W", "1", "10.43.0.10"))
                .isTrue();
        assertThat(hosts.succeeds("pod", "busybox", "ping", "-c", "1", "-W", "1", "10.42.0.1"))
                .as("what no Service leads to the node")
                .isFalse();
    }
}
