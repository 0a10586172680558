package io.kvorum.status.web;

import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.PriorityQueue;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds the problems of a resource. Parses one object at a time, so its memory does not grow with the cluster. Thread-safe. */
final class ProblemScanner {
    static final int MAX_ITEMS = 25;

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
        var newest = new PriorityQueue<>(Problem.NEWEST_FIRST.reversed());
        int total = 0;
        ObjectReader reader = JsonMapper.shared().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        try (JsonParser parser = reader.createParser(list)) {
            skipToItems(parser);
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                Optional<Problem> problem = resource.problem(reader.readTree(parser), now);
                if (problem.isPresent()) {
                    total++;
                    newest.add(problem.get());
                }
                if (newest.size() > MAX_ITEMS) {
                    newest.remove();
                }
            }
        }
        ObjectNode result = JsonMapper.shared()
                .createObjectNode()
                .put("time", now.toString())
                .put("total", total);
        ArrayNode items = result.putArray("items");
        newest.stream().sorted(Problem.NEWEST_FIRST).map(Problem::json).forEach(items::add);
        return result;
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
