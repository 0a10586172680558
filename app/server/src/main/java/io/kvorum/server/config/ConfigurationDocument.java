package io.kvorum.server.config;

import io.kvorum.apimachinery.codec.YamlDocuments;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Reads one YAML configuration file. Values stay strings as typed, so the token {@code 12e4567} is not parsed as a number. */
final class ConfigurationDocument {
    private static final int LIMIT_BYTES = 1 << 20;

    private final Path file;
    private final List<String> warnings;

    ConfigurationDocument(Path file, List<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /**
     * Returns the values by key, in file order. The last value of a duplicate key applies, as in K3s.
     *
     * @throws ConfigurationProblems if the file is not a YAML mapping
     * @throws IOException if the file cannot be read
     */
    Map<String, JsonNode> entries() throws IOException {
        if (Files.size(file) > LIMIT_BYTES) {
            throw wrong("%s is larger than %d bytes".formatted(file, LIMIT_BYTES));
        }
        JsonNode root = read();
        if (!root.isObject() && !root.isNull()) {
            throw wrong("%s must contain keys and values, such as \"token: secret\"".formatted(file));
        }
        Map<String, JsonNode> entries = new LinkedHashMap<>();
        root.forEachEntry(entries::put);
        return entries;
    }

    private JsonNode read() throws IOException {
        try {
            return YamlDocuments.readSettings(
                    Files.readString(file),
                    key -> warnings.add("%s: %s is set more than once; using the last value".formatted(file, key)));
        } catch (CharacterCodingException e) {
            throw wrong("%s is not UTF-8 text; save it in that encoding".formatted(file));
        } catch (IllegalArgumentException e) {
            throw wrong("%s is not valid YAML: %s".formatted(file, e.getMessage()));
        }
    }

    /**
     * Returns a value's strings: one, several, or none if it is empty.
     *
     * @throws ConfigurationProblems if the value contains a mapping
     */
    List<String> texts(String key, JsonNode value) {
        List<JsonNode> items = value.isArray() ? value.valueStream().toList() : List.of(value);
        if (items.stream().anyMatch(JsonNode::isContainer)) {
            throw wrong("%s: %s must be a string or a list of strings".formatted(file, key));
        }
        return items.stream().filter(JsonNode::isString).map(JsonNode::asString).toList();
    }

    private static ConfigurationProblems wrong(String problem) {
        return new ConfigurationProblems(List.of(problem));
    }
}
