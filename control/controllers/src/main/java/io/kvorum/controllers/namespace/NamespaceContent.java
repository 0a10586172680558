package io.kvorum.controllers.namespace;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ApiResource;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.ObjectMetadata;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Deletes all objects in a namespace and reports what remains. One thread per namespace. */
final class NamespaceContent {
    /** The objects that remain: counts by resource and by finalizer, the failures, and the resources that returned 404. */
    record Left(
            Map<String, Integer> counts,
            Map<String, Integer> finalizers,
            List<String> failures,
            List<ApiResource> notFound) {
        boolean isEmpty() {
            return counts.isEmpty() && failures.isEmpty();
        }

        String countsText() {
            return counts.entrySet().stream()
                    .map(entry -> entry.getKey() + " has " + entry.getValue() + " resource instances")
                    .collect(Collectors.joining(", "));
        }

        String finalizersText() {
            return finalizers.entrySet().stream()
                    .map(entry -> entry.getKey() + " in " + entry.getValue() + " resource instances")
                    .collect(Collectors.joining(", "));
        }
    }

    private final ObjectApi api;

    NamespaceContent(ObjectApi api) {
        this.api = api;
    }

    Left delete(String namespace, List<ApiResource> resources) {
        Left left = new Left(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), new ArrayList<>());
        resources.forEach(resource -> delete(namespace, resource, left));
        return left;
    }

    private void delete(String namespace, ApiResource resource, Left left) {
        try {
            List<ObjectMetadata> items = api.metadataAt(resource.pathIn(namespace));
            if (items.isEmpty()) {
                return;
            }
            if (items.stream().anyMatch(item -> !item.deleting())) {
                deleteAll(namespace, resource, items);
                items = api.metadataAt(resource.pathIn(namespace));
            }
            if (!items.isEmpty()) {
                left.counts.put(resource.plural() + "." + resource.group(), items.size());
                for (ObjectMetadata item : items) {
                    item.finalizers().forEach(finalizer -> left.finalizers.merge(finalizer, 1, Integer::sum));
                }
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() == 404) {
                left.notFound.add(resource);
            } else if (e.getCode() != 405) {
                left.failures.add(resource.groupResource() + ": " + ApiErrors.message(e));
            }
        }
    }

    private void deleteAll(String namespace, ApiResource resource, List<ObjectMetadata> items) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("kind", "DeleteOptions");
        options.put("apiVersion", "v1");
        options.put("propagationPolicy", "Background");
        if (resource.can("deletecollection")) {
            api.deleteAllAt(resource.pathIn(namespace), options);
        } else {
            for (ObjectMetadata item : items) {
                String name = item.key().name();
                api.deleteAt(resource.path(new ObjectKey(namespace, name)), options);
            }
        }
    }
}
