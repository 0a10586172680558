package io.kvorum.kinds.resource;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.cel.CompilationFailed;
import io.kvorum.cel.DeviceExpression;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Validates DeviceClasses, and the names, selectors and configuration that the other kinds share with them. Stateless. */
final class DeviceRules {
    /** The limit of most lists, which the scheduler scans for every device. */
    static final int MAX_ITEMS = 32;

    static final int MAX_JSON_BYTES = 10 * 1024;

    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final int MAX_DOMAIN_BYTES = 63;
    private static final int MAX_IDENTIFIER_BYTES = 32;
    private static final int MAX_POOL_BYTES = 253;
    private static final int MAX_EXPRESSION_BYTES = 10 * 1024;

    private DeviceRules() {}

    static void deviceClass(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        selectors(spec.get("selectors"));
        list(spec.get("config"), MAX_ITEMS, DeviceRules::configuration);
    }

    /** Validates the length of a list and each of its items. The items of a list that is too long are not validated. */
    static void list(Field list, int most, Consumer<Field> rule) {
        if (list.maxItems(most)) {
            list.items().forEach(rule);
        }
    }

    /** Reports each item that has the same key as an earlier item. */
    static void unique(Field list, UnaryOperator<Field> key) {
        Set<JsonNode> seen = new HashSet<>();
        list.items().stream().map(key).filter(each -> !seen.add(each.value())).forEach(Field::duplicate);
    }

    static void selectors(Field selectors) {
        list(selectors, MAX_ITEMS, selector -> {
            if (selector.get("cel").isPresent()) {
                expression(selector.get("cel", "expression"));
            } else {
                selector.get("cel").required("");
            }
        });
    }

    private static void expression(Field expression) {
        try {
            if (expression.maxBytes(MAX_EXPRESSION_BYTES)) {
                DeviceExpression.compile(expression.text()).checkNew();
            }
        } catch (CompilationFailed e) {
            expression.invalid(String.valueOf(e.getMessage()));
        }
    }

    static void configuration(Field configuration) {
        Field opaque = configuration.get("opaque");
        if (!opaque.isPresent()) {
            opaque.required("");
            return;
        }
        driver(opaque.get("driver"));
        if (opaque.get("parameters").isPresent()) {
            jsonObject(opaque.get("parameters"));
        } else {
            opaque.get("parameters").required("");
        }
    }

    static void jsonObject(Field field) {
        if (field.value().toString().getBytes(StandardCharsets.UTF_8).length > MAX_JSON_BYTES) {
            field.problems().tooLong(field.place(), MAX_JSON_BYTES);
        } else if (!field.value().isObject()) {
            field.problems().invalid(field.place(), "must be a valid JSON object");
        }
    }

    static void driver(Field name) {
        name.require();
        name.maxBytes(MAX_DOMAIN_BYTES);
        name.check(text -> Names.dns1123Subdomain(text.toLowerCase(Locale.ROOT)));
    }

    static void pool(Field name) {
        if (name.require()) {
            name.maxBytes(MAX_POOL_BYTES);
            name.check(text -> Stream.of(text.split("/", -1))
                    .flatMap(part -> Names.dns1123Subdomain(part).stream())
                    .toList());
        }
    }

    /** Validates the name of an attribute or capacity, with or without a domain. */
    static void qualifiedName(String name, Field at) {
        String[] parts = name.split("/", -1);
        if (parts.length > 2) {
            return; // upstream accepts such a name
        }
        if (parts.length == 2) {
            Field domain = text(parts[0], at);
            if (domain.require()) {
                driver(domain);
            }
        }
        Field identifier = text(parts[parts.length - 1], at);
        identifier.maxBytes(MAX_IDENTIFIER_BYTES);
        if (identifier.require() && !IDENTIFIER.matcher(identifier.text()).matches()) {
            identifier.invalid(
                    "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_'");
        }
    }

    private static Field text(String text, Field at) {
        return Field.of(JsonNodeFactory.instance.stringNode(text), at.place(), at.problems());
    }
}
