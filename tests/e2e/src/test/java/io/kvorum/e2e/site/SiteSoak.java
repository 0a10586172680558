package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Applies seeded random faults to a site, one at a time; {@code ./dev test soak} runs it. The first round has every kind of fault. Later
 * rounds never stop one of the servers, so that its leaks accumulate. With {@code --quiet}, it applies no fault and expects no alarm.
 */
class SiteSoak {
    private static final Duration LENGTH = Duration.ofMinutes(Integer.getInteger("site.minutes", 60));
    private static final long SEED = Long.getLong("test.seed", new Random().nextInt(Integer.MAX_VALUE));
    private static final Pattern ONLY = Pattern.compile(System.getProperty("site.only", ""), Pattern.CASE_INSENSITIVE);
    private static final boolean HAS_DHCP = Boolean.getBoolean("site.dhcp");
    private static final boolean IS_YEAR = Boolean.getBoolean("site.year");
    private static final boolean IS_HARDENED = !HAS_DHCP
            && !IS_YEAR
            && (Boolean.getBoolean("site.hardened") || (Boolean.getBoolean("site.alternate") && SEED % 2 == 1));
    private static final boolean IS_QUIET = Boolean.getBoolean("site.quiet");
    private static final boolean IS_BUSY = Boolean.getBoolean("site.busy");
    private static final Duration NOTIFIABLE = Duration.ofSeconds(90);
    private static final Duration NOTIFICATION_LIMIT = Duration.ofMinutes(2);
    private static final Duration STABLE = Duration.ofSeconds(10);

    private static final SystemdHosts INSTALLED_HOSTS = new SystemdHosts("year", "10.182.3", Site.LAB_HOSTS)
            .withDhcp(SiteNetwork.CLIENTS)
            .withLoopDisks();
    private static final Lab lab = (IS_YEAR ? INSTALLED_HOSTS.lab() : newLab()).withoutImages();

    @RegisterExtension
    private static final Extension hosts = IS_YEAR ? INSTALLED_HOSTS : lab;

    private final Site site = new Site(lab);
    private final HardenedSite hardened = new HardenedSite(lab, site);
    private final InstantSource clock = InstantSource.system();
    private final ResourceUsage usage = new ResourceUsage();
    private final List<String> violations = new ArrayList<>();
    private int faults;
    private int longOutages;

    private static Lab newLab() {
        return HAS_DHCP
                ? new Lab("dsoak", "10.182.2", Site.LAB_HOSTS).withDhcp(SiteNetwork.CLIENTS)
                : (IS_HARDENED
                                ? new Lab("hard", "10.182.1", Site.LAB_HOSTS)
                                : new Lab("soak", "10.182.0", Site.LAB_HOSTS))
                        .withLoopDisks()
                        .withNetwork(IS_HARDENED ? NetworkShape.DUAL_WIREGUARD : NetworkShape.IPV4);
    }

    @Test
    void applicationRecoversOutagesAreNotifiedAndUsageDoesNotGrow() throws IOException {
        System.out.printf(
                "./dev test soak --only %s --seed %d -- -Dsite.minutes=%d%n",
                IS_YEAR ? "year" : HAS_DHCP ? "dhcp" : IS_HARDENED ? "hardened" : IS_QUIET ? "quiet" : "faults",
                SEED,
                LENGTH.toMinutes());
        assertThat(Fault.Kind.values()).as("the kinds that --only selects from").anyMatch(SiteSoak::isSelected);
        site.startRegistry();
        try (var receiver = new Receiver(lab)) {
            if (IS_YEAR) {
                runYear(receiver);
            } else {
                run(receiver);
            }
        }
        if (!IS_QUIET && !usage.hasEnoughSamples()) {
            Consumer<String> output = LENGTH.toHours() > 0 && !IS_YEAR ? this::report : System.out::println;
            output.accept("no server ran long enough to check the growth of its resource usage");
        }
        System.out.printf(
                "%d faults, %d with an outage over 90 s, %d violations%n", faults, longOutages, violations.size());
        lab.keepLogs("soak-" + SEED);
        assertThat(violations).as("violations with seed %d", SEED).isEmpty();
        if (IS_HARDENED) {
            hardened.checkBackups();
        }
    }

    private void run(Receiver receiver) {
        var network = new SiteNetwork(lab, site);
        var injector = new FaultInjector(lab, site, network, ServerClocks.install(lab, site.cluster()));
        site.cluster().addFlag(receiver.flag());
        // By default, a node rejects pods for five minutes after its disk was full.
        site.cluster().addFlag("--kubelet-arg=eviction-pressure-transition-period=10s");
        if (IS_HARDENED) {
            hardened.start();
        } else if (HAS_DHCP) {
            network.equipHosts();
            site.startServers();
            network.enableFirewall("h1", "ufw");
            network.enableFirewall("h3", "firewalld");
        } else {
            site.startServers();
        }
        site.deploy();
        site.awaitComplete();
        // The fixture does not sync the files that it writes.
        Site.HOSTS.forEach(host -> site.run(host, "sync -f /var/lib/rancher"));
        if (IS_QUIET) {
            expectNoAlarm(receiver);
        } else {
            forEachFault(fault -> apply(fault, injector, receiver));
        }
        usage.growth().forEach(this::report);
    }

    private void runYear(Receiver receiver) throws IOException {
        try (var year = new YearSite(INSTALLED_HOSTS, site, receiver)) {
            year.start();
            awaitHealthy();
            if (IS_QUIET) {
                expectNoAlarm(receiver);
            } else {
                applyFaultsAndJumps(year, receiver);
            }
            // A violation keeps the hosts' logs, which the restore deletes.
            usage.growth().forEach(this::report);
            check("the last backup", year::checkLastBackup);
        }
    }

    /** Spreads the jumps of the date over the test's length. */
    private void applyFaultsAndJumps(YearSite year, Receiver receiver) {
        Instant start = clock.instant();
        Consumer<Fault> step = fault -> {
            apply(fault, year, receiver);
            check(fault.toString(), year::checkRecords);
        };
        var jump = new Fault(Fault.Kind.DATE_JUMP, Site.HOSTS, Duration.ofSeconds(45), Duration.ZERO);
        forEachFault(fault -> {
            Instant due = start.plus(LENGTH.dividedBy(YearSite.JUMPS).multipliedBy(year.jumps()));
            if (isSelected(jump.kind())
                    && year.jumps() < YearSite.JUMPS
                    && clock.instant().isAfter(due)) {
                step.accept(jump);
            }
            if (fault.kind() != jump.kind()) {
                step.accept(fault);
            }
        });
    }

    private void check(String subject, Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError | RuntimeException e) {
            report(subject + ": " + e);
        }
    }

    private void expectNoAlarm(Receiver receiver) {
        awaitHealthy();
        Instant start = clock.instant();
        Instant end = start.plus(LENGTH);
        for (int i = 0; IS_BUSY && i < Runtime.getRuntime().availableProcessors(); i++) {
            Thread.ofPlatform().daemon().start(() -> {
                while (clock.instant().isBefore(end)) {
                    Thread.onSpinWait();
                }
            });
        }
        try (var observer = new HealthObserver(lab, List.of())) {
            Site.pause(LENGTH);
            List<HealthObserver.Sample> alarms = observer.samples().stream()
                    .filter(sample -> !sample.isHealthy())
                    .toList();
            alarms.forEach(alarm -> System.out.println("   " + alarm));
            System.out.printf(
                    "%d of %d statuses were not healthy%n",
                    alarms.size(), observer.samples().size());
            assertThat(observer.samples()).isNotEmpty();
            alarms.stream().findFirst().ifPresent(alarm -> report("false alarm: " + alarm));
        }
        receiver.notifications().stream()
                .filter(each -> each.received().isAfter(start) && each.reportsFailure())
                .findFirst()
                .ifPresent(alarm -> report("false alarm: " + alarm));
    }

    private void awaitHealthy() {
        Await.until(
                "a healthy status",
                Site.LIMIT,
                () -> site.cluster().command("h1", "k3s", "status").exitCode() == 0,
                () -> site.cluster().command("h1", "k3s", "status").out());
    }

    private static boolean isSelected(Fault.Kind kind) {
        return (IS_YEAR || kind.isPossible(HAS_DHCP))
                && !(IS_HARDENED && kind.isOperatorAction())
                // The hardened settings include AlwaysPullImages.
                && !((IS_HARDENED || IS_YEAR) && kind == Fault.Kind.REGISTRY_AWAY)
                && ONLY.matcher(kind.name()).find();
    }

    /** The witness has no pod network that such a fault could break. */
    private static boolean sparesTheWitness(Fault fault) {
        return IS_HARDENED
                && fault.kind().isSilent()
                && fault.kind() != Fault.Kind.FILLING_DISK
                && fault.hosts().contains("h3");
    }

    private void forEachFault(Consumer<Fault> action) {
        var random = new Random(SEED);
        List<String> stoppable = Site.others(Site.HOSTS.get(random.nextInt(Site.HOSTS.size())));
        Instant end = clock.instant().plus(LENGTH);
        List<Fault> round = Fault.round(random, Site.HOSTS);
        boolean mustFinishRound = IS_YEAR && LENGTH.toHours() >= 2;
        while (clock.instant().isBefore(end) && round.stream().map(Fault::kind).anyMatch(SiteSoak::isSelected)) {
            for (Fault fault : round) {
                if (isSelected(fault.kind())
                        && !sparesTheWitness(fault)
                        && (mustFinishRound || clock.instant().isBefore(end))) {
                    action.accept(fault);
                }
            }
            round = Fault.round(random, stoppable);
            mustFinishRound = false;
        }
    }

    private void apply(Fault fault, FaultSource injector, Receiver receiver) {
        Instant start = clock.instant();
        System.out.printf("== %s fault %d: %s; the virtual IP is on %s%n", start, ++faults, fault, site.holders());
        List<String> nodes =
                fault.hosts().stream().map(site.cluster()::nodeName).toList();
        try (var client = new Client(site.virtualIp(), Duration.ofSeconds(1), Duration.ofSeconds(3));
                var observer = new HealthObserver(lab, site.pods("traefik"))) {
            Instant repaired;
            try {
                injector.begin(fault);
                Site.pause(fault.length());
            } catch (AssertionError | RuntimeException e) {
                // A failure of the repair would hide it.
                System.out.println("   failed to apply the fault: " + e);
                throw e;
            } finally {
                repaired = clock.instant();
                injector.end(fault);
            }
            awaitRecovery(client);
            checkContinuity(fault, client, start);
            checkStatus(
                    new FalseGreenRule(fault, nodes, repaired, observer.samples(), receiver),
                    observer.insideOutages(repaired),
                    client,
                    start);
            injector.followUp(fault);
            awaitHealthy();
            checkNotifications(client, start, receiver);
            checkFalseAlarms(fault, observer.samples(), start, receiver);
            if (fault.kind() == Fault.Kind.POWER_ALL) {
                Await.until(
                        "the notification of the site's outage",
                        NOTIFICATION_LIMIT,
                        () -> receiver.knowsOfSiteOutageAfter(start));
            }
            Site.HOSTS.forEach(host -> usage.sample(site, host));
        } catch (AssertionError | RuntimeException e) {
            report(fault + ": " + e);
            System.out.println("   rebooting all hosts to continue");
            site.powerOff(site.runningHosts());
            site.powerOn(Site.HOSTS);
            site.awaitComplete();
        }
    }

    private void awaitRecovery(Client client) {
        Instant repaired = clock.instant();
        Await.until(
                "the recovery",
                Site.LIMIT,
                () -> {
                    Site.pause(Duration.ofSeconds(5));
                    restartExitedServers();
                    return Stream.of(Target.values()).allMatch(target -> client.isStable(target, repaired, STABLE))
                            && site.missing().isEmpty();
                },
                () -> site.missing().orElse("requests fail intermittently"));
        System.out.printf(
                "   complete and stable after %d s%n",
                Duration.between(repaired, clock.instant()).toSeconds());
    }

    /** Stands in for systemd's {@code Restart=always}. */
    private void restartExitedServers() {
        for (String host : Site.HOSTS) {
            if (!site.cluster().isService(host) && !site.cluster().isRunning(host)) {
                System.out.printf("   %s the server on %s has exited; starting it%n", clock.instant(), host);
                site.cluster().startAgain(host);
            }
        }
    }

    /** After a crash or a hang, lookups fail until the standby has started. After a longer fault, the node's pods leave their Services. */
    private void checkContinuity(Fault fault, Client client, Instant start) {
        boolean isHarmless = fault.kind().isHarmless();
        if (isHarmless
                || (fault.kind().stopsOnlyTheProcess() && fault.length().compareTo(Duration.ofSeconds(30)) < 0)) {
            Stream.of(Target.values())
                    .filter(target -> target != Target.DNS || isHarmless || fault.kind() == Fault.Kind.RESTART)
                    .flatMap(target -> client.outages(target, start).stream()
                            .map(outage -> "%s: %s failed at %s".formatted(fault, target, outage)))
                    .findFirst()
                    .ifPresent(this::report);
        }
    }

    /** The status may show a server that restarts, or a backup that has become overdue, but not for long enough to be notified. */
    private void checkFalseAlarms(Fault fault, List<HealthObserver.Sample> samples, Instant start, Receiver receiver) {
        boolean changesNothing = fault.kind() == Fault.Kind.IDLE || fault.kind() == Fault.Kind.RESTORE_DRILL;
        Stream.concat(
                        samples.stream().filter(sample -> changesNothing && !sample.isHealthy()),
                        receiver.notifications().stream()
                                .filter(each -> fault.kind().isRoutine()
                                        && each.received().isAfter(start)
                                        // The end of an earlier fault's problem can be notified five minutes late.
                                        && !each.event().equals("recovery")
                                        && !each.problems().isEmpty()))
                .findFirst()
                .ifPresent(alarm -> report("%s: false alarm: %s".formatted(fault, alarm)));
    }

    private void checkStatus(FalseGreenRule rule, List<Outage> inside, Client client, Instant start) {
        inside.stream()
                .max(Comparator.comparing(Outage::length))
                .ifPresent(longest ->
                        System.out.printf("   inside: longest of %d outages at %s%n", inside.size(), longest));
        Optional<HealthObserver.Sample> first =
                rule.samples().stream().filter(sample -> !sample.isHealthy()).findFirst();
        first.ifPresent(sample -> System.out.printf(
                "   not healthy after %d s: %s%n",
                Duration.between(start, sample.end()).toSeconds(), sample));
        Stream.concat(
                        inside.stream(),
                        Stream.of(Target.values()).flatMap(target -> client.outages(target, start).stream()))
                .flatMap(outage -> rule.violation(outage).stream())
                .findFirst()
                .or(() -> Optional.of("false green: the status stayed healthy")
                        .filter(_ -> rule.fault().kind().isSilent() && first.isEmpty()))
                .ifPresent(this::report);
    }

    private void checkNotifications(Client client, Instant start, Receiver receiver) {
        List<Outage> notifiable = new ArrayList<>();
        for (Target target : Target.values()) {
            List<Outage> outages = client.outages(target, start);
            outages.stream()
                    .max(Comparator.comparing(Outage::length))
                    .ifPresent(longest ->
                            System.out.printf("   %s: longest of %d outages at %s%n", target, outages.size(), longest));
            outages.stream()
                    .filter(outage -> outage.length().compareTo(NOTIFIABLE) > 0)
                    .forEach(notifiable::add);
        }
        longOutages += notifiable.isEmpty() ? 0 : 1;
        try {
            for (Outage outage : notifiable) {
                Instant due = outage.start().plus(NOTIFIABLE);
                Await.until(
                        "a notification of the outage at " + outage,
                        NOTIFICATION_LIMIT,
                        () -> receiver.knowsOfFailureAt(due));
            }
        } catch (AssertionError e) {
            report(e.toString());
        }
    }

    private void report(String violation) {
        System.out.println("VIOLATION: " + violation);
        violations.add("after fault %d: %s".formatted(faults, violation));
        site.saveDiagnostics("soak-%d-violation-%d".formatted(SEED, violations.size()), site.runningHosts());
    }
}
