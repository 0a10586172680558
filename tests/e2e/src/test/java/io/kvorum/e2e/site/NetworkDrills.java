package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/** The drills that need a lab with DHCP. Each starts with a complete site and, except for the agent's, ends with one. */
record NetworkDrills(Lab lab, Site site, SiteNetwork network, ResultTable table) {
    private static final Duration ROUTER_BOOT = Duration.ofSeconds(90);
    private static final Duration SWITCH_OUTAGE = Duration.ofSeconds(60);
    private static final Duration STABLE = Duration.ofSeconds(3);
    private static final List<Target> TARGETS = List.of(Target.INGRESS, Target.SERVICE);

    void dhcpIsLate() {
        loseAllPower("all lose power and DHCP returns 90 s after them", () -> {});
    }

    void allGetNewAddresses() {
        loseAllPower("the same, and every host gets another address", () -> Site.HOSTS.forEach(network::changeLease));
    }

    private void loseAllPower(String event, Runnable atTheRouter) {
        site.powerOff(Site.HOSTS);
        network.bootBeforeTheRouter();
        atTheRouter.run();
        Site.pause(ROUTER_BOOT);
        lab.flushNeighbors();
        measure(event + ", from the last lease", site.virtualIp(), TARGETS, () -> {
            lab.setDhcp(true);
            return network.awaitLeases();
        });
        site.awaitComplete();
    }

    void addressOfAServerChanges() {
        changeAddress("server", site.hostsOf("single").getFirst());
        network.awaitLeases();
        site.awaitComplete();
    }

    void addressOfAnAgentChanges() {
        String host = Drills.NEW_HOST;
        network.awaitLease(host);
        lab.spawn(
                host,
                "kvorum",
                Distribution.command(
                        "k3s",
                        "agent",
                        "--server",
                        lab.url("h1"),
                        "--token",
                        site.cluster().token("h1")));
        site.retry("wait", "--for=condition=Ready", "node/" + host);
        site.retry(
                "patch",
                "deployment",
                "single",
                "-p",
                "{\"spec\":{\"template\":{\"spec\":{\"nodeName\":\"%s\"}}}}".formatted(host));
        Await.until(
                "the single replica on the agent",
                Site.LIMIT,
                () -> site.hostsOf("single").equals(List.of(host))
                        && Target.SINGLE.request(lab.address(host), STABLE).isEmpty());
        changeAddress("agent", host);
    }

    /** The single replica runs on the host, and edge failover may move it meanwhile. */
    private void changeAddress(String role, String host) {
        network.changeLease(host);
        measure(
                "the address of a running %s changes, at its new address".formatted(role),
                lab.address(host),
                List.of(Target.SERVICE, Target.SINGLE),
                () -> network.awaitLease(host));
    }

    void switchIsOff() {
        lab.setSwitch(false);
        Site.pause(SWITCH_OUTAGE);
        measure("the switch is off for 60 s, from its return", site.virtualIp(), TARGETS, () -> {
            Instant returned = Instant.now();
            lab.setSwitch(true);
            System.out.printf(
                    "     the last lease came after %d ms%n",
                    Duration.between(returned, network.awaitLeases()).toMillis());
            return returned;
        });
        site.awaitComplete();
    }

    void nodeRebootsWhileADeviceSends() {
        try (var device = new UdpDevice(lab, "h2")) {
            site.apply(device.manifest());
            device.awaitDatagrams();
            site.powerOff(List.of("h2"));
            site.powerOn(List.of("h2"));
            table.add("a node reboots while a UDP device sends: from its pod's start", device.awaitDatagrams());
        }
        site.awaitComplete();
    }

    /** Records the time from the instant that the action returns to the end of each target's last outage. */
    private void measure(String event, String address, List<Target> targets, Supplier<Instant> action) {
        Instant begun = Instant.now();
        try (var client = new Client(address, Duration.ofMillis(100), Duration.ofSeconds(1))) {
            Instant start = action.get();
            Await.until(
                    "the recovery after: " + event,
                    Site.LIMIT,
                    () -> targets.stream().allMatch(target -> client.isStable(target, start, STABLE)));
            for (Target target : targets) {
                List<Outage> outages = client.outages(target, begun);
                Duration time = outages.isEmpty()
                        ? Duration.ZERO
                        : Duration.between(start, outages.getLast().end());
                System.out.printf("   %s %s: %s after %d ms%n", start, event, target, time.toMillis());
                table.add(event + ": " + target, time.isNegative() ? Duration.ZERO : time);
            }
        }
    }
}
