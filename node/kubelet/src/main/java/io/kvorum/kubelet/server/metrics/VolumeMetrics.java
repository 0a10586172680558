package io.kvorum.kubelet.server.metrics;

import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.csi.VolumeStatistics;
import io.kvorum.kubelet.csi.VolumeStatistics.Usage;
import io.kvorum.model.task.Threads;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The usage of claims' volumes, from their CSI drivers or from {@code stat}. Thread-safe. */
public final class VolumeMetrics {
    /**
     * The timeout for volume statistics. An unresponsive file server delays a scrape by this long, and only the volumes on that server
     * are omitted.
     */
    private static final Duration DEADLINE = Duration.ofSeconds(3);

    private final Supplier<SortedMap<ObjectKey, Path>> directories;
    private final Function<Path, Optional<VolumeStatistics>> drivers;
    private final Function<Path, String> stat;
    private final Duration deadline;

    /** The pending queries, at most one per directory, because on some file systems a hung process cannot be killed. */
    private final Map<Path, CompletableFuture<Optional<VolumeStatistics>>> questions = new ConcurrentHashMap<>();

    /** @param drivers returns the statistics of CSI volumes; empty for others */
    public VolumeMetrics(
            Supplier<SortedMap<ObjectKey, Path>> directories, Function<Path, Optional<VolumeStatistics>> drivers) {
        this(directories, drivers, VolumeMetrics::stat, DEADLINE);
    }

    /** @param stat returns the statistics of a directory's file system, if available; may block forever */
    VolumeMetrics(
            Supplier<SortedMap<ObjectKey, Path>> directories,
            Function<Path, Optional<VolumeStatistics>> drivers,
            Function<Path, String> stat,
            Duration deadline) {
        this.directories = directories;
        this.drivers = drivers;
        this.stat = stat;
        this.deadline = deadline;
    }

    void addTo(MetricsText text) {
        measure().forEach((claim, statistics) -> add(text, claim, statistics));
    }

    /** Returns the volume statistics by claim. Omits volumes whose query times out. */
    SortedMap<ObjectKey, VolumeStatistics> measure() {
        SortedMap<ObjectKey, CompletableFuture<Optional<VolumeStatistics>>> answers = new TreeMap<>();
        directories.get().forEach((claim, directory) -> answers.put(claim, ask(directory)));
        SortedMap<ObjectKey, VolumeStatistics> known = new TreeMap<>();
        answers.forEach((claim, answer) -> answer.join().ifPresent(statistics -> known.put(claim, statistics)));
        return known;
    }

    private CompletableFuture<Optional<VolumeStatistics>> ask(Path directory) {
        return questions
                .computeIfAbsent(
                        directory,
                        _ -> CompletableFuture.supplyAsync(
                                () -> answer(directory), work -> Threads.start("volume-usage", work)))
                .copy()
                .completeOnTimeout(Optional.empty(), deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Optional<VolumeStatistics> answer(Path directory) {
        try {
            return drivers.apply(directory).or(() -> parse(stat.apply(directory)));
        } finally {
            questions.remove(directory);
        }
    }

    private static String stat(Path directory) {
        try {
            return Command.of(DEADLINE, "stat", "-f", "-c", "%S %b %f %a %c %d", directory.toString())
                    .runOrThrow();
        } catch (CommandFailed unknown) {
            unknown.awaitEnd(); // Otherwise each scrape would leave another hung process.
            return "";
        }
    }

    private static Optional<VolumeStatistics> parse(String figures) {
        if (figures.isBlank()) {
            return Optional.empty();
        }
        long[] numbers = Arrays.stream(figures.strip().split(" "))
                .mapToLong(figure ->
                        new BigInteger(figure).longValue()) // some stat(1) implementations print -1 as unsigned
                .toArray();
        long blockBytes = numbers[0];
        Usage bytes =
                new Usage(numbers[1] * blockBytes, (numbers[1] - numbers[2]) * blockBytes, numbers[3] * blockBytes);
        Usage files = new Usage(numbers[4], numbers[4] - numbers[5], numbers[5]);
        // CephFS has no limit and reports -1.
        return Optional.of(
                new VolumeStatistics(Optional.of(bytes), Optional.of(files).filter(each -> each.available() >= 0)));
    }

    private static void add(MetricsText text, ObjectKey claim, VolumeStatistics statistics) {
        SortedMap<String, String> labels =
                new TreeMap<>(Map.of("namespace", claim.namespace(), "persistentvolumeclaim", claim.name()));
        statistics
                .bytes()
                .ifPresent(bytes -> text.add("kubelet_volume_stats_capacity_bytes", labels, bytes.total())
                        .add("kubelet_volume_stats_used_bytes", labels, bytes.used())
                        .add("kubelet_volume_stats_available_bytes", labels, bytes.available()));
        statistics
                .files()
                .ifPresent(files -> text.add("kubelet_volume_stats_inodes", labels, files.total())
                        .add("kubelet_volume_stats_inodes_free", labels, files.available())
                        .add("kubelet_volume_stats_inodes_used", labels, files.used()));
    }
}
