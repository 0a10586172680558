package io.kvorum.backups;

import io.kvorum.http.client.ServerJson;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.status.SiteSummary;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The summaries in one cluster's target. Each file names its cluster, so that no cluster replaces that of another.
 *
 * @param cluster the tag of the cluster that has read them
 */
record SummaryFiles(String cluster, List<Entry> entries) {
    private static final String CLUSTER = "cluster";
    private static final int MAX_FILES = 50;
    private static final int MAX_FILE_BYTES = 16 << 10;

    /** @param cluster empty if the file names none */
    record Entry(String cluster, SiteSummary summary) {}

    static SummaryFiles read(RepositoryFiles files, String cluster) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (String name : files.directories(SiteSummaries.DIRECTORY).stream()
                .limit(MAX_FILES)
                .toList()) {
            try {
                JsonNode json = readOne(files, SiteSummaries.DIRECTORY + "/" + name);
                entries.add(new Entry(json.path(CLUSTER).asString(""), ServerJson.read(json, SiteSummary.class)));
            } catch (NoSuchFileException | JacksonException _) {
                // It is no cluster's summary.
            }
        }
        return new SummaryFiles(cluster, entries);
    }

    static JsonNode readOne(RepositoryFiles files, String directory) throws IOException {
        var content = new ByteArrayOutputStream();
        files.read(
                directory + SiteSummaries.FILE,
                new RepositoryFiles.Span(0, MAX_FILE_BYTES),
                (length, stream) -> RepositoryFiles.copy(stream, content, Math.min(length, MAX_FILE_BYTES)));
        return ServerJson.read(content.toByteArray(), JsonNode.class);
    }

    /** Leaves out the summaries that name no cluster. */
    List<Entry> ofOthers() {
        return entries.stream()
                .filter(entry -> !List.of("", cluster).contains(entry.cluster()))
                .toList();
    }

    /** Returns the time of the newest summary with one of these tags; the epoch if there is none. */
    Instant newestOf(List<String> tags) {
        return entries.stream()
                .filter(entry -> tags.contains(entry.cluster()))
                .flatMap(entry -> Stream.ofNullable(entry.summary().time()))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    /**
     * Returns the summary under a name that no other cluster uses here.
     *
     * @param isTaken tests the tag in a summary of the same name
     */
    SiteSummary withFreeName(SiteSummary own, Predicate<String> isTaken) {
        return entries.stream()
                        .anyMatch(other -> other.summary().site().equals(own.site())
                                && !other.cluster().equals(cluster)
                                && isTaken.test(other.cluster()))
                ? own.withSite("%.80s-%s".formatted(own.site(), cluster))
                : own;
    }

    byte[] content(SiteSummary own) {
        return ServerJson.write(
                ServerJson.read(ServerJson.write(own), ObjectNode.class).put(CLUSTER, cluster));
    }
}
