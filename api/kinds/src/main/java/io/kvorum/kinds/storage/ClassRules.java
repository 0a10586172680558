package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/** The rules that StorageClasses and VolumeAttributesClasses share. */
final class ClassRules {
    private static final int MAX_PARAMETERS = 512;
    private static final int MAX_PARAMETER_BYTES = 256 << 10;

    private ClassRules() {}

    static void driver(Field name) {
        name.requireAndCheck(text -> Names.qualified(text.toLowerCase(Locale.ROOT)));
    }

    static void parameters(Field parameters, boolean allowsEmptyValues) {
        if (parameters.size() > MAX_PARAMETERS) {
            parameters.problems().tooLong(parameters.place(), MAX_PARAMETERS);
            return;
        }
        long bytes = 0;
        for (Map.Entry<String, String> entry : Tree.textMap(parameters.value()).entrySet()) {
            if (entry.getKey().isEmpty() || (entry.getValue().isEmpty() && !allowsEmptyValues)) {
                parameters.problems().invalid(parameters.place(), entry.getKey(), "field can not be empty.");
            }
            bytes += (entry.getKey() + entry.getValue()).getBytes(StandardCharsets.UTF_8).length;
        }
        if (bytes > MAX_PARAMETER_BYTES) {
            parameters.problems().tooLong(parameters.place(), MAX_PARAMETER_BYTES);
        }
    }

    static void forbidUpdates(ObjectNode object, ObjectNode before, List<String> fields, ValidationErrors problems) {
        for (String name : fields) {
            if (!Tree.at(object, name).equals(Tree.at(before, name))) {
                problems.forbidden(ValidationPath.of(name), "updates to %s are forbidden.".formatted(name));
            }
        }
    }
}
