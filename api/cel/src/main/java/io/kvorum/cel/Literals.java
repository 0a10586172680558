package io.kvorum.cel;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import io.kvorum.apimachinery.tree.Tree;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Object literals, such as {@code Object{spec: Object.spec{replicas: 1}}} and {@code JSONPatch{op: "remove", path: "/data"}}. Any field
 * is accepted; unknown fields are reported when the mutation is applied. Stateless.
 */
final class Literals {
    private static final Pattern KNOWN = Pattern.compile("JSONPatch|Object(\\.\\w+)*");

    private Literals() {}

    /** Returns the types of the object literals in an expression, with the fields that they use. */
    static Map<String, CelType> types(CelAbstractSyntaxTree parsed) {
        Map<String, Set<String>> fields = new TreeMap<>();
        fields.put("Object", new TreeSet<>());
        fields.put("JSONPatch", new TreeSet<>());
        CelNavigableAst.fromAst(parsed)
                .getRoot()
                .allNodes()
                .filter(node -> node.getKind() == Kind.STRUCT)
                .map(node -> node.expr().struct())
                .filter(each -> KNOWN.matcher(each.messageName()).matches())
                .forEach(each -> each.entries().stream()
                        .map(CelExpr.CelStruct.Entry::fieldKey)
                        .forEach(fields.computeIfAbsent(each.messageName(), _ -> new TreeSet<>())::add));
        ImmutableMap.Builder<String, CelType> types = ImmutableMap.builder();
        fields.forEach((name, names) ->
                types.put(name, StructType.create(name, ImmutableSet.copyOf(names), _ -> Optional.of(SimpleType.DYN))));
        return types.buildOrThrow();
    }

    static Optional<Object> make(String type, Map<String, Object> fields) {
        if (!KNOWN.matcher(type).matches()) {
            return Optional.empty();
        }
        Map<String, Object> made = new LinkedHashMap<>();
        fields.forEach((name, value) -> made.put(FieldNames.unescape(name), value));
        return Optional.of(made);
    }

    /** @param value the result of an expression */
    static JsonNode json(Object value) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (value) {
            case NullValue _ -> nodes.nullNode();
            case String text -> nodes.stringNode(text);
            case Boolean flag -> nodes.booleanNode(flag);
            case Long number -> Tree.whole(number);
            case Double number -> nodes.numberNode(number);
            case CelByteString bytes -> nodes.stringNode(Base64.getEncoder().encodeToString(bytes.toByteArray()));
            case Map<?, ?> map -> {
                ObjectNode object = Tree.object();
                map.forEach((name, each) -> object.set(String.valueOf(name), json(each)));
                yield object;
            }
            case Collection<?> list -> {
                ArrayNode array = Tree.array();
                list.forEach(each -> array.add(json(each)));
                yield array;
            }
            default -> nodes.stringNode(value.toString());
        };
    }
}
