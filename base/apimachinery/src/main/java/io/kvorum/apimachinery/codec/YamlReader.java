package io.kvorum.apimachinery.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads YAML into JSON trees, as Kubernetes' tools do. Aliases are expanded within the limits. Thread-safe. */
final class YamlReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Limits limits;

    YamlReader(Limits limits) {
        this.limits = limits;
    }

    /**
     * Reads the first document and ignores the rest.
     *
     * @throws Document.Unreadable if the input is not YAML or exceeds the limits
     */
    Document read(byte[] yaml) {
        try {
            Composer composer = composer(new String(yaml, StandardCharsets.UTF_8));
            return composer.hasNext() ? document(composer.next(), false) : new Document(NODES.nullNode(), List.of());
        } catch (YamlEngineException | NumberFormatException e) {
            throw unreadable(e);
        }
    }

    /**
     * Reads all documents, skipping empty ones.
     *
     * @throws Document.Unreadable on a syntax error
     */
    List<Document> readAll(byte[] yaml) {
        List<Document> documents = new ArrayList<>();
        try {
            for (Composer composer = composer(new String(yaml, StandardCharsets.UTF_8)); composer.hasNext(); ) {
                Document document = document(composer.next(), false);
                if (!document.root().isNull()) {
                    documents.add(document);
                }
            }
            return documents;
        } catch (YamlEngineException | NumberFormatException e) {
            throw unreadable(e);
        }
    }

    /** @param keepsText true if scalars other than null stay strings as typed */
    Document document(Node root, boolean keepsText) {
        Conversion conversion = new Conversion(limits, keepsText);
        return new Document(conversion.value(root, DocumentPath.ROOT, 0), conversion.duplicates);
    }

    private static Document.Unreadable unreadable(RuntimeException cause) {
        // The scanner lets this exception escape for a truncated or too large hexadecimal escape.
        String reason = cause instanceof NumberFormatException ? "invalid escape sequence" : cause.getMessage();
        return new Document.Unreadable("error converting YAML to JSON: " + reason);
    }

    Composer composer(String yaml) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setAllowDuplicateKeys(true)
                .setCodePointLimit(limits.maxBytes())
                // The reader copies a whole scalar for each buffer that it spans.
                .setBufferSize(Math.max(1024, yaml.length() / 8))
                .build();
        var reader = new StreamReader(settings, yaml);
        return new Composer(settings, new BoundedYamlParser(new ParserImpl(settings, reader), limits));
    }

    /** Converts one document. Counts the values again, because each alias repeats the values of its target. */
    private static final class Conversion {
        private final Limits limits;
        private final boolean keepsText;
        private final List<String> duplicates = new ArrayList<>();
        private int values;
        private long chars;

        Conversion(Limits limits, boolean keepsText) {
            this.keepsText = keepsText;
            this.limits = limits;
        }

        JsonNode value(Node node, DocumentPath at, int depth) {
            if (node instanceof ScalarNode scalar) {
                chars += scalar.getValue().length();
            }
            if (depth > limits.maxDepth() || ++values > limits.maxValues() || chars > limits.maxBytes()) {
                throw BoundedYamlParser.exceeded(limits);
            }
            return switch (node) {
                case MappingNode mapping -> object(mapping, at, depth);
                case SequenceNode sequence -> array(sequence, at, depth);
                case ScalarNode scalar -> keepsText ? YamlScalars.text(scalar) : YamlScalars.value(scalar);
                default ->
                    throw new Document.Unreadable("error converting YAML to JSON: unexpected " + node.getNodeType());
            };
        }

        private ObjectNode object(MappingNode mapping, DocumentPath at, int depth) {
            ObjectNode object = NODES.objectNode();
            for (NodeTuple tuple : mapping.getValue()) {
                if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                    throw new Document.Unreadable("error converting YAML to JSON: a key is not a plain value");
                }
                String name = keepsText ? key.getValue() : YamlScalars.key(key);
                DocumentPath here = at.field(name);
                chars += key.getValue().length();
                if (object.has(name) && duplicates.size() < Limits.MAX_REPORTED_FIELDS) {
                    duplicates.add(here.indexed());
                }
                object.set(name, value(tuple.getValueNode(), here, depth + 1));
            }
            return object;
        }

        private ArrayNode array(SequenceNode sequence, DocumentPath at, int depth) {
            ArrayNode array = NODES.arrayNode();
            for (Node item : sequence.getValue()) {
                array.add(value(item, at.index(array.size()), depth + 1));
            }
            return array;
        }
    }
}
