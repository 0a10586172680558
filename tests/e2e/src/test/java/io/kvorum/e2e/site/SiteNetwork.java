package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Lab;
import java.time.Instant;

/** The router, switch and other software of a site whose lab has DHCP. Not thread-safe. */
final class SiteNetwork {
    /** The clients of h1, h2 and h3, and again from h4 on. */
    static final String CLIENTS = System.getProperty("site.clients", "dhcpcd,networkd,networkmanager");

    private final Lab lab;
    private final Site site;
    private int nextNumber = 21;

    SiteNetwork(Lab lab, Site site) {
        this.lab = lab;
        this.site = site;
    }

    /** Call it before the servers start. */
    void equipHosts() {
        lab.equip("h1", "second-interface");
        lab.equip("h2", "resolved");
        lab.equip("h2", "second-interface");
        Site.HOSTS.forEach(this::awaitLease);
    }

    /** Enables a firewall with the commands that {@code k3s check-config} prints for it. */
    void enableFirewall(String host, String firewall) {
        lab.equip(host, firewall);
        String advice = site.cluster()
                .command(host, "k3s", "check-config")
                .out()
                .lines()
                .filter(line -> line.matches("warning +" + firewall + " .*"))
                .findFirst()
                .orElseThrow();
        site.run(host, advice.substring(advice.indexOf("run: ") + "run: ".length()));
    }

    /** Powers on all hosts while the DHCP server is off. */
    void bootBeforeTheRouter() {
        lab.setDhcp(false);
        site.powerOn(Site.HOSTS);
    }

    void changeLease(String host) {
        lab.lease(host, nextNumber);
        nextNumber = nextNumber == 99 ? 21 : nextNumber + 1;
    }

    /** Returns when the host has the address that the DHCP server offers it. */
    Instant awaitLease(String host) {
        // Await's pauses are too long for a measurement.
        site.run(host, "until [ -n \"$(ip -o address show to %s)\" ]; do sleep 0.1; done".formatted(lab.address(host)));
        return Instant.now();
    }

    /** Returns when the last host got its lease, and points kubectl at the present addresses. */
    Instant awaitLeases() {
        Site.HOSTS.forEach(this::awaitLease);
        Instant leased = Instant.now();
        Site.HOSTS.forEach(host -> site.cluster().pointAt(host, lab.address(host)));
        return leased;
    }
}
