package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.APIGroup;
import io.fabric8.kubernetes.api.model.APIResourceList;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Reads and writes the {@code scale} subresource of any kind, including custom resources. Thread-safe. */
public final class ScaleTarget {
    /** The scale of one object and its API path. */
    public record Scaled(String path, Scale scale) {
        public int wanted() {
            return scale.getSpec() == null
                    ? 0
                    : OptionalFields.or(scale.getSpec().getReplicas(), 0);
        }

        public int present() {
            return scale.getStatus() == null
                    ? 0
                    : OptionalFields.or(scale.getStatus().getReplicas(), 0);
        }

        /** Returns the pod selector in query syntax; empty if the object has none. */
        public String selector() {
            return scale.getStatus() == null
                    ? ""
                    : OptionalFields.or(scale.getStatus().getSelector(), "");
        }
    }

    private final KubernetesClient client;
    /** Resource names by version and kind. A removed resource is looked up again. */
    private final Map<String, String> plurals = new ConcurrentHashMap<>();

    public ScaleTarget(KubernetesClient client) {
        this.client = client;
    }

    /** Finds the scale target; returns empty if the object does not exist or cannot be scaled. */
    public Optional<Scaled> find(String namespace, CrossVersionObjectReference given) {
        CrossVersionObjectReference reference = served(given);
        return plural(reference).flatMap(plural -> {
            String version = version(reference);
            String path = (version.contains("/") ? "/apis/" : "/api/") + version + "/namespaces/" + namespace + "/"
                    + plural + "/" + ApiResource.escaped(reference.getName()) + "/scale";
            String answer = client.raw(path);
            if (answer == null) {
                plurals.remove(version + "/" + reference.getKind());
                return Optional.empty();
            }
            return Optional.of(new Scaled(path, Json.read(answer, Scale.class)));
        });
    }

    /** Returns the group-qualified resource name, as the custom metrics API uses it. */
    public Optional<String> groupResource(CrossVersionObjectReference given) {
        CrossVersionObjectReference reference = served(given);
        String version = version(reference);
        int slash = version.indexOf('/');
        return plural(reference).map(plural -> slash < 0 ? plural : plural + "." + version.substring(0, slash));
    }

    /** The message for a reference to a kind that is not served. */
    public static String unknownKind(CrossVersionObjectReference reference) {
        String version = version(reference);
        return "no matches for kind \"%s\" in group \"%s\""
                .formatted(reference.getKind(), version.substring(0, Math.max(0, version.indexOf('/'))));
    }

    /** True if discovery lists a scale subresource for the kind. */
    public boolean isScalable(CrossVersionObjectReference reference) {
        APIResourceList served = client.getApiResources(version(reference));
        return served != null
                && plural(reference)
                        .filter(plural -> served.getResources().stream()
                                .anyMatch(each -> each.getName().equals(plural + "/scale")))
                        .isPresent();
    }

    /** Replaces a version that is no longer served with the preferred version of its group. */
    private CrossVersionObjectReference served(CrossVersionObjectReference reference) {
        int slash = version(reference).indexOf('/');
        if (slash < 1 || plural(reference).isPresent()) {
            return reference;
        }
        return Optional.ofNullable(client.getApiGroup(version(reference).substring(0, slash)))
                .map(APIGroup::getPreferredVersion)
                .map(preferred -> new CrossVersionObjectReference(
                        preferred.getGroupVersion(), reference.getKind(), reference.getName()))
                .orElse(reference);
    }

    private static String version(CrossVersionObjectReference reference) {
        String version = reference.getApiVersion();
        return version == null || version.isEmpty() ? "v1" : version;
    }

    private Optional<String> plural(CrossVersionObjectReference reference) {
        String version = version(reference);
        String key = version + "/" + reference.getKind();
        String known = plurals.get(key);
        if (known != null) {
            return Optional.of(known);
        }
        APIResourceList served = client.getApiResources(version);
        Optional<String> found = served == null
                ? Optional.empty()
                : served.getResources().stream()
                        .filter(each -> reference.getKind().equals(each.getKind())
                                && !each.getName().contains("/"))
                        .map(each -> each.getName())
                        .findFirst();
        found.ifPresent(plural -> plurals.put(key, plural));
        return found;
    }

    public void write(Scaled scaled, int replicas) {
        Scale next = new ScaleBuilder(scaled.scale())
                .editOrNewSpec()
                .withReplicas(replicas)
                .endSpec()
                .build();
        client.raw(scaled.path(), "PUT", next);
    }
}
