package io.kvorum.apiserver.discovery;

import io.kvorum.apiserver.metrics.MetricFamilies;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The server's version.
 *
 * @param gitVersion such as {@code v1.36.0+kvorum1}
 * @param gitCommit of Kvorum's source; may be empty
 * @param buildDate such as {@code 2026-01-01T00:00:00Z}; empty when unknown
 */
public record VersionInfo(String gitVersion, String gitCommit, String buildDate) {
    private static final String MAJOR = "1";
    private static final String MINOR = "36";

    /** Exports the fields of {@code /version} as a metric. */
    public void register(MetricFamilies families) {
        List<String> fields = List.of(
                "major",
                "minor",
                "gitVersion",
                "gitCommit",
                "gitTreeState",
                "buildDate",
                "goVersion",
                "compiler",
                "platform");
        families.gauge(
                "kubernetes_build_info",
                "Version of the server, in the labels. The value is always 1.",
                List.of(
                        "major",
                        "minor",
                        "git_version",
                        "git_commit",
                        "git_tree_state",
                        "build_date",
                        "go_version",
                        "compiler",
                        "platform"),
                series -> series.call(
                        1,
                        fields.stream()
                                .map(json()::path)
                                .map(JsonNode::asString)
                                .toArray(String[]::new)));
    }

    ObjectNode json() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("major", MAJOR)
                .put("minor", MINOR)
                .put("emulationMajor", MAJOR)
                .put("emulationMinor", MINOR)
                .put("minCompatibilityMajor", MAJOR)
                .put("minCompatibilityMinor", "35")
                .put("gitVersion", gitVersion)
                .put("gitCommit", gitCommit)
                .put("gitTreeState", "clean")
                .put("buildDate", buildDate.isEmpty() ? Instant.EPOCH.toString() : buildDate)
                .put("goVersion", "java" + Runtime.version().feature())
                .put("compiler", "javac")
                .put("platform", "linux/" + architecture());
    }

    private static String architecture() {
        return System.getProperty("os.arch", "").equals("aarch64") ? "arm64" : "amd64";
    }
}
