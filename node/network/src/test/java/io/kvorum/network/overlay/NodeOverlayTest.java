package io.kvorum.network.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.network.overlay.OverlayConfig.Backend;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Overlays of two nodes on two network namespaces, with real packets. */
@Tag("slow")
class NodeOverlayTest {
    private static final String A_CIDR = "10.42.0.0/24";
    private static final String B_CIDR = "10.42.1.0/24";
    private static final String A_HARDWARE = VxlanDevice.hardwareAddress("192.0.2.10", A_CIDR);

    private TwoHosts hosts;

    @BeforeEach
    void start() {
        assumeTrue(TwoHosts.possible(), "this machine cannot make network namespaces with VXLAN devices");
        hosts = new TwoHosts();
    }

    @AfterEach
    void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    private static String a() {
        return "a," + A_CIDR + ",192.0.2.10," + A_HARDWARE;
    }

    private static String b(String address) {
        return "b," + B_CIDR + "," + address + "," + VxlanDevice.hardwareAddress(address, B_CIDR);
    }

    @ParameterizedTest
    @EnumSource(names = {"VXLAN", "HOST_GATEWAY"})
    void podsOfTwoNodesReachEachOtherUntilANodeIsRemoved(Backend backend) {
        hosts.drive("a", backend, "192.0.2.10");
        hosts.drive("b", backend, "192.0.2.11");
        hosts.tell("a", a() + " " + b("192.0.2.11"));
        hosts.tell("b", a() + " " + b("192.0.2.11"));
        await("a way from a to b", this::reaches);

        hosts.tell("a", a());
        await("the end of the route", () -> !hosts.in("a", "ip", "route").contains(B_CIDR));
    }

    @Test
    void nodeCanRejoinWithAnotherAddress() {
        hosts.drive("a", Backend.VXLAN, "192.0.2.10");
        hosts.drive("b", Backend.VXLAN, "192.0.2.11");
        hosts.tell("a", a() + " " + b("192.0.2.11"));
        hosts.tell("b", a() + " " + b("192.0.2.11"));
        await("a way from a to b", this::reaches);

        hosts.in("b", "ip", "address", "delete", "192.0.2.11/24", "dev", "eth0");
        hosts.in("b", "ip", "address", "add", "192.0.2.21/24", "dev", "eth0");
        hosts.drive("b", Backend.VXLAN, "192.0.2.21");
        hosts.tell("b", a() + " " + b("192.0.2.21"));
        hosts.tell("a", a() + " " + b("192.0.2.21"));

        await("a way from a to b", this::reaches);
        assertThat(hosts.in("a", "bridge", "fdb", "show", "dev", "flannel.1"))
                .contains("192.0.2.21")
                .doesNotContain("192.0.2.11");
    }

    @Test
    void theDeviceMtuAllowsForTheVxlanHeader() {
        hosts.in("a", "ip", "link", "set", "eth0", "mtu", "1400");
        hosts.drive("a", Backend.VXLAN, "192.0.2.10");
        hosts.tell("a", a());

        await(
                "the device",
                () -> hosts.tryIn("a", "ip", "-d", "link", "show", "flannel.1")
                        .outcome()
                        .output()
                        .contains("mtu 1350"));
        assertThat(hosts.in("a", "ip", "-d", "link", "show", "flannel.1"))
                .contains("vxlan id 1")
                .contains("dstport 8472")
                .contains("nolearning")
                .contains(A_HARDWARE);
    }

    /** As after a kill, when a command of the previous process is still running. */
    @Test
    void aConcurrentlyCreatedDeviceIsAdopted() {
        hosts.in(
                "a",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                DeviceRace.class.getName(),
                "192.0.2.10",
                A_CIDR);

        assertThat(hosts.in("a", "ip", "address", "show", "dev", "flannel.1")).contains("10.42.0.0/32");
    }

    private boolean reaches() {
        return hosts.tryIn("a", "busybox", "ping", "-c", "1", "-W", "1", "-I", "10.42.0.1", "10.42.1.1")
                .outcome()
                .succeeded();
    }

    private static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + 20_000_000_000L;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(what).isLessThan(end);
            LockSupport.parkNanos(50_000_000);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"VXLAN", "HOST_GATEWAY"})
    void anInvalidNodeAffectsOnlyItsOwnRoute(Backend backend) {
        String nodes = String.join(
                " ",
                a(),
                b("192.0.2.11"),
                "c,10.42.1.0/25,192.0.2.12,02:00:00:00:00:0c",
                "d,192.0.2.8/30,192.0.2.13,02:00:00:00:00:0d",
                "e,10.42.4.0/24,192.0.2.14,01:00:5e:00:00:01",
                "f,10.42.5.0/24,239.1.1.1,02:00:00:00:00:0f",
                "g,10.42.6.0/24,198.51.100.1,00:00:00:00:00:00",
                "h,10.42.7.0/24,192.0.2.255,02:00:00:00:00:10",
                "aa,10.42.8.0/24,192.0.2.15,"
                        + VxlanDevice.hardwareAddress("192.0.2.11", B_CIDR).toUpperCase(Locale.ROOT));
        hosts.drive("a", backend, "192.0.2.10");
        hosts.drive("b", backend, "192.0.2.11");
        hosts.tell("a", nodes);
        hosts.tell("b", nodes);

        await("a route from a to b", this::reaches);
        assertThat(hosts.in("a", "ip", "route"))
                .doesNotContain("10.42.1.0/25", "192.0.2.8/30", "10.42.5.0", "10.42.6.0");
    }

    @Test
    void vxlanPacketsAreAcceptedOnlyFromNodes() {
        hosts.in(
                "a",
                "nft",
                "add table ip test; add chain ip test in { type filter hook prerouting priority 0; }; add rule ip test in iifname flannel.1 counter");
        // The firewall of b would send its packets from a second address.
        hosts.in("b", "ip", "address", "add", "192.0.2.100/32", "dev", "eth0");
        hosts.in(
                "b",
                "nft",
                "add table ip test; add chain ip test out { type nat hook postrouting priority 100; }; add rule ip test out oifname eth0 snat to 192.0.2.100");
        hosts.drive("a", Backend.VXLAN, "192.0.2.10");
        hosts.drive("b", Backend.VXLAN, "192.0.2.11");
        hosts.tell("a", a() + " " + b("192.0.2.11"));
        hosts.tell("b", a() + " " + b("192.0.2.11"));
        await("a packet from b", this::receivesFromB);

        hosts.tell("a", a());
        await("the loss of packets from b", () -> !receivesFromB());

        hosts.in("a", "nft", "flush chain ip kvorum-pods postrouting");
        hosts.drive("a", Backend.VXLAN, "192.0.2.10");
        await("the restart", () -> hosts.in("a", "nft", "list ruleset").contains("masquerade"));
        assertThat(receivesFromB()).as("before the Nodes are known").isFalse();

        hosts.tell("a", a() + " " + b("192.0.2.11"));
        await("a packet from b", this::receivesFromB);
    }

    private boolean receivesFromB() {
        String before = hosts.in("a", "nft", "list table ip test");
        hosts.tryIn("b", "busybox", "ping", "-c", "1", "-W", "1", "10.42.0.1");
        return !hosts.in("a", "nft", "list table ip test").equals(before);
    }

    @Test
    void aRenamedHostIsReachableWithAndWithoutItsOldNode() {
        String nodes = a() + " " + b("192.0.2.11");
        hosts.drive("a", Backend.VXLAN, "192.0.2.10");
        hosts.drive("b", Backend.VXLAN, "192.0.2.11");
        hosts.tell("a", nodes + " " + b("192.0.2.11").replace("b," + B_CIDR, "old,10.42.9.0/24"));
        hosts.tell("b", nodes);
        await("both routes", () -> reaches() && hosts.in("a", "ip", "route").contains("10.42.9.0"));

        hosts.tell("a", nodes);
        await("the removal of the route", () -> !hosts.in("a", "ip", "route").contains("10.42.9.0"));
        await("a route from a to b", this::reaches);
    }
}
