package io.kvorum.backups;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.backups.storage.Targets;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.Threads;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.snapshots.S3Options;
import io.kvorum.status.SiteSummary;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/**
 * The summaries in a bucket or directory, the worst first. Any site may have written any of the files.
 *
 * @param sites one for each file; a file that cannot be read has the health {@code invalid}
 */
public record SiteListing(List<SiteSummary> sites) {
    static final Duration SILENCE = Duration.ofHours(1);

    private static final List<String> ORDER = List.of("silent", "invalid", "unavailable", "degraded", "healthy");
    private static final int MAX_SITES = 20_000;
    private static final int THREADS = 12;

    /** The target {@code s3} adds the prefix {@code backups/} to the location of a site's snapshots. */
    private static final List<String> LAYOUTS = List.of(SiteSummaries.DIRECTORY, "backups/" + SiteSummaries.DIRECTORY);

    /** Reads the summaries in the target itself, and in the targets that are directly below it. */
    public static SiteListing read(BackupTarget target, S3Options s3, Instant now)
            throws IOException, InterruptedException {
        if (!target.isS3() && !Files.isDirectory(Path.of(target.text()))) {
            throw new IOException(target + " is not a directory");
        }
        var host = Targets.Host.reading(
                Path.of("/"), Path.of("/"), Path.of(System.getenv().getOrDefault("TMPDIR", "/var/tmp")));
        try (OpenTarget opened =
                new Targets(host, List.of(target), new BandwidthLimit(0), () -> s3, _ -> List.of()).open(target)) {
            return read(opened.locations().getFirst().files(), now);
        }
    }

    static SiteListing read(RepositoryFiles files, Instant now) throws IOException, InterruptedException {
        List<String> prefixes = Stream.concat(
                        Stream.of(""),
                        files.directories("").stream()
                                .filter(name -> !name.equals(SiteSummaries.DIRECTORY))
                                .map(name -> name + "/"))
                .limit(MAX_SITES)
                .toList();
        // The sites of a chain have the same layout, and each wrong guess costs a request.
        List<String> layouts =
                filesBelow(files, prefixes.getLast(), LAYOUTS.subList(0, 1)).isEmpty() ? LAYOUTS.reversed() : LAYOUTS;
        List<String> names = inParallel(
                        prefixes,
                        prefix -> filesBelow(files, prefix, prefix.isEmpty() ? LAYOUTS.subList(0, 1) : layouts))
                .stream()
                .flatMap(List::stream)
                .limit(MAX_SITES)
                .toList();
        return new SiteListing(inParallel(names, name -> summary(files, name, now)).stream()
                .sorted(Comparator.comparingInt((SiteSummary site) -> ORDER.indexOf(site.health()))
                        .thenComparing(SiteSummary::site))
                .toList());
    }

    private static List<String> filesBelow(RepositoryFiles files, String prefix, List<String> layouts)
            throws IOException {
        for (String layout : layouts) {
            String directory = prefix + layout;
            List<String> names;
            try {
                names = files.directories(directory).stream()
                        .map(name -> directory + "/" + name)
                        .toList();
            } catch (FileSystemException notADirectory) {
                names = List.of();
            }
            if (!names.isEmpty()) {
                return names;
            }
        }
        return List.of();
    }

    /** A summary with another name than that of its directory is invalid. */
    private static SiteSummary summary(RepositoryFiles files, String path, Instant now) {
        String file = path.substring(path.lastIndexOf('/') + 1);
        try {
            SiteSummary site = ServerJson.read(SummaryFiles.readOne(files, path), SiteSummary.class);
            Instant time = site.time();
            if (time != null
                    && SiteSummaries.directoryOf(site.site()).equals(file)
                    && ORDER.indexOf(site.health()) > ORDER.indexOf("invalid")) {
                return Duration.between(time, now).abs().compareTo(SILENCE) > 0 ? site.withHealth("silent") : site;
            }
        } catch (IOException | JacksonException | EnvironmentFailed _) {
            // One site's file must not hide the others.
        }
        return new SiteSummary(path, null, "invalid", "", 0, 0, 0, 0, null, null, 0, null, List.of());
    }

    private interface Lookup<T> {
        T apply(String name) throws IOException;
    }

    private static <T> List<T> inParallel(List<String> names, Lookup<T> lookup)
            throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS, Threads.platform("site-listing"))) {
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(names.stream()
                    .<Callable<T>>map(name -> () -> lookup.apply(name))
                    .toList())) {
                if (result.state() == Future.State.FAILED) {
                    throw new IOException(result.exceptionNow().getMessage(), result.exceptionNow());
                }
                results.add(result.resultNow());
            }
            return results;
        }
    }
}
