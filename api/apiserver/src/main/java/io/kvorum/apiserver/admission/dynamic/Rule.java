package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A rule that matches requests; {@code *} matches everything.
 *
 * @param resources such as {@code pods}, {@code pods/status}, {@code pods/*} or {@code *}{@code /*}
 * @param names of objects; empty for all
 * @param scope {@code Cluster}, {@code Namespaced} or {@code *}
 */
record Rule(
        List<String> operations,
        List<String> groups,
        List<String> versions,
        List<String> resources,
        List<String> names,
        String scope) {
    private static final String ALL = "*";
    static final Rule EVERYTHING = new Rule(List.of(ALL), List.of(ALL), List.of(ALL), List.of("*/*"), List.of(), ALL);

    static Rule of(JsonNode rule) {
        return new Rule(
                Tree.texts(rule, "operations"),
                Tree.texts(rule, "apiGroups"),
                Tree.texts(rule, "apiVersions"),
                Tree.texts(rule, "resources"),
                Tree.texts(rule, "resourceNames"),
                Tree.text(rule, "scope"));
    }

    /** @param type the request's resource type, or another API version of it */
    boolean matches(AdmissionRequest request, ResourceType type) {
        return has(operations, request.operation().name())
                && has(groups, type.id().group())
                && has(versions, type.id().version())
                && resources.stream().anyMatch(each -> names(each, type.id().resource(), request.subresource()))
                && (names.isEmpty() || names.contains(request.objectName()))
                && isInScope(type);
    }

    private static boolean has(List<String> wanted, String value) {
        return wanted.contains(ALL) || wanted.contains(value);
    }

    /**
     * Returns true if the rule's entry matches the resource and subresource. A plain resource name does not match the resource's
     * subresources.
     */
    private static boolean names(String wanted, String resource, String subresource) {
        int slash = wanted.indexOf('/');
        String first = slash < 0 ? wanted : wanted.substring(0, slash);
        String second = slash < 0 ? "" : wanted.substring(slash + 1);
        return (first.equals(ALL) || first.equals(resource)) && (second.equals(ALL) || second.equals(subresource));
    }

    private boolean isInScope(ResourceType type) {
        return switch (scope) {
            case "Namespaced" -> type.isNamespaced();
            case "Cluster" -> !type.isNamespaced();
            default -> true;
        };
    }
}
