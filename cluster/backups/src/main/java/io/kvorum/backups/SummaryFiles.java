package io.kvorum.backups;

import io.kvorum.http.client.ServerJson;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.status.SiteSummary;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The summaries in one cluster's target. Each file names its cluster, so that no cluster replaces that of another.
 *
 * @param cluster the tag of the cluster that has read them
 * @param ofOthers the summaries of other clusters. One that names no cluster is left out.
 */
record SummaryFiles(String cluster, List<SiteSummary> ofOthers) {
    private static final String CLUSTER = "cluster";
    private static final int MAX_FILES = 50;
    private static final int MAX_FILE_BYTES = 16 << 10;

    static SummaryFiles read(RepositoryFiles files, String cluster) throws IOException {
        List<SiteSummary> others = new ArrayList<>();
        for (String name : files.directories(SiteSummaries.DIRECTORY).stream()
                .limit(MAX_FILES)
                .toList()) {
            try {
                JsonNode json = readOne(files, SiteSummaries.DIRECTORY + "/" + name);
                if (!List.of("", cluster).contains(json.path(CLUSTER).asString(""))) {
                    others.add(ServerJson.read(json, SiteSummary.class));
                }
            } catch (NoSuchFileException | JacksonException _) {
                // It is no cluster's summary.
            }
        }
        return new SummaryFiles(cluster, others);
    }

    static JsonNode readOne(RepositoryFiles files, String directory) throws IOException {
        var content = new ByteArrayOutputStream();
        files.read(
                directory + SiteSummaries.FILE,
                new RepositoryFiles.Span(0, MAX_FILE_BYTES),
                (length, stream) -> RepositoryFiles.copy(stream, content, Math.min(length, MAX_FILE_BYTES)));
        return ServerJson.read(content.toByteArray(), JsonNode.class);
    }

    /** Returns the summary under a name that no other cluster uses here. */
    SiteSummary withFreeName(SiteSummary own) {
        return ofOthers.stream().anyMatch(other -> other.site().equals(own.site()))
                ? own.withSite("%.80s-%s".formatted(own.site(), cluster))
                : own;
    }

    byte[] content(SiteSummary own) {
        return ServerJson.write(
                ServerJson.read(ServerJson.write(own), ObjectNode.class).put(CLUSTER, cluster));
    }
}
