package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.discovery.RemoteVersion;
import io.kvorum.apimachinery.openapi.RemoteSchemas;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.http.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Caches the discovery and OpenAPI documents of an aggregated API. Polls on its own thread, so that discovery never waits for that
 * server. Thread-safe; start and close it once.
 */
final class RemoteDocuments implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RemoteDocuments.class);
    private static final Duration EVERY = Duration.ofSeconds(60);
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final GroupVersion groupVersion;
    private final ExtensionApiServer server;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private JsonNode resources = Tree.object();
    private volatile RemoteVersion version;
    private volatile Optional<String> openApiV3 = Optional.empty();
    private volatile Optional<RemoteSchemas> schemas = Optional.empty();

    RemoteDocuments(GroupVersion groupVersion, ExtensionApiServer server) {
        this.groupVersion = groupVersion;
        this.server = server;
        this.version = RemoteVersion.of(groupVersion, resources, false);
        this.thread = Thread.ofVirtual()
                .name("discovery-" + groupVersion.apiVersion())
                .unstarted(this::run);
    }

    void start() {
        thread.start();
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
        closed.countDown();
        thread.interrupt();
    }

    private void run() {
        try {
            Duration pause;
            do {
                pause = refresh() ? EVERY : RETRY;
            } while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean refresh() {
        try {
            resources = document(groupVersion.path());
            version = RemoteVersion.of(groupVersion, resources, true);
        } catch (IOException | JacksonException e) {
            version = RemoteVersion.of(groupVersion, resources, false);
            log.atDebug()
                    .addKeyValue("api", groupVersion.apiVersion())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to fetch the discovery or OpenAPI document of an aggregated API");
            return false;
        }
        String path = groupVersion.path().substring(1);
        openApiV3 = requested("/openapi/v3")
                .map(index -> Tree.text(index, "paths", path, "serverRelativeURL"))
                .filter(url -> !url.isEmpty());
        schemas = requested("/openapi/v2").map(document -> RemoteSchemas.of(groupVersion, document));
        return true;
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
