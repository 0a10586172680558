package io.kvorum.apimachinery.codec;

import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The documents of a YAML file as JSON trees, read as Kubernetes' tools read them. Stateless. */
public final class YamlDocuments {
    private YamlDocuments() {}

    /**
     * Returns the non-empty documents in order. JSON is accepted too.
     *
     * @throws IllegalArgumentException if the text is not valid YAML; the message gives the position
     */
    public static List<JsonNode> read(String yaml) {
        try {
            return new YamlReader(Limits.UPSTREAM)
                    .readAll(yaml.getBytes(StandardCharsets.UTF_8)).stream()
                            .map(Document::root)
                            .toList();
        } catch (Document.Unreadable e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
