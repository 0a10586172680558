package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import io.kvorum.e2e.fixture.ResultTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the {@link Drills} on a new site for each run, and writes the medians; {@code ./dev bench site} runs it. */
class SiteBenchmark {
    private static final int RUNS = Integer.getInteger("site.runs", 3);
    private static final Pattern ONLY = Pattern.compile(System.getProperty("site.only", ""));

    private record Drill(String name, Consumer<Drills> steps) {}

    /** The first drill needs the original pods, and the last one replaces the site. */
    private static final List<Drill> DRILLS = List.of(
            new Drill("single", Drills::singleReplicaLosesPower),
            new Drill("off-holder", Drills::holderLosesPower),
            new Drill("off-other", Drills::otherHostLosesPower),
            new Drill("reset", Drills::hostResets),
            new Drill("traefik-deleted", Drills::traefikIsDeleted),
            new Drill("traefik-killed", Drills::traefikIsKilled),
            new Drill("drain", Drills::nodeIsDrained),
            new Drill("shutdown", Drills::hostShutsDown),
            new Drill("interruption", Drills::networkIsInterrupted),
            new Drill("no-quorum", Drills::quorumIsLost),
            new Drill("all-return", Drills::allReturn),
            new Drill("restore", Drills::snapshotIsRestored));

    private record NetworkDrill(String name, Consumer<NetworkDrills> steps) {}

    /** The last one adds an agent. */
    private static final List<NetworkDrill> NETWORK_DRILLS = List.of(
            new NetworkDrill("dhcp-late", NetworkDrills::dhcpIsLate),
            new NetworkDrill("dhcp-renumbered", NetworkDrills::allGetNewAddresses),
            new NetworkDrill("dhcp-server", NetworkDrills::addressOfAServerChanges),
            new NetworkDrill("dhcp-switch", NetworkDrills::switchIsOff),
            new NetworkDrill("dhcp-udp", NetworkDrills::nodeRebootsWhileADeviceSends),
            new NetworkDrill("dhcp-agent", NetworkDrills::addressOfAnAgentChanges));

    private record RestartDrill(String name, int runs, Consumer<RestartDrills> steps) {
        RestartDrill(String name, Consumer<RestartDrills> steps) {
            this(name, RUNS, steps);
        }
    }

    /** A lost request is rare, so these drills run more often. */
    private static final int ROLLING_RUNS = RUNS < 3 ? RUNS : Math.max(RUNS, 10);

    /** The first one runs before the other servers join. */
    private static final List<RestartDrill> RESTART_DRILLS = List.of(
            new RestartDrill("restart-alone", RestartDrills::singleServerStops),
            new RestartDrill("restart-rolling", ROLLING_RUNS, RestartDrills::allRestart),
            new RestartDrill("restart-upgrade", ROLLING_RUNS, RestartDrills::allUpgrade),
            new RestartDrill("restart-containerd", RestartDrills::containerdIsReplaced),
            new RestartDrill("restart-stop", RestartDrills::holderStops),
            new RestartDrill("restart-kill", RestartDrills::holderIsKilled),
            new RestartDrill("restart-hang", RestartDrills::holderHangs));

    private record RegistryDrill(String name, Consumer<RegistryDrills> steps) {}

    /** The last one changes all tags to {@code latest}. */
    private static final List<RegistryDrill> REGISTRY_DRILLS = List.of(
            new RegistryDrill("registry-uplink", RegistryDrills::replicasPullTogether),
            new RegistryDrill("registry-off", RegistryDrills::hostLosesPower),
            new RegistryDrill("registry-rollout", RegistryDrills::hostLosesPowerAfterARollout),
            new RegistryDrill("registry-replaced", RegistryDrills::hostLosesPowerAfterAReplacement),
            new RegistryDrill("registry-latest", RegistryDrills::allLosePower));

    @RegisterExtension
    private final Lab lab =
            new Lab("drill", "10.181.0", Site.LAB_HOSTS).withoutImages().withNetwork(NetworkShape.selected());

    /** The table of the running drills. */
    private ResultTable table = new ResultTable("Application availability", InstantSource.system());

    private final List<String> failures = new ArrayList<>();

    @Test
    void drills() throws IOException {
        List<Drill> selected = DRILLS.stream()
                .filter(drill -> ONLY.matcher(drill.name()).find())
                .toList();
        List<NetworkDrill> withDhcp = NETWORK_DRILLS.stream()
                .filter(drill -> lab.network() == NetworkShape.IPV4
                        && ONLY.matcher(drill.name()).find())
                .toList();
        List<RestartDrill> restarts = RESTART_DRILLS.stream()
                .filter(drill -> ONLY.matcher(drill.name()).find())
                .toList();
        List<RegistryDrill> withoutRegistry = REGISTRY_DRILLS.stream()
                .filter(drill -> lab.network() == NetworkShape.IPV4
                        && ONLY.matcher(drill.name()).find())
                .toList();
        assertThat(selected.size() + withDhcp.size() + restarts.size() + withoutRegistry.size())
                .as(
                        "the selection from %s, %s, %s and %s",
                        REGISTRY_DRILLS.stream().map(RegistryDrill::name).toList(),
                        RESTART_DRILLS.stream().map(RestartDrill::name).toList(),
                        DRILLS.stream().map(Drill::name).toList(),
                        NETWORK_DRILLS.stream().map(NetworkDrill::name).toList())
                .isPositive();
        table.remark("`./dev bench site` measures the outages that a client of three servers sees at the virtual IP.");
        table.remark("See the [method](../README.md#application-availability).");
        Path results = results(selected.equals(DRILLS));
        String name = lab.network() == NetworkShape.IPV4
                ? "site"
                : "site-" + lab.network().name().toLowerCase(Locale.ROOT);
        for (int run = 1; run <= RUNS; run++) {
            Deque<Drill> remaining = new ArrayDeque<>(selected);
            while (!remaining.isEmpty()) {
                runOnNewSite(run, remaining);
                table.write(results, name);
                lab.keepLogs("site-" + run);
                lab.recreate();
            }
        }
        if (!selected.isEmpty()) {
            System.out.println(Files.readString(results.resolve(name + ".md")));
        }
        if (!restarts.isEmpty()) {
            measureRestarts(restarts, name + "-restart");
        }
        if (!withoutRegistry.isEmpty()) {
            measureWithoutRegistry(withoutRegistry);
        }
        if (!withDhcp.isEmpty()) {
            measureWithDhcp(withDhcp);
        }
        assertThat(failures).isEmpty();
    }

    private static Path results(boolean hasAllDrills) {
        return Lab.repository().resolve(hasAllDrills && RUNS >= 3 ? "tests/bench/results" : "target/results");
    }

    private Site newSite() {
        var site = new Site(lab);
        site.startRegistry();
        return site;
    }

    private void measureRestarts(List<RestartDrill> drills, String name) throws IOException {
        table = new ResultTable("Application availability during restarts", InstantSource.system());
        table.remark(
                "`./dev bench site --only restart` measures the longest outage of any client while Kvorum stops, restarts or hangs.");
        table.remark("See the [method](../README.md#restarts).");
        Site site = newSite();
        Site.HOSTS.forEach(host -> Traffic.install(lab, host));
        site.cluster().form(List.of("h1"));
        Map<Boolean, List<RestartDrill>> byIsAlone =
                drills.stream().collect(Collectors.partitioningBy(RESTART_DRILLS.getFirst()::equals));
        runRestarts(site, List.of("h1"), byIsAlone.get(true));
        Site.others("h1").forEach(host -> site.cluster().join(host, "h1"));
        Site.HOSTS.forEach(site.cluster()::awaitReady);
        runRestarts(site, Site.HOSTS, byIsAlone.get(false));
        Path results = results(drills.equals(RESTART_DRILLS));
        table.write(results, name);
        lab.keepLogs(name);
        System.out.println(Files.readString(results.resolve(name + ".md")));
    }

    private void runRestarts(Site site, List<String> hosts, List<RestartDrill> drills) {
        if (drills.isEmpty()) {
            return;
        }
        try (var traffic = new Traffic(lab, site, hosts)) {
            var steps = new RestartDrills(lab, site, traffic, table, reason -> report("restart", reason));
            for (int run = 1; run <= ROLLING_RUNS; run++) {
                for (RestartDrill drill : drills) {
                    if (run <= drill.runs()) {
                        drill.steps().accept(steps);
                    }
                }
            }
        }
    }

    private void measureWithoutRegistry(List<RegistryDrill> drills) throws IOException {
        table = new ResultTable("Application availability without the registry", InstantSource.system());
        table.remark("`./dev bench site --only registry` measures outages while the registry drops all packets.");
        table.remark("See the [method](../README.md#registry-outages).\n");
        lab.withSystemd().recreate();
        Site site = newSite();
        var steps = new RegistryDrills(lab, site, table, reason -> fail(site, "registry", reason));
        try {
            steps.install();
            for (RegistryDrill drill : drills) {
                for (int run = 1; run <= RUNS; run++) {
                    System.out.printf(
                            "== %s run %d: %s%n", InstantSource.system().instant(), run, drill.name());
                    drill.steps().accept(steps);
                }
            }
        } catch (AssertionError | RuntimeException e) {
            fail(site, "registry", e.toString());
        }
        steps.recordUplink();
        Path results = results(drills.equals(REGISTRY_DRILLS));
        table.write(results, "site-registry");
        lab.keepLogs("site-registry");
        System.out.println(Files.readString(results.resolve("site-registry.md")));
    }

    private void measureWithDhcp(List<NetworkDrill> drills) throws IOException {
        table = new ResultTable("Application availability with DHCP", InstantSource.system());
        table.remark("`./dev bench site --only dhcp` measures when a client of three servers is served again.");
        table.remark("See the [method](../README.md#application-availability).");
        Path results = results(drills.equals(NETWORK_DRILLS));
        for (int run = 1; run <= RUNS; run++) {
            lab.withDhcp(SiteNetwork.CLIENTS).recreate();
            runWithDhcp(run, drills);
            table.write(results, "site-dhcp");
            lab.keepLogs("site-dhcp-" + run);
        }
        System.out.println(Files.readString(results.resolve("site-dhcp.md")));
    }

    /** Takes drills from the queue until it is empty or a drill leaves the site in an unknown state. */
    private void runOnNewSite(int run, Deque<Drill> remaining) {
        Site site = newSite();
        site.startWithOlderPods();
        while (!remaining.isEmpty()) {
            Drill drill = remaining.remove();
            System.out.printf("== %s run %d: %s%n", InstantSource.system().instant(), run, drill.name());
            Consumer<String> onFailure = reason -> fail(site, "%s-%d".formatted(drill.name(), run), reason);
            try (var client = new Client(site.virtualIp(), Duration.ofMillis(100), Duration.ofSeconds(1))) {
                drill.steps().accept(new Drills(lab, site, client, table, onFailure));
            } catch (AssertionError | RuntimeException e) {
                onFailure.accept(e.toString());
                return;
            }
        }
    }

    private void runWithDhcp(int run, List<NetworkDrill> drills) {
        Site site = newSite();
        var network = new SiteNetwork(lab, site);
        network.equipHosts();
        site.startServers();
        site.deploy();
        site.awaitComplete();
        for (NetworkDrill drill : drills) {
            System.out.printf("== %s run %d: %s%n", InstantSource.system().instant(), run, drill.name());
            try {
                drill.steps().accept(new NetworkDrills(lab, site, network, table));
            } catch (AssertionError | RuntimeException e) {
                fail(site, "%s-%d".formatted(drill.name(), run), e.toString());
                return;
            }
        }
    }

    private void report(String drill, String reason) {
        System.out.printf("FAILED %s: %s%n", drill, reason);
        failures.add(drill + ": " + reason);
        table.remark("%n**Failed:** `%s`: %s"
                .formatted(drill, reason.lines().findFirst().orElse("")));
    }

    private void fail(Site site, String drill, String reason) {
        report(drill, reason);
        site.saveDiagnostics(
                "site-failure-%d-%s".formatted(failures.size(), drill), List.of("h1", "h2", "h3", Drills.NEW_HOST));
    }
}
