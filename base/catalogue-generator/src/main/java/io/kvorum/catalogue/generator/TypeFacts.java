package io.kvorum.catalogue.generator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One API type, as {@code types.txt} declares it.
 *
 * @param modelClass the simple name of the model class; {@code -} for a type that has no model class
 * @param fields the attributes of each field, by its JSON name
 */
record TypeFacts(String name, String modelClass, Map<String, String> extras, Map<String, Map<String, String>> fields) {
    static List<TypeFacts> parse(List<String> lines) {
        List<TypeFacts> types = new ArrayList<>();
        for (String line : lines) {
            String[] words = line.strip().split(" ");
            if (line.startsWith("  ")) {
                types.getLast().fields().put(words[0], LineAttributes.parse(words, 1));
            } else {
                types.add(new TypeFacts(words[0], words[1], LineAttributes.parse(words, 2), new LinkedHashMap<>()));
            }
        }
        return types;
    }

    boolean hasModelClass() {
        return !modelClass.equals("-");
    }

    Map<String, String> field(String jsonName) {
        return fields.getOrDefault(jsonName, Map.of());
    }
}
