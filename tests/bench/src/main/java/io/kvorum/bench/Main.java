package io.kvorum.bench;

import io.kvorum.bench.cluster.Certificates;
import io.kvorum.bench.cluster.Cluster;
import io.kvorum.bench.cluster.CpuQuota;
import io.kvorum.bench.cluster.MemberChannels;
import io.kvorum.bench.cluster.MemberLocation;
import io.kvorum.bench.cluster.SystemUnderTest;
import io.kvorum.bench.comparison.AotTraining;
import io.kvorum.bench.comparison.ClusterPair;
import io.kvorum.bench.comparison.ColdStart;
import io.kvorum.bench.comparison.ColdStartReport;
import io.kvorum.bench.comparison.FailOver;
import io.kvorum.bench.comparison.IdleUsage;
import io.kvorum.bench.comparison.JsonReport;
import io.kvorum.bench.comparison.Report;
import io.kvorum.bench.comparison.Results;
import io.kvorum.bench.comparison.Settings;
import io.kvorum.bench.comparison.SustainedLoad;
import io.kvorum.bench.load.Scenario;
import io.kvorum.bench.measure.BenchmarkEnvironment;
import io.kvorum.bench.measure.Waits;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the comparison with etcd and writes its tables, or trains the members' AOT cache. {@code Main MEMBER-PROGRAM RESULTS-DIRECTORY
 * [--case=start|weak|steady|sustained] [--runs=N] [--cores=N] [--quick] [--plain] [--only=KIND] [--keep]} or {@code Main MEMBER-PROGRAM
 * CACHE --train}. The variable {@code ETCD} names the etcd binary.
 */
public final class Main {
    private static final Path ETCD = Path.of(System.getenv().getOrDefault("ETCD", "/usr/bin/etcd"));
    private static final String KEEP = "--keep";

    private final Path directory;
    private final Path results;
    private final Path member;
    private final boolean isSecured;
    private final boolean isKept;
    private final Settings settings;
    private final String only;
    private final String which;
    /** The combined CPU limit of the three members on a slow host, where Kubernetes leaves each about half a core. */
    private final double cores;

    private final int runs;

    private Main(Path directory, Path member, Path results, List<String> options) {
        this.directory = directory;
        this.member = member;
        this.results = results;
        this.isSecured = !options.contains("--plain");
        this.isKept = options.contains(KEEP);
        this.settings = options.contains("--quick") ? Settings.QUICK : Settings.FULL;
        this.only = value(options, "--only=").orElse("");
        this.which = value(options, "--case=").orElse("");
        this.cores = value(options, "--cores=").map(Double::parseDouble).orElse(1.5);
        this.runs = value(options, "--runs=").map(Integer::parseInt).orElse(1);
    }

    private static Optional<String> value(List<String> options, String name) {
        return options.stream()
                .filter(option -> option.startsWith(name))
                .map(option -> option.substring(name.length()))
                .findFirst();
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createTempDirectory("kvorum-bench");
        List<String> options = Arrays.stream(arguments).skip(2).toList();
        try {
            Main main = new Main(directory, Path.of(arguments[0]).toAbsolutePath(), Path.of(arguments[1]), options);
            if (options.contains("--train")) {
                main.train();
            } else {
                main.runAll();
            }
        } finally {
            if (options.contains(KEEP)) {
                say("kept: " + directory);
            } else {
                delete(directory);
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void deleteIfPossible() {
        if (isKept) {
            return;
        }
        try {
            delete(directory);
        } catch (IOException | UncheckedIOException e) {
            say("left behind: " + directory);
        }
    }

    private void runAll() {
        if (isAsked("start")) {
            runFresh("start", 0);
        }
        if (isAsked("weak")) {
            runFresh("weak", cores);
        }
        if (isAsked("steady")) {
            runSteady();
        }
        if (which.equals("sustained")) {
            runSustained();
        }
    }

    private boolean isAsked(String name) {
        return which.isEmpty() ? only.isEmpty() || name.equals("steady") : which.equals(name);
    }

    private boolean isQuick() {
        return settings.equals(Settings.QUICK);
    }

    private BenchmarkEnvironment surroundings(double quota) {
        return BenchmarkEnvironment.here(
                InstantSource.system().instant(), ETCD, isSecured, quota, isQuick() ? "--quick" : "full");
    }

    /** Measures the cold start of each system in turn. */
    private void runFresh(String name, double quota) {
        say(name + ": kvorum, then etcd, from their first second on");
        BenchmarkEnvironment surroundings = surroundings(quota);
        List<ColdStart.Stage> stages = ColdStart.stages(isQuick());
        Results found = Results.of(stages.stream().map(ColdStart.Stage::cell).toList());
        List<MemberLocation> ours = seats("kvorum-" + name, 1);
        List<MemberLocation> theirs = seats("etcd-" + name, 2);
        Optional<SslContext> tls = secure(List.of(ours, theirs));
        try (MemberChannels wires = new MemberChannels(tls)) {
            ColdStart start = new ColdStart(wires, stages);
            warmUpLoad(wires, theirs);
            for (int run = 0; run < runs; run++) {
                fresh(
                        start,
                        found.ours(),
                        () -> new Cluster(new SystemUnderTest.Ours(member), CpuQuota.of("kvorum", quota), ours, wires));
                ours.forEach(seat -> deleteData(seat.directory()));
                fresh(
                        start,
                        found.theirs(),
                        () -> new Cluster(new SystemUnderTest.Etcd(ETCD), CpuQuota.of("etcd", quota), theirs, wires));
                theirs.forEach(seat -> deleteData(seat.directory()));
            }
        }
        say(ColdStartReport.targets(found));
        write(
                name.equals("weak") ? "etcd" : "etcd-" + name,
                ColdStartReport.markdown(found, surroundings),
                JsonReport.json(found, surroundings));
    }

    private void runSustained() {
        List<MemberLocation> seats = seats("kvorum", 1);
        try (MemberChannels wires = new MemberChannels(secure(List.of(seats)));
                Cluster cluster = new Cluster(new SystemUnderTest.Ours(member), seats, wires)) {
            Thread ending = endingOf(List.of(cluster));
            new SustainedLoad(cluster, wires).run().forEach(Main::say);
            Runtime.getRuntime().removeShutdownHook(ending);
        }
    }

    /** Warms up the load generator's JVM, which would otherwise penalize the first system measured. */
    private void warmUpLoad(MemberChannels wires, List<MemberLocation> seats) {
        say("warm-up of the load");
        try (Cluster cluster = new Cluster(new SystemUnderTest.Etcd(ETCD), seats, wires)) {
            Thread ending = endingOf(List.of(cluster));
            cluster.start();
            ColdStart.warmUpLoad(cluster, wires);
            Runtime.getRuntime().removeShutdownHook(ending);
        }
        seats.forEach(seat -> deleteData(seat.directory()));
    }

    private static void deleteData(Path directory) {
        try {
            delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot empty " + directory, e);
        }
    }

    private void fresh(ColdStart start, Results.Side side, Supplier<Cluster> rival) {
        try (Cluster cluster = rival.get()) {
            Thread ending = endingOf(List.of(cluster));
            start.measure(side, cluster);
            Runtime.getRuntime().removeShutdownHook(ending);
        }
    }

    /** A shutdown hook, so that an interrupted run leaves no process behind. */
    private Thread endingOf(List<Cluster> clusters) {
        Thread ending = Thread.ofPlatform().unstarted(() -> {
            clusters.forEach(Cluster::stop);
            deleteIfPossible();
        });
        Runtime.getRuntime().addShutdownHook(ending);
        return ending;
    }

    private void runSteady() {
        BenchmarkEnvironment surroundings = surroundings(0);
        List<MemberLocation> ours = seats("kvorum", 1);
        List<MemberLocation> theirs = seats("etcd", 2);
        Optional<SslContext> tls = secure(List.of(ours, theirs));
        Results found = Results.of(Scenario.all().stream()
                .filter(cell -> cell.kind().startsWith(only))
                .toList());
        try (MemberChannels wires = new MemberChannels(tls);
                Cluster kvorum = new Cluster(new SystemUnderTest.Ours(member), ours, wires);
                Cluster etcd = new Cluster(new SystemUnderTest.Etcd(ETCD), theirs, wires)) {
            Thread ending = endingOf(List.of(kvorum, etcd));
            kvorum.start();
            etcd.start();
            measure(found, kvorum, etcd, wires);
            Runtime.getRuntime().removeShutdownHook(ending);
        }
        String name = "etcd-steady" + (isSecured ? "" : "-plain")
                + (only.isEmpty() ? "" : "-only-" + only.replaceAll("[^a-z-]+", "-"));
        say(Report.targets(found));
        write(name, Report.markdown(found, surroundings, settings), JsonReport.json(found, surroundings));
    }

    private void train() {
        List<MemberLocation> seats = seats("kvorum", 3);
        try (MemberChannels wires = new MemberChannels(secure(List.of(seats)));
                Cluster trainees =
                        new Cluster(new SystemUnderTest.Trainees(member, results.toAbsolutePath()), seats, wires)) {
            Thread ending = Thread.ofPlatform().unstarted(trainees::stop);
            Runtime.getRuntime().addShutdownHook(ending);
            new AotTraining(trainees, wires).run();
            Runtime.getRuntime().removeShutdownHook(ending);
        }
    }

    private Optional<SslContext> secure(List<List<MemberLocation>> clusters) {
        if (!isSecured) {
            return Optional.empty();
        }
        Certificates certificates = new Certificates(directory.resolve("tls"), member);
        clusters.forEach(certificates::equip);
        return Optional.of(certificates.client());
    }

    private List<MemberLocation> seats(String rival, int network) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new MemberLocation(
                        rival + "-" + i,
                        "127.77." + network + "." + i,
                        directory.resolve(rival + "-" + i),
                        directory.resolve("tls"),
                        isSecured))
                .toList();
    }

    private void measure(Results found, Cluster ours, Cluster theirs, MemberChannels wires) {
        ClusterPair arena = new ClusterPair(List.of(ours, theirs), wires, settings);
        say("idle, fresh");
        Waits.pause(settings.rest());
        List<IdleUsage> fresh = IdleUsage.of(List.of(ours, theirs), settings.rest());
        found.ours().fresh(fresh.getFirst());
        found.theirs().fresh(fresh.getLast());
        arena.pauseAll();
        for (Scenario cell : found.cells().stream().filter(Scenario::isCold).toList()) {
            measure(found, arena, List.of(ours, theirs), 1, cell);
        }
        say("warm-up");
        arena.prepare(ours);
        arena.prepare(theirs);
        for (int round = 1; round <= settings.rounds(); round++) {
            for (Scenario cell :
                    found.cells().stream().filter(cell -> !cell.isCold()).toList()) {
                measure(found, arena, List.of(ours, theirs), round, cell);
            }
            arena.compact(ours);
            arena.compact(theirs);
        }
        arena.resumeAll();
        say("idle, warm");
        Waits.pause(settings.rest());
        List<IdleUsage> warm = IdleUsage.of(List.of(ours, theirs), settings.idle());
        found.ours().warm(warm.getFirst());
        found.theirs().warm(warm.getLast());
        arena.pauseAll();
        if (only.isEmpty() || only.equals("fail-over")) {
            failOver(found, ours, theirs);
        }
        arena.resumeAll();
    }

    private static void measure(Results found, ClusterPair arena, List<Cluster> clusters, int round, Scenario cell) {
        List<Integer> order = round % 2 == 1 ? List.of(0, 1) : List.of(1, 0);
        for (int which : order) {
            Cluster cluster = clusters.get(which);
            Results.Side side = which == 0 ? found.ours() : found.theirs();
            try {
                ClusterPair.Measured measured = arena.measure(cluster, cell);
                side.add(cell, measured);
                say("round %d  %s".formatted(round, measured.line(cell.title(), cluster)));
            } catch (IllegalStateException e) {
                side.failed(cell.title(), e);
                say(cell.title() + " " + cluster.rival().name() + " failed: " + e.getMessage());
            }
        }
    }

    private void failOver(Results found, Cluster ours, Cluster theirs) {
        for (int round = 1; round <= settings.failOvers(); round++) {
            failOver(found.ours(), ours);
            failOver(found.theirs(), theirs);
        }
    }

    private static void failOver(Results.Side side, Cluster cluster) {
        try {
            cluster.resume();
            double millis = new FailOver(cluster).round().toNanos() / 1e6;
            side.failedOver(millis);
            say("fail-over  %-7s %6.0f ms".formatted(cluster.rival().name(), millis));
        } catch (IllegalStateException e) {
            side.failed("fail-over", e);
            say("fail-over " + cluster.rival().name() + " failed: " + e.getMessage());
        } finally {
            cluster.pause();
        }
    }

    private void write(String name, String markdown, String json) {
        try {
            Files.createDirectories(results);
            Files.writeString(results.resolve(name + ".md"), markdown);
            Files.writeString(results.resolve(name + ".json"), json);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + results, e);
        }
        say("written to " + results.resolve(name + ".md"));
    }

    private static void say(String line) {
        System.out.println(line);
    }
}
