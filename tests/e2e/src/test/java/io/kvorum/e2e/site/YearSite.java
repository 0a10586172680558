package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.SystemdHosts;
import io.kvorum.e2e.unattended.ReleaseServer;
import io.kvorum.e2e.unattended.UnattendedSite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A site of identical, installed and hardened hosts, whose date advances by two years. Only the JVMs get that date, so it begins in the
 * past: kubectl and Traefik then accept every certificate that is issued after the first year. Not thread-safe.
 */
final class YearSite implements FaultSource, AutoCloseable {
    static final int JUMPS = 6;

    private static final Duration JUMP = Duration.ofDays(60);
    /** The site's time without power after its formation, which is longer than the life of its certificates. */
    private static final Duration STORAGE = Duration.ofDays(370);

    private static final String SPARE = OperatorActions.SPARE;
    private static final List<String> ALL_HOSTS = List.of("h1", "h2", "h3", SPARE);
    private static final String PRELOAD = "LD_PRELOAD=" + ServerClocks.INSTALLED;

    private final SystemdHosts hosts;
    private final Lab lab;
    private final Site site;
    private final Receiver receiver;
    private final UnattendedSite depot;
    private final ReleaseServer releases;
    private final HardenedSite hardened;
    private final SiteNetwork network;
    private final ServerClocks clocks;
    private final FaultInjector injector;
    private final Records records;
    private int jumps;
    private int retention = 10;
    /** The version of the running upgrade, or the name of the Node that is being replaced. */
    private String subject = "";
    /** The hosts' releases before the running upgrade. They differ if a host was reinstalled after an upgrade. */
    private Set<String> previousReleases = Set.of();

    YearSite(SystemdHosts hosts, Site site, Receiver receiver) throws IOException {
        this.hosts = hosts;
        this.lab = hosts.lab();
        this.site = site;
        this.receiver = receiver;
        this.depot = new UnattendedSite(hosts);
        this.releases = new ReleaseServer(lab, hosts.releases());
        this.hardened = new HardenedSite(lab, site);
        this.network = new SiteNetwork(lab, site);
        this.clocks = new ServerClocks(lab);
        this.injector = new FaultInjector(lab, site, network, clocks);
        this.records = new Records(site);
    }

    void start() throws IOException {
        network.equipHosts();
        site.cluster().addVariable("LD_PRELOAD", ServerClocks.INSTALLED);
        for (String host : ALL_HOSTS) {
            clocks.equip(host);
        }
        lab.equip("h1", "usb-disk");
        lab.equip(SPARE, "usb-disk");
        Site.HOSTS.forEach(this::install);
        Site.HOSTS.forEach(site.cluster()::useService);
        network.enableFirewall("h1", "ufw");
        network.enableFirewall("h3", "firewalld");

        bootAt(date().minus(STORAGE));
        Site.HOSTS.forEach(host -> depot.await(host, "systemctl is-active k3s && echo ready", "ready"));
        Await.until(
                "three voters",
                UnattendedSite.LIMIT,
                () -> attempt("h1", "k3s status -o json").out().matches("(?s).*\"reachableVoters\" : 3.*"),
                () -> attempt("h1", "k3s status").toString());
        bootAt(date());
        Site.HOSTS.forEach(site.cluster()::awaitReady);

        hardened.admitApplication();
        // While a server starts on the same CPUs, a lookup can take longer than the benchmark allows.
        site.deploy(manifest -> manifest.replace("resolver_timeout 500ms", "resolver_timeout 2s"));
        site.awaitComplete();
        records.start();
    }

    private void install(String host) {
        depot.install(host, releases);
        hardened.configure(host);
        site.registry().configure(host);
        // A device sends to a node port, which the hardened settings restrict to loopback.
        site.run(host, """
            sed -i /^edge-failover:/d /etc/rancher/k3s/config.yaml
            cat >/etc/rancher/k3s/config.yaml.d/site.yaml <<END
            backup-target: [peers, /mnt/usb]
            backup-restore-replaced: true
            notify-url: [%s]
            kubelet-arg+: [eviction-pressure-transition-period=10s]
            kube-proxy-arg: [nodeport-addresses=0.0.0.0/0]
            END
            """.formatted(receiver.url()));
        finishInstallation(host);
    }

    private void finishInstallation(String host) {
        site.run(host, "echo %s >>/etc/default/k3s; sync -f /var/lib/rancher".formatted(PRELOAD));
    }

    private Duration date() {
        return JUMP.multipliedBy(jumps - (long) JUMPS);
    }

    private void bootAt(Duration date) {
        clocks.storeDate(ALL_HOSTS, date);
        ALL_HOSTS.forEach(host -> site.run(host, "sync -f /var/lib/rancher"));
        site.powerOff(Site.HOSTS);
        lab.powerOff(SPARE);
        lab.powerOn(SPARE);
        site.powerOn(Site.HOSTS);
    }

    int jumps() {
        return jumps;
    }

    @Override
    public void begin(Fault fault) {
        records.appendLine();
        String host = fault.hosts().getFirst();
        switch (fault.kind()) {
            case IDLE -> {}
            case DATE_JUMP -> advanceDate();
            case RESTORE_DRILL -> restoreOnSpare(saveBackup(), "--drill");
            case SITE_SETTING -> run(host, "k3s site set backup-retention=" + ++retention);
            case UPGRADE -> upgrade(host);
            case FAILED_UPGRADE ->
                expectRollback(releases.publishFailingOn(
                        site.run(host, "cat /etc/rancher/node/id").strip()));
            case HARMFUL_UPGRADE -> expectRollback(releases.publishWithoutPodNetwork());
            case INTERRUPTED_UPGRADE -> {
                previousReleases = depot.releases();
                subject = releases.publishVariant("");
                run(host, "k3s upgrade --no-wait --version " + subject);
            }
            case REINSTALL -> erase(host);
            default -> injector.begin(fault);
        }
    }

    @Override
    public void end(Fault fault) {
        String host = fault.hosts().getFirst();
        switch (fault.kind()) {
            case IDLE, DATE_JUMP, SITE_SETTING, UPGRADE, FAILED_UPGRADE, HARMFUL_UPGRADE -> {}
            case RESTORE_DRILL -> {
                depot.uninstall(SPARE);
                site.cluster().reinstall(SPARE);
            }
            case INTERRUPTED_UPGRADE -> interruptUpgrade(host);
            case REINSTALL -> {
                site.powerOn(List.of(host));
                lab.heal(host);
                depot.await(Site.others(host).getFirst(), "kubectl get node %s 2>&1".formatted(subject), "NotFound");
                site.cluster().awaitReady(host);
            }
            default -> injector.end(fault);
        }
    }

    /** A backup that a fault has interrupted fails minutes later, during another step. This one waits for it, and clears its problem. */
    @Override
    public void followUp(Fault fault) {
        if (!fault.kind().isRoutine()) {
            saveBackup();
        }
    }

    void checkRecords() {
        records.checkComplete();
    }

    /** Destroys the site, and restores it from the target and the token. */
    void checkLastBackup() {
        records.appendLine();
        Set<String> saved = saveBackup();
        records.close();
        site.powerOff(Site.HOSTS);
        restoreOnSpare(saved, "");
        System.out.printf(
                "%d records restored, after %d days%n",
                saved.size(), STORAGE.plus(JUMP.multipliedBy(jumps)).toDays());
    }

    private void advanceDate() {
        jumps++;
        clocks.storeDate(ALL_HOSTS, date());
        ALL_HOSTS.forEach(host -> clocks.setOffset(host, Duration.ZERO));
    }

    /** Returns the records that the backup must contain. Retries, because a scheduled backup may be running. */
    private Set<String> saveBackup() {
        Set<String> saved = records.acknowledged();
        depot.await("h1", PRELOAD + " k3s backup save && echo finished", "finished");
        return saved;
    }

    private void restoreOnSpare(Set<String> expected, String flag) {
        depot.installWithoutConfiguration(SPARE, releases);
        finishInstallation(SPARE);
        run(SPARE, "k3s backup restore --backup-target /mnt/usb --token %s %s".formatted(UnattendedSite.TOKEN, flag));
        run(SPARE, "systemctl start --no-block k3s");
        String listing = "kubectl %s; kubectl %s"
                .formatted(String.join(" ", Records.LIST_SECRETS), String.join(" ", Records.LIST_LINES));
        Await.until(
                "all records on the restored host",
                Site.LIMIT,
                () -> Set.copyOf(attempt(SPARE, listing).out().lines().toList()).containsAll(expected),
                () -> attempt(SPARE, "kubectl get pods -o wide; k3s status") + hosts.journal(SPARE));
    }

    private void upgrade(String host) {
        String version = releases.publishVariant("");
        run(host, "k3s upgrade --version " + version);
        assertThat(depot.releases()).containsExactly(ReleaseServer.hashOf(version));
    }

    private void expectRollback(String version) {
        Set<String> before = depot.releases();
        Shell.Outcome upgrade = attempt("h1", "k3s upgrade --version " + version);
        assertThat(upgrade.out()).as(upgrade.err()).contains("the nodes run as before");
        assertThat(depot.releases()).isEqualTo(before);
        acknowledgeFailedUpgrade(version);
    }

    private void interruptUpgrade(String host) {
        site.powerOff(List.of(host));
        site.powerOn(List.of(host));
        depot.await(host, "k3s upgrade --status | grep -E 'is complete|run as before'", subject);
        if (attempt(host, "k3s upgrade --status").exitCode() == 0) {
            assertThat(depot.releases()).containsExactly(ReleaseServer.hashOf(subject));
        } else {
            acknowledgeFailedUpgrade(subject);
            assertThat(depot.releases()).isEqualTo(previousReleases);
        }
    }

    private void acknowledgeFailedUpgrade(String version) {
        Await.until(
                "a notification of " + version,
                Site.LIMIT,
                () -> receiver.notifications().stream()
                        .anyMatch(each -> each.problems().toString().contains(version)));
        run("h1", "k3s status --acknowledge UpgradeFailed/" + version);
    }

    /** Leaves a blank host that is off. A local volume survives only in the backup. */
    private void erase(String host) {
        subject = site.cluster().nodeName(host);
        saveBackup();
        // The host must still reach the release.
        lab.cut(host, Site.others(host).toArray(String[]::new));
        depot.uninstall(host);
        install(host);
        site.powerOff(List.of(host));
    }

    private String run(String host, String script) {
        return attempt(host, script).expectSuccess();
    }

    private Shell.Outcome attempt(String host, String script) {
        return hosts.tryRoot(host, UnattendedSite.LIMIT, "export %s; %s".formatted(PRELOAD, script));
    }

    @Override
    public void close() {
        records.close();
        releases.close();
    }
}
