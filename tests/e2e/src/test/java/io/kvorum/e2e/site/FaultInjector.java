package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.HostFault;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.LoopDisk;
import java.time.Duration;
import java.util.List;

/** Applies faults to a site whose hosts have loop disks or DHCP. */
record FaultInjector(Lab lab, Site site, SiteNetwork network, ServerClocks clocks) implements FaultSource {
    /** Debian's nftables.service flushes all rules. */
    private static final String RELOAD = """
            if systemctl -q is-active firewalld; then firewall-cmd --reload
            elif grep -q ENABLED=yes /etc/ufw/ufw.conf; then ufw reload
            else systemctl restart nftables; fi
            """;

    @Override
    public void begin(Fault fault) {
        String host = fault.hosts().getFirst();
        switch (fault.kind()) {
            case POWER_ONE, POWER_TWO, POWER_ALL -> site.powerOff(fault.hosts());
            case REGISTRY_AWAY -> {
                site.registry().setAway(true);
                site.powerOff(fault.hosts());
            }
            case RESTART -> site.cluster().stop(host);
            case KILL -> signal(host, "KILL");
            case HANG -> signal(host, "STOP");
            case DISCONNECT -> lab.cut(host);
            case PARTITION -> lab.cut(host, Site.others(host).toArray(String[]::new));
            case PARTIAL_PARTITION -> lab.cut(host, fault.hosts().getLast());
            case FULL_DISK -> disk(host).fill();
            case CLOCK_JUMP -> clocks.setOffset(host, fault.clockOffset());
            case FINAL_REJECT, INPUT_DROP, WRONG_MTU, NO_NFT_EXPRESSIONS ->
                HostFault.valueOf(fault.kind().name()).begin(lab, host);
            case FILLING_DISK -> disk(host).fillExceptPercent(8);
            case LATE_DHCP, NEW_LEASES -> {
                site.powerOff(fault.hosts());
                network.bootBeforeTheRouter();
                // Hosts without a battery get the time only from the network.
                fault.hosts()
                        .forEach(each ->
                                clocks.setOffset(each, fault.clockOffset().abs().negated()));
            }
            case SWITCH_OFF -> lab.setSwitch(false);

            case FIREWALL_RELOAD -> site.run(host, RELOAD);
            case CLONE -> new OperatorActions(lab, site).startCopyOf(host);
            case SECOND_CLUSTER -> new OperatorActions(lab, site).createSecondCluster();
            case REINSTALL -> site.powerOff(fault.hosts());
            // They act at the end, after which pods may have other addresses.
            case NEW_LEASE, UDP_REBOOT, DOCKER -> {}
            default -> throw new IllegalArgumentException("needs installed hosts: " + fault);
        }
    }

    @Override
    public void end(Fault fault) {
        String host = fault.hosts().getFirst();
        switch (fault.kind()) {
            case POWER_ONE, POWER_TWO, POWER_ALL -> site.powerOn(fault.hosts());
            case REGISTRY_AWAY -> recoverWithoutRegistry(host);
            case RESTART, KILL -> {
                Await.until(
                        "the exit of the server",
                        Site.LIMIT,
                        () -> site.cluster().isService(host) || !site.cluster().isRunning(host));
                site.cluster().startAgain(host);
            }
            case HANG -> signal(host, "CONT");
            case DISCONNECT, PARTITION, PARTIAL_PARTITION -> lab.heal(host);
            case FULL_DISK, FILLING_DISK -> disk(host).free();
            case FINAL_REJECT, INPUT_DROP, WRONG_MTU, NO_NFT_EXPRESSIONS ->
                HostFault.valueOf(fault.kind().name()).end(lab, host);
            case CLOCK_JUMP -> clocks.setOffset(host, Duration.ZERO);
            case LATE_DHCP, NEW_LEASES -> {
                if (fault.kind() == Fault.Kind.NEW_LEASES) {
                    fault.hosts().forEach(network::changeLease);
                }
                lab.setDhcp(true);
                network.awaitLeases();
                fault.hosts().forEach(each -> clocks.setOffset(each, Duration.ZERO));
            }
            case SWITCH_OFF -> lab.setSwitch(true);
            case NEW_LEASE -> {
                network.changeLease(host);
                network.awaitLeases();
            }
            case UDP_REBOOT -> rebootUnderDatagrams(host);
            case DOCKER -> installDocker(host);
            case CLONE, SECOND_CLUSTER -> site.cluster().reinstall(OperatorActions.SPARE);
            case REINSTALL -> site.reinstall(host);
            case FIREWALL_RELOAD -> {}
            default -> throw new IllegalArgumentException("needs installed hosts: " + fault);
        }
    }

    private void recoverWithoutRegistry(String host) {
        try {
            site.powerOn(List.of(host));
            site.awaitComplete();
        } finally {
            site.registry().setAway(false);
        }
    }

    private void signal(String host, String name) {
        site.run(host, "kill -%s %s".formatted(name, site.cluster().pid(host)));
    }

    private void rebootUnderDatagrams(String host) {
        try (var device = new UdpDevice(lab, host)) {
            site.apply(device.manifest(site.cluster().nodeName(host)));
            device.awaitDatagrams();
            site.powerOff(List.of(host));
            site.powerOn(List.of(host));
            System.out.printf(
                    "   datagrams arrive %d ms after the pods' start%n",
                    device.awaitDatagrams().toMillis());
        }
        site.retry("delete", "daemonsets,services", "udp-514", "udp-30515", "--ignore-not-found");
    }

    private void installDocker(String host) {
        List<String> processes = site.processes(host);
        lab.equip(host, "docker");
        site.restart(host);
        assertThat(site.run(host, "readlink /run/k3s/bin/containerd /run/k3s/bin/runc"))
                .doesNotContain("/usr/");
        assertThat(site.processes(host)).containsAll(processes);
    }

    private LoopDisk disk(String host) {
        return new LoopDisk(lab, host, "/var/lib/rancher");
    }
}
