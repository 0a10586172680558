package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Stops, restarts and upgrades servers under {@link Traffic}, and records the longest outage of each kind of client. Not thread-safe. */
final class RestartDrills {
    private static final Duration STOP = Duration.ofSeconds(30);
    private static final Duration FAULT = Duration.ofSeconds(20);
    private static final Duration STANDBY_START = Duration.ofSeconds(2);
    private static final Duration ANY = Site.LIMIT;

    private final Lab lab;
    private final Site site;
    private final ServerCluster cluster;
    private final Traffic traffic;
    private final ResultTable table;
    private final Consumer<String> onFailure;
    private int changes;

    /** The longest outages that a drill may have. All other clients must have none. */
    private record Allowed(Duration lookups, Duration api) {
        static final Allowed NONE = new Allowed(Duration.ZERO, Duration.ZERO);
    }

    RestartDrills(Lab lab, Site site, Traffic traffic, ResultTable table, Consumer<String> onFailure) {
        this.lab = lab;
        this.site = site;
        this.cluster = site.cluster();
        this.traffic = traffic;
        this.table = table;
        this.onFailure = onFailure;
    }

    void singleServerStops() {
        measure("a single server stops for 30 s", new Allowed(Duration.ZERO, ANY), () -> stopFor30Seconds("h1"));
    }

    void allRestart() {
        measureWithLease("three servers restart in turn", Allowed.NONE, this::restartAll);
    }

    /** The other build is a copy in another directory, which has the same containerd as a patch release does. */
    void allUpgrade() {
        Path next = lab.disk("h1").resolveSibling("next-" + changes++);
        new Shell()
                .run(
                        Site.LIMIT,
                        List.of(
                                "sh",
                                "-ec",
                                "cp -al $0 $1 || cp -aT $0 $1; cp --remove-destination $0/programs/bin/containerd $1/programs/bin",
                                Distribution.DIRECTORY.toString(),
                                next.toString()))
                .expectSuccess();
        cluster.useDistribution(next);
        List<String> before = containerds();
        measureWithLease("three servers are upgraded in turn", Allowed.NONE, this::restartAll);
        expect(containerds().equals(before), "an unchanged containerd was replaced");
    }

    void containerdIsReplaced() {
        cluster.addVariable("CONTAINERD_NO_PROXY", "change-%d.example".formatted(changes++));
        List<String> before = containerds();
        measureWithLease("three servers restart and replace containerd", Allowed.NONE, this::restartAll);
        expect(Collections.disjoint(containerds(), before), "containerd did not get its new environment");
    }

    void holderStops() {
        String holder = site.holders().getFirst();
        measureWithLease("the holder of the virtual IP stops for 30 s", Allowed.NONE, () -> stopFor30Seconds(holder));
    }

    void holderIsKilled() {
        String holder = site.holders().getFirst();
        measureWithLease("the holder's process is killed for 20 s", new Allowed(STANDBY_START, ANY), () -> {
            signal(holder, "KILL");
            Site.pause(FAULT);
            start(holder);
        });
    }

    void holderHangs() {
        String holder = site.holders().getFirst();
        measureWithLease("the holder's process hangs for 20 s", new Allowed(STANDBY_START, ANY), () -> {
            signal(holder, "STOP");
            Site.pause(FAULT);
            signal(holder, "CONT");
            awaitTakeover(holder);
        });
    }

    private void signal(String host, String name) {
        site.run(host, "kill -%s $(cat /run/lab/kvorum.pid)".formatted(name));
    }

    private List<String> containerds() {
        return Site.HOSTS.stream()
                .map(host -> host + " " + site.run(host, "pgrep -x containerd"))
                .toList();
    }

    private void restartAll() {
        for (String host : Site.HOSTS) {
            cluster.stop(host);
            start(host);
        }
    }

    private void stopFor30Seconds(String host) {
        cluster.stop(host);
        Site.pause(STOP);
        start(host);
    }

    /** Waits as long as {@code systemctl start} does. */
    private void start(String host) {
        long starts = starts(host);
        cluster.startAgain(host);
        Await.until("the start of " + host, Site.LIMIT, () -> starts(host) > starts, () -> cluster.log(host));
        awaitTakeover(host);
    }

    private long starts(String host) {
        return lab.log(host, "kvorum")
                .lines()
                .filter(line -> line.contains("the server is ready"))
                .count();
    }

    private void awaitTakeover(String host) {
        Path pid = lab.path(host, "/run/k3s/standby/pid");
        Await.until(
                "the end of the standby on " + host, Site.LIMIT, () -> Files.notExists(pid), () -> cluster.log(host));
    }

    private void measureWithLease(String event, Allowed allowed, Runnable action) {
        try (var holder = new LeaseHolder(lab, site)) {
            measure(event, allowed, action);
            holder.loss().ifPresent(log -> onFailure.accept(event + ": kube-scheduler lost its lease\n" + log));
        }
    }

    private void measure(String event, Allowed allowed, Runnable action) {
        List<String> holders = site.holders();
        Instant start = InstantSource.system().instant();
        System.out.printf("   %s %s; the virtual IP is on %s%n", start, event, holders);
        action.run();
        traffic.awaitStable();
        record(event + ": lookups", traffic.lookups(), start, allowed.lookups());
        record(event + ": connections", traffic.connections(), start, Duration.ZERO);
        record(event + ": new API connections", traffic.apiConnections(), start, allowed.api());
        record(event + ": log output", traffic.logWrites(), start, Duration.ZERO);
        expect(site.holders().equals(holders), event + ": the virtual IP has moved");
    }

    /** A client's outage lasts from its first failed attempt to the attempt after its last one. */
    private void record(String row, Map<String, List<Flow.Attempt>> clients, Instant since, Duration allowed) {
        Duration longest = Duration.ZERO;
        for (Map.Entry<String, List<Flow.Attempt>> client : clients.entrySet()) {
            List<Flow.Attempt> all = client.getValue();
            List<Flow.Attempt> failed = all.stream()
                    .filter(each -> each.hasFailed() && each.start().isAfter(since))
                    .toList();
            if (!failed.isEmpty()) {
                Duration outage = Duration.between(
                        failed.getFirst().start(),
                        all.get(Math.min(all.lastIndexOf(failed.getLast()) + 1, all.size() - 1))
                                .start());
                System.out.printf(
                        "     %s: %d failed in %d ms, first %s%n",
                        client.getKey(), failed.size(), outage.toMillis(), failed.getFirst());
                longest = Collections.max(List.of(longest, outage));
            }
        }
        table.add(row, longest);
        expect(longest.compareTo(allowed) <= 0, "%s failed for %d ms".formatted(row, longest.toMillis()));
    }

    private void expect(boolean condition, String failure) {
        if (!condition) {
            onFailure.accept(failure);
        }
    }
}
