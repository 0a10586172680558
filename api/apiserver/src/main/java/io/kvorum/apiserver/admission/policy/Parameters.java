package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.selector.MalformedSelector;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.policy.Policy.Binding;
import io.kvorum.apiserver.admission.policy.Policy.Misconfigured;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.kinds.Kinds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Resolves the objects that a binding passes to its policy as {@code params}. Thread-safe. */
final class Parameters {
    private Parameters() {}

    /**
     * @param namespace of the request; empty for none
     * @return one entry per evaluation, which is empty for a policy without parameters
     */
    static List<Optional<ObjectNode>> of(
            Policy policy, Binding binding, String namespace, Kinds kinds, ClusterObjects objects)
            throws Misconfigured {
        JsonNode kind = Tree.at(policy.spec(), "paramKind");
        JsonNode reference = Tree.at(binding.spec(), "paramRef");
        if (kind.isMissingNode() || reference.isMissingNode()) {
            return List.of(Optional.empty());
        }
        ResourceType type = type(kind, kinds);
        String place = place(type, Tree.text(reference, "namespace"), namespace);
        List<Optional<ObjectNode>> found = new ArrayList<>();
        if (Tree.has(reference, "name")) {
            objects.find(type.id(), place, Tree.text(reference, "name"))
                    .ifPresent(each -> found.add(Optional.of(each)));
        } else {
            LabelSelector selector = selector(reference);
            for (ObjectNode each : objects.list(type.id(), place)) {
                if (selector.matches(Tree.textMap(each, "metadata", "labels"))) {
                    found.add(Optional.of(each));
                }
            }
        }
        if (found.isEmpty() && Tree.text(reference, "parameterNotFoundAction").equals("Deny")) {
            throw new Misconfigured("no params found for policy binding with `Deny` parameterNotFoundAction");
        }
        return found;
    }

    private static LabelSelector selector(JsonNode reference) throws Misconfigured {
        try {
            return LabelSelector.of(Tree.at(reference, "selector"));
        } catch (MalformedSelector e) {
            throw new Misconfigured("paramRef.selector: " + e.problem());
        }
    }

    private static ResourceType type(JsonNode kind, Kinds kinds) throws Misconfigured {
        String apiVersion = Tree.text(kind, "apiVersion");
        int slash = apiVersion.indexOf('/');
        GroupVersion version =
                new GroupVersion(apiVersion.substring(0, Math.max(0, slash)), apiVersion.substring(slash + 1));
        String name = Tree.text(kind, "kind");
        return kinds.kind(new GroupVersionKind(version.group(), version.version(), name))
                .orElseThrow(
                        () -> new Misconfigured("paramKind kind `%s, Kind=%s` not known".formatted(apiVersion, name)));
    }

    private static String place(ResourceType type, String wanted, String namespace) throws Misconfigured {
        if (!type.isNamespaced()) {
            if (!wanted.isEmpty()) {
                throw new Misconfigured("paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
            }
            return "";
        }
        String place = wanted.isEmpty() ? namespace : wanted;
        if (place.isEmpty()) {
            throw new Misconfigured(
                    "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources");
        }
        return place;
    }
}
