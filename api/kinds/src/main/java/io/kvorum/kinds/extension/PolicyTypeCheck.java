package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.cel.KindTypes;
import io.kvorum.cel.ValueType;
import io.kvorum.kinds.extension.PolicyExpressions.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Type-checks the expressions of a ValidatingAdmissionPolicy against the kinds that it matches, to find unknown fields, for example. The
 * warnings never disable the policy. Stateless.
 */
public final class PolicyTypeCheck {
    /** The status field; {@code observedGeneration} identifies the spec that it describes. */
    public static final String FIELD = "typeChecking";

    private static final int MAX_KINDS = 10;
    private static final String FAILED = "compilation failed: ";

    private PolicyTypeCheck() {}

    /** Returns the desired value of the policy's {@link #FIELD}. */
    public static ObjectNode of(ObjectNode policy, Catalogue catalogue) {
        Map<String, List<String>> warnings = new TreeMap<>();
        KindTypes types = new KindTypes(catalogue);
        for (ResourceType type : matched(policy, catalogue)) {
            ValidationErrors problems = new ValidationErrors();
            PolicyExpressions.of(
                    policy, new Types(types.of(type.schema()), parameters(policy, catalogue, types)), problems);
            for (Cause cause : problems.causes()) {
                if (cause.field().startsWith("spec.validations")) {
                    warnings.computeIfAbsent(cause.field(), _ -> new ArrayList<>())
                            .add(name(type.groupVersionKind()) + ": " + fault(cause.message()));
                }
            }
        }
        ObjectNode status = Tree.object();
        if (!warnings.isEmpty()) {
            ArrayNode list = status.putArray("expressionWarnings");
            warnings.forEach((field, messages) ->
                    list.addObject().put("fieldRef", field).put("warning", String.join("\n", messages)));
        }
        return status;
    }

    private static String fault(String message) {
        int start = message.lastIndexOf(FAILED);
        return start < 0 ? message : message.substring(start + FAILED.length());
    }

    private static String name(GroupVersionKind kind) {
        return kind.groupVersion().apiVersion() + ", Kind=" + kind.kind();
    }

    private static ValueType parameters(ObjectNode policy, Catalogue catalogue, KindTypes types) {
        JsonNode kind = Tree.at(policy, "spec", "paramKind");
        return catalogue.resources().stream()
                .filter(type -> type.groupVersion().apiVersion().equals(Tree.text(kind, "apiVersion"))
                        && type.kind().equals(Tree.text(kind, "kind")))
                .findFirst()
                .map(type -> types.of(type.schema()))
                .orElse(ValueType.ANY);
    }

    /** Returns the first few types that the policy matches, ignoring rules with wildcards. */
    private static List<ResourceType> matched(ObjectNode policy, Catalogue catalogue) {
        return Tree.objects(policy, "spec", "matchConstraints", "resourceRules").stream()
                .flatMap(rule -> matchedByRule(rule, catalogue))
                .distinct()
                .sorted(Comparator.comparing(type -> name(type.groupVersionKind())))
                .limit(MAX_KINDS)
                .toList();
    }

    private static Stream<ResourceType> matchedByRule(ObjectNode rule, Catalogue catalogue) {
        List<String> groups = Tree.texts(rule, "apiGroups");
        List<String> versions = Tree.texts(rule, "apiVersions");
        if (groups.contains("*") || versions.contains("*")) {
            return Stream.empty();
        }
        return Tree.texts(rule, "resources").stream()
                .filter(resource -> !resource.contains("*") && !resource.contains("/"))
                .flatMap(resource -> groups.stream()
                        .flatMap(group ->
                                versions.stream().map(version -> new GroupVersion(group, version).resource(resource))))
                .flatMap(id -> catalogue.resource(id).stream());
    }
}
