package io.kvorum.apimachinery.codec;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads labels and selected scalar fields from an object's stored bytes without building a tree, and stops as soon as it has them all.
 * One instance per set of fields. Thread-safe.
 */
public final class ObjectScanner {
    private static final JsonFactory JSON = JsonFactory.builder().build();

    /** A node in the tree of requested paths. */
    private static final class Wanted {
        private final Map<String, Wanted> children = new LinkedHashMap<>();
        private boolean isField;
        private boolean isLabels;

        Wanted child(String name) {
            return children.computeIfAbsent(name, _ -> new Wanted());
        }
    }

    /**
     * The result of a scan.
     *
     * @param fields by their dotted paths; only those present, numbers and booleans in their JSON form
     */
    public record Scanned(SortedMap<String, String> labels, SortedMap<String, String> fields) {}

    private final Wanted root = new Wanted();
    private final int fieldCount;

    /** @param paths dot-separated field paths, such as {@code spec.nodeName}; a path cannot lead into a list */
    public ObjectScanner(Collection<String> paths) {
        for (String path : paths) {
            Wanted wanted = root;
            for (String step : path.split("\\.")) {
                wanted = wanted.child(step);
            }
            wanted.isField = true;
        }
        root.child("metadata").child("labels").isLabels = true;
        this.fieldCount = paths.size();
    }

    /** @throws tools.jackson.core.JacksonException if the bytes are not JSON */
    public Scanned scan(byte[] json) {
        Scan scan = new Scan();
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                scan.object(parser, root, "");
            }
        }
        return new Scanned(scan.labels, scan.fields);
    }

    private final class Scan {
        private final SortedMap<String, String> labels = new TreeMap<>();
        private final SortedMap<String, String> fields = new TreeMap<>();
        private boolean isMetadataDone;

        private boolean isDone() {
            return isMetadataDone && fields.size() == fieldCount;
        }

        private void object(JsonParser parser, Wanted wanted, String prefix) {
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                JsonToken token = parser.nextToken();
                Wanted child = wanted.children.get(name);
                if (child == null) {
                    parser.skipChildren();
                    continue;
                }
                String path = prefix.isEmpty() ? name : prefix + "." + name;
                value(parser, token, child, path);
                isMetadataDone |= path.equals("metadata");
                if (isDone()) {
                    return;
                }
            }
        }

        private void value(JsonParser parser, JsonToken token, Wanted wanted, String path) {
            if (token == JsonToken.START_OBJECT) {
                if (wanted.isLabels) {
                    labels(parser);
                } else {
                    object(parser, wanted, path);
                }
            } else if (token.isScalarValue()) {
                put(parser, wanted, path);
            } else {
                parser.skipChildren();
            }
        }

        private void put(JsonParser parser, Wanted wanted, String path) {
            @Nullable String text = parser.currentToken() == JsonToken.VALUE_NULL ? null : parser.getString();
            if (wanted.isField && text != null) {
                fields.put(path, text);
            }
        }

        private void labels(JsonParser parser) {
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                labels.put(name, parser.getString());
            }
        }
    }
}
