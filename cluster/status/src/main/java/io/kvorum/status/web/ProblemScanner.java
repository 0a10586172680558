package io.kvorum.status.web;

import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds the problems of a resource. Parses one object at a time, so its memory does not grow with the cluster. Thread-safe. */
final class ProblemScanner {
    static final int MAX_ITEMS = 25;

    private record Row(String namespace, Problem problem) {}

    private final LocalCall supervisor;
    private final InstantSource clock;

    ProblemScanner(LocalCall supervisor, InstantSource clock) {
        this.supervisor = supervisor;
        this.clock = clock;
    }

    /** Returns the {@code total} number of problems, the newest as {@code items}, and the {@code time} of the scan. */
    ObjectNode scan(ListedResource resource) throws IOException {
        Headers headers = new Headers().set("Accept", "application/json").set("User-Agent", StatusPage.USER_AGENT);
        try (LocalCall.Response response =
                supervisor.send("GET", resource.listPath(), headers, InputStream.nullInputStream())) {
            if (response.status() != 200) {
                throw new IOException("listing %s returned status %d".formatted(resource.plural(), response.status()));
            }
            return read(resource, response.body());
        }
    }

    private ObjectNode read(ListedResource resource, InputStream list) {
        Instant now = clock.instant();
        List<Row> newest = new ArrayList<>();
        int total = 0;
        ObjectReader reader = JsonMapper.shared().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        try (JsonParser parser = reader.createParser(list)) {
            skipToItems(parser);
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                JsonNode object = reader.readTree(parser);
                Optional<Problem> problem = resource.problem(object, now);
                if (problem.isPresent()) {
                    total++;
                    newest.add(new Row(object.at("/metadata/namespace").asString(""), problem.get()));
                }
                if (newest.size() > MAX_ITEMS) {
                    removeOne(newest);
                }
            }
        }
        ObjectNode result = JsonMapper.shared()
                .createObjectNode()
                .put("time", now.toString())
                .put("total", total);
        ArrayNode items = result.putArray("items");
        newest.stream()
                .map(Row::problem)
                .sorted(Problem.NEWEST_FIRST)
                .map(Problem::json)
                .forEach(items::add);
        return result;
    }

    /** Removes the oldest row of the namespaces with the most rows, so that one namespace cannot displace the others. */
    private static void removeOne(List<Row> rows) {
        Map<String, Integer> counts = new HashMap<>();
        rows.forEach(row -> counts.merge(row.namespace(), 1, Integer::sum));
        rows.remove(Collections.max(
                rows,
                Comparator.<Row>comparingInt(row -> counts.getOrDefault(row.namespace(), 0))
                        .thenComparing(Row::problem, Problem.NEWEST_FIRST)));
    }

    private static void skipToItems(JsonParser parser) {
        parser.nextToken();
        for (String field = parser.nextName(); field != null; field = parser.nextName()) {
            parser.nextToken();
            if (field.equals("items")) {
                return;
            }
            parser.skipChildren();
        }
    }
}
