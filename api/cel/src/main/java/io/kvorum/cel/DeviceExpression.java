package io.kvorum.cel;

import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import io.kvorum.apimachinery.tree.Tree;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A CEL device selector of a ResourceClaim or DeviceClass. Immutable. */
public final class DeviceExpression {
    private static final int LONGEST = 10 * 1024;
    private static final String VARIABLE = "device";
    private static final ValueType VERSION = ValueType.readBy(
            SemanticVersion.SEMVER.cel(), version -> SemanticVersion.read(version.asString(""), false));
    private static final ValueType VERSIONS = ValueType.listOf(VERSION);
    private static final ValueType ATTRIBUTE = ValueType.readBy(SimpleType.DYN, DeviceExpression::attribute);
    private static final ValueType CAPACITY = ValueType.readBy(
            QuantityFunctions.QUANTITY.cel(), capacity -> QuantityFunctions.read(Tree.text(capacity, "value")));
    private static final ValueType DEVICE = ValueType.withFields(
            VARIABLE,
            Map.of(
                    "driver",
                    ValueType.TEXT,
                    "attributes",
                    byDomain(ATTRIBUTE),
                    "capacity",
                    byDomain(CAPACITY),
                    "allowMultipleAllocations",
                    ValueType.BOOLEAN));
    private static final Scope SCOPE = Scope.EMPTY.with(VARIABLE, DEVICE).withBindings();

    private final Expression expression;

    private DeviceExpression(Expression expression) {
        this.expression = expression;
    }

    public static DeviceExpression compile(String text) throws CompilationFailed {
        if (text.length() > LONGEST) {
            throw new CompilationFailed("must not be longer than %d characters".formatted(LONGEST));
        }
        return new DeviceExpression(Expressions.compileTest(text, SCOPE));
    }

    /** See {@link Expression#checkNew}. */
    public void checkNew() throws CompilationFailed {
        expression.checkNew();
    }

    /** @param device a device from one of the driver's ResourceSlices */
    public boolean matches(String driver, JsonNode device, CostBudget budget) throws EvaluationFailed {
        Object answer = expression.evaluate(Map.of(VARIABLE, DEVICE.read(view(driver, device))), budget);
        if (answer instanceof Boolean isMatch) {
            return isMatch;
        }
        throw new EvaluationFailed("must evaluate to true or false");
    }

    private static ObjectNode view(String driver, JsonNode device) {
        ObjectNode view = Tree.object()
                .put("driver", driver)
                .put("allowMultipleAllocations", Tree.flag(device, "allowMultipleAllocations"));
        view.set("attributes", grouped(driver, Tree.at(device, "attributes")));
        view.set("capacity", grouped(driver, Tree.at(device, "capacity")));
        return view;
    }

    /** Groups by the domain before the slash of each name, which defaults to the driver's. */
    private static ObjectNode grouped(String driver, JsonNode values) {
        ObjectNode groups = Tree.object();
        values.forEachEntry((name, value) -> {
            int slash = name.indexOf('/');
            String domain = slash < 0 ? driver : name.substring(0, slash);
            groups.withObjectProperty(domain).set(name.substring(slash + 1), value);
        });
        return groups;
    }

    /** Returns the value of an attribute, whose only field is named after the value's type. */
    private static Object attribute(JsonNode attribute) {
        return attribute.properties().stream()
                .findFirst()
                .map(value -> type(value.getKey()).read(value.getValue()))
                .orElseThrow(() -> Functions.failed("the attribute has no value"));
    }

    private static ValueType type(String field) {
        return switch (field) {
            case "version" -> VERSION;
            case "versions" -> VERSIONS;
            default -> ValueType.ANY;
        };
    }

    private static ValueType byDomain(ValueType values) {
        CelType ofDomain = MapType.create(SimpleType.STRING, values.celType());
        ValueType group = ValueType.mapOf(values);
        return ValueType.readBy(MapType.create(SimpleType.STRING, ofDomain), node -> new Domains(node, group));
    }

    /** Returns an empty object for an unknown domain. */
    @SuppressWarnings("Immutable")
    private static final class Domains extends ObjectView {
        private final ValueType group;

        Domains(JsonNode groups, ValueType group) {
            super(groups, _ -> group, false);
            this.group = group;
        }

        @Override
        public @Nullable Object get(@Nullable Object domain) {
            Object found = super.get(domain);
            return found == null && domain instanceof String ? group.read(Tree.object()) : found;
        }
    }
}
