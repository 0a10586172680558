package io.kvorum.apimachinery.codec;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** Reads YAML files, within {@link Limits#UPSTREAM}. JSON is accepted too. Stateless. */
public final class YamlDocuments {
    private static final YamlReader READER = new YamlReader(Limits.UPSTREAM);

    private YamlDocuments() {}

    /**
     * Returns the non-empty documents in order, with the scalar types that Kubernetes' tools give them.
     *
     * @throws IllegalArgumentException if the text is not valid YAML; the message gives the position
     */
    public static List<JsonNode> read(String yaml) {
        try {
            return READER.readAll(yaml.getBytes(StandardCharsets.UTF_8)).stream()
                    .map(Document::root)
                    .toList();
        } catch (Document.Unreadable e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Like {@link #readSettings(String, Consumer)}, but rejects a duplicate key. */
    public static JsonNode readSettings(String yaml) {
        return readSettings(yaml, key -> {
            throw new IllegalArgumentException("found duplicate key " + key);
        });
    }

    /**
     * Returns the only document of a configuration file; a null node if it is empty. Every scalar other than null stays a string as typed,
     * so the token {@code 0123} does not become a number.
     *
     * @param duplicates receives the path of each duplicate key, whose last value applies
     * @throws IllegalArgumentException if the text is not one YAML document; the message gives the position and quotes no line
     */
    public static JsonNode readSettings(String yaml, Consumer<String> duplicates) {
        try {
            Optional<Document> document = compose(yaml).map(root -> READER.document(root, true));
            document.ifPresent(found -> found.duplicates().forEach(duplicates));
            return document.map(Document::root).orElse(NullNode.getInstance());
        } catch (Document.Unreadable e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Like {@link #readSettings(String, Consumer)}, but returns the parser's nodes, which have line numbers. */
    public static Optional<Node> compose(String yaml) {
        try {
            return READER.composer(yaml).getSingleNode();
        } catch (YamlEngineException | NumberFormatException | Document.Unreadable e) {
            // The indented lines quote the file, which may contain a secret. So does the cause.
            throw new IllegalArgumentException(String.valueOf(e.getMessage())
                    .replaceAll("(?m)^ {4}.*$", "")
                    .replace(" in reader, ", " at ")
                    .strip()
                    .replaceAll("\\s+", " "));
        }
    }
}
