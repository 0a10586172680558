package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.discovery.RemoteVersion;
import io.kvorum.apimachinery.openapi.RemoteSchemas;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.http.Headers;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Caches the discovery and OpenAPI documents of an aggregated API. Polls in a background task, so that discovery never waits for that
 * server. Thread-safe; start and close it once.
 */
final class RemoteDocuments implements AutoCloseable {
    private static final Duration EVERY = Duration.ofSeconds(60);
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final GroupVersion groupVersion;
    private final ExtensionApiServer server;
    private final BackgroundTask task;
    private JsonNode resources = Tree.object();
    private volatile RemoteVersion version;
    private volatile Optional<String> openApiV3 = Optional.empty();
    private volatile Optional<RemoteSchemas> schemas = Optional.empty();

    RemoteDocuments(GroupVersion groupVersion, ExtensionApiServer server) {
        this.groupVersion = groupVersion;
        this.server = server;
        this.version = RemoteVersion.of(groupVersion, resources, false);
        this.task = BackgroundTask.named("aggregated-api-discovery")
                .subject(groupVersion.apiVersion())
                .every(EVERY)
                .backoff(RETRY, RETRY)
                .expecting(IOException.class)
                .build(this::refresh);
    }

    void start() {
        task.start();
    }

    /** The API's path, such as {@code /apis/metrics.k8s.io/v1beta1}. */
    String path() {
        return groupVersion.path();
    }

    /** Returns the API's discovery entry with its freshness. The entry has no resources if the API's server never responded. */
    RemoteVersion version() {
        return version;
    }

    /** Returns the URL of the API's OpenAPI v3 document; empty if the API has no such document. */
    Optional<String> openApiV3() {
        return openApiV3;
    }

    Optional<RemoteSchemas> schemas() {
        return schemas;
    }

    @Override
    public void close() {
        task.cancel();
    }

    private void refresh() throws IOException {
        try {
            refreshResources();
            refreshOpenApi();
        } catch (RuntimeException e) { // the documents of another server must not make this one unhealthy
            throw new IOException("cannot read the documents of the aggregated API: " + e, e);
        }
    }

    private void refreshResources() throws IOException {
        boolean isFresh = false;
        try {
            resources = document(groupVersion.path());
            isFresh = true;
        } finally {
            version = RemoteVersion.of(groupVersion, resources, isFresh);
        }
    }

    private void refreshOpenApi() {
        String path = groupVersion.path().substring(1);
        openApiV3 = requested("/openapi/v3")
                .map(index -> Tree.text(index, "paths", path, "serverRelativeURL"))
                .filter(url -> !url.isEmpty());
        schemas = requested("/openapi/v2").map(document -> RemoteSchemas.of(groupVersion, document));
    }

    /** Fetches an optional document; returns empty on failure. */
    private Optional<JsonNode> requested(String path) {
        try {
            return Optional.of(document(path));
        } catch (IOException | JacksonException e) {
            return Optional.empty();
        }
    }

    private JsonNode document(String path) throws IOException {
        Headers headers = CallerHeaders.add(new Headers().add("Accept", "application/json"), CallerHeaders.AGGREGATOR);
        ExtensionApiServer.Document answer = server.get(path, headers, AggregatedApi.TIMEOUT);
        if (answer.status() != 200) {
            throw new IOException("%s returned status %d".formatted(path, answer.status()));
        }
        return JsonMapper.shared().readTree(answer.text());
    }
}
