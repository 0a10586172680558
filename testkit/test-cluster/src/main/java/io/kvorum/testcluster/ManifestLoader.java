package io.kvorum.testcluster;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.model.Revision;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.testcluster.ManifestFiles.Manifest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Applies manifest files, and redirects webhooks to the test. Each method returns when its writes are in effect. Thread-safe. */
final class ManifestLoader {
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(10);

    private final ApiServer server;
    private final AdminApi api;
    private final ClusterReader reader;

    ManifestLoader(ApiServer server, AdminApi api, ClusterReader reader) {
        this.server = server;
        this.api = api;
        this.reader = reader;
    }

    /** @param namespace the namespace of objects that name none */
    void apply(List<Manifest> manifests, String namespace) throws InterruptedException {
        for (Manifest manifest : manifests) {
            try {
                apply(manifest.object(), namespace);
            } catch (AdminApi.Rejected | IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "failed to apply %s: %s".formatted(manifest.file(), e.getMessage()), e);
            }
        }
    }

    /** Applies the objects that no longer exist, and leaves the others as they are. */
    void restore(List<Manifest> manifests, String namespace) throws InterruptedException {
        for (Manifest manifest : manifests) {
            Optional<ObjectPath> path =
                    reader.typeOf(manifest.object()).map(type -> path(type, manifest.object(), namespace));
            if (path.isEmpty() || isDeleted(path.get())) {
                apply(List.of(manifest), namespace);
            }
        }
    }

    /** Waits for a deletion that is in progress. */
    private boolean isDeleted(ObjectPath path) throws InterruptedException {
        reader.await(
                path.type(),
                DELETION_TIMEOUT,
                () -> reader.find(path)
                        .filter(object -> Tree.has(object, "metadata", "deletionTimestamp"))
                        .isEmpty());
        return reader.find(path).isEmpty();
    }

    private static ObjectPath path(ResourceType type, ObjectNode object, String defaultNamespace) {
        String own = Tree.text(object, "metadata", "namespace");
        return ClusterReader.path(type, own.isEmpty() ? defaultNamespace : own, Tree.text(object, "metadata", "name"));
    }

    private void apply(ObjectNode object, String defaultNamespace) throws InterruptedException {
        ResourceType type = reader.typeOf(object)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the cluster has no kind %s in %s; apply its CustomResourceDefinition first"
                                .formatted(Tree.text(object, "kind"), Tree.text(object, "apiVersion"))));
        ObjectPath path = path(type, object, defaultNamespace);
        awaitEffect(path, api.apply(path, object));
        if (type.kind().equals("CustomResourceDefinition")) {
            awaitServed(path);
        }
    }

    private void awaitEffect(ObjectPath path, JsonNode written) throws InterruptedException {
        var revision = new Revision(Long.parseLong(Tree.text(written, "metadata", "resourceVersion")));
        if (!ClusterReader.poll(() -> server.hasSeen(path.type().id(), revision))) {
            throw new IllegalStateException(
                    "the API server did not load %s %s".formatted(path.type().kind(), path.name()));
        }
    }

    private void awaitServed(ObjectPath definition) throws InterruptedException {
        new ObjectWait(reader, definition).condition("Established", ClusterReader.COMPONENT_TIMEOUT);
        JsonNode spec =
                reader.find(definition).orElseThrow(definition::notFound).path("spec");
        for (ObjectNode version : Tree.objects(spec, "versions")) {
            JsonNode sample = Tree.object()
                    .put("apiVersion", Tree.text(spec, "group") + "/" + Tree.text(version, "name"))
                    .put("kind", Tree.text(spec, "names", "kind"));
            if (Tree.flag(version, "served")
                    && !ClusterReader.poll(() -> reader.typeOf(sample).isPresent())) {
                throw new IllegalStateException("the API server does not serve " + definition.name());
            }
        }
    }

    /** Points the webhook configurations and the CustomResourceDefinition with this name at a loopback port, and keeps their paths. */
    void redirectWebhooks(String name, int port, String caBundle) throws InterruptedException {
        boolean isFound = false;
        for (String kind :
                List.of(ManifestFiles.WEBHOOKS.get(0), ManifestFiles.WEBHOOKS.get(1), "CustomResourceDefinition")) {
            var path = new ObjectPath(reader.type(kind), "", name);
            ObjectNode object = reader.find(path).orElseGet(Tree::object);
            List<ObjectNode> configs = Stream.concat(
                            Tree.objects(object, "webhooks").stream(),
                            Tree.objectAt(object, "spec", "conversion", "webhook").stream())
                    .map(webhook -> Tree.ensureObject(webhook, "clientConfig"))
                    .toList();
            if (!configs.isEmpty()) {
                configs.forEach(config -> redirect(config, port, caBundle));
                Tree.ensureObject(object, "metadata").remove("managedFields");
                awaitEffect(path, api.update(path, object));
                isFound = true;
            }
        }
        if (!isFound) {
            throw new IllegalArgumentException(
                    "no webhook configuration, and no CustomResourceDefinition with a conversion webhook, is named \"%s\"; apply it first"
                            .formatted(name));
        }
    }

    private static void redirect(ObjectNode config, int port, String caBundle) {
        String path = config.has("url")
                ? URI.create(Tree.text(config, "url")).getRawPath()
                : Tree.text(config, "service", "path");
        config.removeAll().put("url", "https://127.0.0.1:" + port + path).put("caBundle", caBundle);
    }
}
