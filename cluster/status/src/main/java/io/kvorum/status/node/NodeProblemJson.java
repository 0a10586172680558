package io.kvorum.status.node;

import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The form in which nodes report their problems: servers in their report, and agents in an annotation of their Node. Stateless. */
public final class NodeProblemJson {
    public static final String ANNOTATION = "kvorum.io/problems";

    private static final int MAX_PROBLEMS = 20;
    private static final int MAX_PEERS = 4;
    private static final int MAX_CLAIMS = 20;
    private static final int MAX_DETAIL_CHARS = 400;
    private static final int MAX_ANNOTATION_CHARS = 64 << 10;

    private NodeProblemJson() {}

    public static ArrayNode write(List<NodeProblem> problems) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (NodeProblem problem : problems.stream().limit(MAX_PROBLEMS).toList()) {
            ObjectNode json = list.addObject()
                    .put("kind", problem.kind().id())
                    .put("severity", problem.severity().name().toLowerCase(Locale.ROOT))
                    .put("detail", shortened(problem.detail()));
            problem.peers().forEach(json.putArray("peers")::add);
            problem.claims().stream()
                    .limit(MAX_CLAIMS)
                    .forEach(claim -> json.withArrayProperty("claims").add(claim));
        }
        return list;
    }

    /** Drops what a node may not report, because a compromised agent writes the list. */
    public static List<NodeProblem> read(JsonNode list) {
        return list.valueStream()
                .limit(MAX_PROBLEMS)
                .flatMap(json -> problem(json).stream())
                .toList();
    }

    private static Optional<NodeProblem> problem(JsonNode json) {
        return ProblemKind.find(text(json.path("kind")))
                .filter(kind -> kind.scope().isReportedByNodes())
                .map(kind -> new NodeProblem(
                        kind,
                        text(json.path("severity")).equals("advice")
                                ? Severity.ADVICE
                                : Collections.max(List.of(kind.severity(), Severity.WARNING)),
                        shortened(text(json.path("detail"))),
                        json.path("peers")
                                .valueStream()
                                .limit(MAX_PEERS)
                                .map(NodeProblemJson::text)
                                .toList(),
                        json.path("claims")
                                .valueStream()
                                .limit(MAX_CLAIMS)
                                .map(NodeProblemJson::text)
                                .toList()));
    }

    /** @param version the node's release, with which readers recognize an annotation that remains after a rollback */
    public static String annotation(String version, List<NodeProblem> problems) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("version", version)
                .set("problems", write(problems))
                .toString();
    }

    /** Returns the problems in a Node's annotation; none if it is invalid, or if another release wrote it. */
    public static List<NodeProblem> ofNode(JsonNode node) {
        return ofAnnotation(
                text(node.at("/metadata/annotations").path(ANNOTATION)),
                text(node.at("/status/nodeInfo/kubeletVersion")));
    }

    public static List<NodeProblem> ofAnnotation(String annotation, String version) {
        if (annotation.isEmpty() || annotation.length() > MAX_ANNOTATION_CHARS) {
            return List.of();
        }
        try {
            JsonNode json = JsonMapper.shared().readTree(annotation);
            return text(json.path("version")).equals(version) ? read(json.path("problems")) : List.of();
        } catch (JacksonException _) {
            return List.of();
        }
    }

    private static String text(JsonNode value) {
        return value.stringValueOpt().orElse("");
    }

    private static String shortened(String text) {
        return text.length() <= MAX_DETAIL_CHARS ? text : text.substring(0, MAX_DETAIL_CHARS - 3) + "...";
    }
}
