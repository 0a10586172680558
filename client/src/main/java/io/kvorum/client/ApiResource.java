package io.kvorum.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** One version of an API resource, as discovery lists it. */
public record ApiResource(
        String group, String version, String plural, String kind, boolean namespaced, List<String> verbs) {
    private static final ClassValue<ApiResource> OF_MODELS = new ClassValue<>() {
        @Override
        protected ApiResource computeValue(Class<?> kind) {
            return new ApiResource(
                    HasMetadata.getGroup(kind),
                    HasMetadata.getVersion(kind),
                    HasMetadata.getPlural(kind),
                    HasMetadata.getKind(kind),
                    Namespaced.class.isAssignableFrom(kind),
                    List.of());
        }
    };

    public ApiResource {
        verbs = List.copyOf(verbs);
    }

    /** Returns the resource of a fabric8 model class. */
    public static ApiResource of(Class<? extends HasMetadata> kind) {
        return OF_MODELS.get(kind);
    }

    public String apiVersion() {
        return group.isEmpty() ? version : group + "/" + version;
    }

    /** Returns a name such as {@code deployments.apps}, or only the plural for the core group. */
    public String groupResource() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    public boolean can(String verb) {
        return verbs.contains(verb);
    }

    /** Returns the collection path across all namespaces. */
    public String path() {
        return root() + "/" + plural;
    }

    /** Returns the collection path in a namespace. */
    public String pathIn(String namespace) {
        return root() + "/namespaces/" + escaped(namespace) + "/" + plural;
    }

    /** Returns the path of one object. */
    public String path(ObjectKey key) {
        return (key.namespace().isEmpty() ? path() : pathIn(key.namespace())) + "/" + escaped(key.name());
    }

    /** Escapes a path segment. The name of a role or a metric, or one in an unvalidated reference, can contain any character. */
    public static String escaped(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%3A", ":");
    }

    private String root() {
        return group.isEmpty() ? "/api/" + version : "/apis/" + group + "/" + version;
    }
}
