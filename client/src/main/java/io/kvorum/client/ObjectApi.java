package io.kvorum.client;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.kvorum.model.JsonSpans;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The write operations of controllers, with preconditions on the object that was read: updates send its resourceVersion, deletions its
 * UID. The result of an update or patch may lack managed fields. A rejected request throws {@link KubernetesClientException}.
 * Thread-safe.
 */
public final class ObjectApi {
    /** The propagation policy of a deletion. */
    public enum Dependents {
        BACKGROUND("Background"),
        FOREGROUND("Foreground"),
        ORPHAN("Orphan");

        private final String text;

        Dependents(String text) {
            this.text = text;
        }
    }

    private static final int CONFLICT_TRIES = 5;
    private static final String JSON = "application/json";
    private static final String MERGE = "application/merge-patch+json";

    private final KubernetesClient client;
    private final @Nullable LocalRequest local;

    public ObjectApi(KubernetesClient client) {
        this.client = client;
        this.local = LocalRequest.of(client);
    }

    public KubernetesClient client() {
        return client;
    }

    /** Reads from the API server, not from a cache. Before a deletion, use {@link #findCurrent(Class, ObjectKey)}. */
    public <T extends HasMetadata> Optional<T> find(Class<T> kind, ObjectKey key) {
        if (!isPathSegment(key.namespace()) || !isPathSegment(key.name())) {
            return Optional.empty();
        }
        if (local == null || !isAddressable(kind, key)) {
            return Optional.ofNullable(at(kind, key).get());
        }
        try {
            return Optional.of(
                    Json.read(local.send("GET", ApiResource.of(kind).path(key), JSON, new byte[0]), 0, kind));
        } catch (KubernetesClientException e) {
            return emptyIfMissing(e);
        }
    }

    /** No object can have any other name. */
    private static boolean isPathSegment(String name) {
        return !name.contains("/") && !name.contains("%") && !name.equals(".") && !name.equals("..");
    }

    private static <T> Optional<T> emptyIfMissing(KubernetesClientException failure) {
        if (failure.getCode() != 404) {
            throw failure;
        }
        return Optional.empty();
    }

    /**
     * Returns true if the object's path can be built directly; false if fabric8 has to find the object's resource or namespace, or if
     * its name is unusual.
     */
    private static boolean isAddressable(Class<? extends HasMetadata> kind, ObjectKey key) {
        return isAddressable(kind, key.namespace())
                && !key.name().isEmpty()
                && key.name().chars().allMatch(c -> c < 128 && (Character.isLetterOrDigit(c) || c == '-' || c == '.'));
    }

    private static boolean isAddressable(Class<? extends HasMetadata> kind, @Nullable String namespace) {
        return kind != GenericKubernetesResource.class
                && ApiResource.of(kind).namespaced() == (namespace != null && !namespace.isEmpty());
    }

    public <T extends HasMetadata> T create(T object) {
        return createLocally(object)
                .map(created -> Json.read(created, 0, kindOf(object)))
                .orElseGet(() -> client.resource(object).create());
    }

    /** Creates an object and returns its name, without decoding the rest of the response. */
    public String createForName(HasMetadata object) {
        return createLocally(object)
                .map(created -> JsonSpans.rawString(created, JsonSpans.field(created, 0, "metadata", "name")))
                .orElseGet(() -> client.resource(object).create().getMetadata().getName());
    }

    /** Creates the object with a local request and returns the response; empty if fabric8 has to send the request instead. */
    private Optional<byte[]> createLocally(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        if (local == null
                || !isAddressable(object.getClass(), namespace)
                || object.getMetadata().getResourceVersion() != null) {
            return Optional.empty();
        }
        ApiResource resource = ApiResource.of(object.getClass());
        String path = resource.namespaced() ? resource.pathIn(namespace) : resource.path();
        return Optional.of(local.send("POST", path, JSON, Json.bytes(object)));
    }

    /** Creates an object at the path of a list or subresource, without decoding the response. */
    public void createAt(String path, Object body) {
        send("POST", path, body);
    }

    private void send(String method, String path, Object body) {
        if (local == null) {
            client.raw(path, method, body);
        } else {
            local.send(method, path, JSON, Json.bytes(body));
        }
    }

    /** Creates the object unless it exists; returns true if it was created. */
    public <T extends HasMetadata> boolean createIfAbsent(T object) {
        try {
            create(object);
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == 409) {
                return false;
            }
            throw e;
        }
    }

    public <T extends HasMetadata> T update(T object) {
        return updateLocally(object, "").orElseGet(() -> client.resource(object).update());
    }

    public <T extends HasMetadata> T updateStatus(T object) {
        return updateLocally(object, "/status")
                .orElseGet(() -> client.resource(object).updateStatus());
    }

    /** Updates the object with a local request and returns the result; empty if fabric8 has to send the request instead. */
    private <T extends HasMetadata> Optional<T> updateLocally(T object, String subresource) {
        if (local == null
                || object.getMetadata().getResourceVersion() == null
                || !isAddressable(kindOf(object), ObjectKey.of(object))) {
            return Optional.empty();
        }
        String path = ApiResource.of(kindOf(object)).path(ObjectKey.of(object)) + subresource;
        return Optional.of(
                Json.readWithoutManagedFields(local.send("PUT", path, JSON, Json.bytes(object)), 0, kindOf(object)));
    }

    /** Reads, modifies and updates the object, retrying on conflict; empty if it does not exist. */
    public <T extends HasMetadata> Optional<T> change(Class<T> kind, ObjectKey key, UnaryOperator<T> change) {
        return retrying(kind, key, change, this::update);
    }

    /** Reads, modifies and updates the object's status, retrying on conflict; empty if the object does not exist. */
    public <T extends HasMetadata> Optional<T> changeStatus(Class<T> kind, ObjectKey key, UnaryOperator<T> change) {
        return retrying(kind, key, change, this::updateStatus);
    }

    /**
     * Modifies exactly this object, never a later one with the same name, retrying on conflict; returns empty if the object does not
     * exist.
     */
    public <T extends HasMetadata> Optional<T> change(T object, UnaryOperator<T> change) {
        return change(kindOf(object), ObjectKey.of(object), ifSame(object, change));
    }

    /** Modifies the status of exactly this object, never of a later one with the same name, retrying on conflict. */
    public <T extends HasMetadata> Optional<T> changeStatus(T object, UnaryOperator<T> change) {
        return changeStatus(kindOf(object), ObjectKey.of(object), ifSame(object, change));
    }

    @SuppressWarnings("unchecked")
    private static <T extends HasMetadata> Class<T> kindOf(T object) {
        return (Class<T>) object.getClass();
    }

    private static <T extends HasMetadata> UnaryOperator<T> ifSame(T object, UnaryOperator<T> change) {
        String uid = object.getMetadata().getUid();
        return live -> uid.equals(live.getMetadata().getUid()) ? change.apply(live) : live;
    }

    private <T extends HasMetadata> Optional<T> retrying(
            Class<T> kind, ObjectKey key, UnaryOperator<T> change, UnaryOperator<T> write) {
        for (int attempt = 1; ; attempt++) {
            Optional<T> found = find(kind, key);
            if (found.isEmpty()) {
                return Optional.empty();
            }
            try {
                return Optional.of(write.apply(change.apply(found.get())));
            } catch (KubernetesClientException e) {
                if (e.getCode() == 404) {
                    return Optional.empty();
                }
                if (e.getCode() != 409 || attempt == CONFLICT_TRIES) {
                    throw e;
                }
            }
        }
    }

    /** Applies a JSON merge patch; returns empty if the object does not exist. */
    public <T extends HasMetadata> Optional<T> mergePatch(Class<T> kind, ObjectKey key, String json) {
        return patched(kind, ApiResource.of(kind).path(key), MERGE, json);
    }

    /** Applies a JSON merge patch to the status; returns empty if the object does not exist. */
    public <T extends HasMetadata> Optional<T> mergePatchStatus(Class<T> kind, ObjectKey key, String json) {
        return patched(kind, ApiResource.of(kind).path(key) + "/status", MERGE, json);
    }

    /** Applies a strategic merge patch to the status, which keeps the conditions of other writers; empty if the object does not exist. */
    public <T extends HasMetadata> Optional<T> strategicPatchStatus(Class<T> kind, ObjectKey key, String json) {
        return patched(
                kind, ApiResource.of(kind).path(key) + "/status", "application/strategic-merge-patch+json", json);
    }

    private <T extends HasMetadata> Optional<T> patched(Class<T> kind, String path, String type, String json) {
        return patched(path, type, json).map(patched -> Json.readWithoutManagedFields(patched, 0, kind));
    }

    private Optional<byte[]> patched(String path, String type, String json) {
        if (local == null) {
            return RawRequest.patch(client, path, type, json).map(text -> text.getBytes(StandardCharsets.UTF_8));
        }
        try {
            return Optional.of(local.send("PATCH", path, type, json.getBytes(StandardCharsets.UTF_8)));
        } catch (KubernetesClientException e) {
            return emptyIfMissing(e);
        }
    }

    /** Deletes exactly this object; false if it no longer exists or was replaced by one with the same name. */
    public boolean delete(HasMetadata object, Dependents dependents) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("propagationPolicy", dependents.text);
        return delete(object, options);
    }

    /** Deletes exactly this object with a grace period of zero, without waiting for the kubelet. */
    public boolean deleteNow(HasMetadata object) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("gracePeriodSeconds", 0);
        return delete(object, options);
    }

    private boolean delete(HasMetadata object, Map<String, Object> options) {
        options.put("kind", "DeleteOptions");
        options.put("apiVersion", "v1");
        options.put("preconditions", Map.of("uid", object.getMetadata().getUid()));
        return deleteAt(ApiResource.of(object.getClass()).path(ObjectKey.of(object)), options);
    }

    /** Deletes the object at a path with the given DeleteOptions; false if it does not exist or a precondition fails. */
    public boolean deleteAt(String path, Map<String, Object> options) {
        try {
            send("DELETE", path, options);
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == 404 || e.getCode() == 409) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Lists only the metadata of the objects at a path. This needs no conversion, so it works for custom resources whose conversion
     * webhook is gone. Fails as {@link #findCurrent(ApiResource, ObjectKey)} does.
     */
    public List<ObjectMetadata> metadataAt(String path) {
        List<ObjectMetadata> items = new ArrayList<>();
        RawRequest.listMetadata(client, path, items::add);
        return items;
    }

    /** Deletes the collection at a path with the given DeleteOptions. This needs no conversion webhook. */
    public void deleteAllAt(String path, Map<String, Object> options) {
        RawRequest.deleteList(client, path, Json.of(options).toString());
    }

    /** Applies a JSON merge patch to the object at a path; false if it does not exist. */
    public boolean mergePatchAt(String path, String json) {
        return patched(path, MERGE, json).isPresent();
    }

    /** Reads the object or list at a path; empty if it or its resource does not exist. */
    public Optional<JsonNode> findAt(String path) {
        return RawRequest.get(client, path).map(Json::parse);
    }

    /**
     * Reads an object whose absence leads to a deletion. The result is empty only with an {@link AbsenceProof}.
     *
     * @throws KubernetesClientException with code 404 if the resource is not served in this version, and 503 without a quorum
     */
    public Optional<JsonNode> findCurrent(ApiResource resource, ObjectKey key) {
        return current(resource, key).map(Json::parse);
    }

    /** As {@link #findCurrent(ApiResource, ObjectKey)}, for a model class. */
    public <T extends HasMetadata> Optional<T> findCurrent(Class<T> kind, ObjectKey key) {
        return current(ApiResource.of(kind), key).map(text -> Json.read(text, kind));
    }

    private Optional<String> current(ApiResource resource, ObjectKey key) {
        return !key.name().isEmpty() && isPathSegment(key.namespace()) && isPathSegment(key.name())
                ? RawRequest.getCurrent(client, resource.path(key), key.name())
                : Optional.empty();
    }

    /** Lists a namespace's objects, if a missing one leads to a deletion. Fails as {@link #findCurrent(ApiResource, ObjectKey)} does. */
    public <T extends HasMetadata> List<T> listCurrent(Class<T> kind, String namespace) {
        return RawRequest.getCurrent(client, ApiResource.of(kind).pathIn(namespace), "").stream()
                .flatMap(list -> Json.parse(list).path("items").valueStream())
                .map(item -> Json.read(item.toString(), kind))
                .toList();
    }

    /**
     * Applies an object on the server, taking over conflicting fields and rejecting unknown ones.
     *
     * @return false if its resource or namespace does not exist
     */
    public boolean applyAt(String path, JsonNode object, String fieldManager, boolean isDryRun) {
        String query =
                "?force=true&fieldValidation=Strict&fieldManager=" + fieldManager + (isDryRun ? "&dryRun=All" : "");
        return RawRequest.apply(client, path + query, object.toString()).isPresent();
    }

    private <T extends HasMetadata> Resource<T> at(Class<T> kind, ObjectKey key) {
        var kinds = client.resources(kind);
        // fabric8 inserts both into the URL unchanged.
        String name = ApiResource.escaped(key.name());
        return key.namespace().isEmpty()
                ? kinds.withName(name)
                : kinds.inNamespace(ApiResource.escaped(key.namespace())).withName(name);
    }
}
