package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.status.ApiException;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Reads the body of a PATCH request as it was written, without a schema. Thread-safe. */
public final class PatchReader {
    private final JsonReader json;
    private final YamlReader yaml;

    public PatchReader(Limits limits) {
        this.json = new JsonReader(limits);
        this.yaml = new YamlReader(limits);
    }

    /** @param duplicates the paths of the fields that the text has twice */
    public record Body(JsonNode root, List<String> duplicates) {
        public Body {
            duplicates = List.copyOf(duplicates);
        }
    }

    /** @throws ApiException 400 when the text is malformed */
    public Body json(byte[] text) {
        try {
            Document document = json.read(text);
            return new Body(document.root(), document.duplicates());
        } catch (Document.Unreadable e) {
            throw ApiException.badRequest("error decoding patch: " + e.getMessage());
        }
    }

    /** @throws ApiException 400 when the text is malformed */
    public Body yaml(byte[] text) {
        try {
            Document document = yaml.read(text);
            return new Body(document.root(), document.duplicates());
        } catch (Document.Unreadable e) {
            throw ApiException.badRequest("error decoding YAML: " + e.getMessage());
        }
    }
}
