package io.kvorum.registry.storage;

import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.VersionConversion;
import io.kvorum.model.Bytes;
import io.kvorum.model.JsonSpans;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.migration.StoredForm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the objects of one resource between their stored and their served form. Immutable.
 *
 * <p>Stored form: JSON that begins with kind, apiVersion and metadata in this order and holds no resourceVersion, so that
 * the resourceVersion can be put in at a known place without parsing:
 *
 * <pre>
 *   {"kind":"Pod","apiVersion":"v1","metadata":{  |  "name":"web",...}
 *                                                ^ "resourceVersion":"42",
 * </pre>
 */
public final class ObjectFormat {
    public static final String METADATA_SCHEMA = "io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata";

    private static final JsonMapper JSON = new JsonMapper();

    private static final byte[] ITEM_HEAD = "{\"metadata\":{".getBytes(StandardCharsets.US_ASCII);

    private static final Bytes CLOSING_BRACE = Bytes.utf8("}");

    /** The cache limit for one webhook's conversions to one version. */
    private static final long KEPT_BYTES = 4 << 20;

    private static final int MAX_AT_ONCE = 500;
    private static final int MAX_BYTES_AT_ONCE = 1 << 20;

    private final ResourceType type;
    private final Kind kind;
    private final Bytes head;
    private final VersionConversion conversion;
    private final ConversionCache converted = new ConversionCache(KEPT_BYTES);

    public ObjectFormat(ResourceType type, Kind kind) {
        this.type = type;
        this.kind = kind;
        this.head = Bytes.utf8("{\"kind\":\"%s\",\"apiVersion\":\"%s\",\"metadata\":{"
                .formatted(type.kind(), type.groupVersion().apiVersion()));
        this.conversion = kind.conversion(type);
    }

    /** Returns the object in the served version, with its resourceVersion. The caller owns the tree. */
    public ObjectNode tree(StoredObject object) {
        boolean isServed = isServedAsStored(object);
        boolean isSent = !object.value().startsWith(head) && conversion.isRemote();
        ObjectNode tree = parse(isSent ? converted(List.of(object)).getFirst().value() : object.value());
        if (!isServed && !isSent) {
            tree = conversion.served(tree);
            Normalizer.normalize(type.schema(), tree);
        }
        return at(object.revision(), tree);
    }

    /** Returns true if serving the object needs no conversion. */
    public boolean isServedAsStored(StoredObject object) {
        return object.value().startsWith(head)
                && !conversion.isOutdated(object.revision().value());
    }

    private static ObjectNode at(Revision revision, ObjectNode tree) {
        if (revision.value() > 0 && tree.get("metadata") instanceof ObjectNode metadata) {
            metadata.put("resourceVersion", revision.toString());
        }
        return tree;
    }

    /**
     * Returns the object's type and stored metadata without calling a conversion webhook, so that garbage collection does not depend on
     * one.
     */
    public ObjectNode metadata(StoredObject object) {
        if (!conversion.isRemote() && !object.value().startsWith(head)) {
            return tree(object);
        }
        ObjectNode shown = JSON.createObjectNode();
        shown.put("kind", type.kind()).put("apiVersion", type.groupVersion().apiVersion());
        shown.set("metadata", storedMetadata(object.value()));
        return at(object.revision(), shown);
    }

    /** The object as a PartialObjectMetadata in JSON, cut from the stored bytes; null if they have to be converted. */
    public @Nullable Bytes partialMetadata(StoredObject object, String metaVersion) {
        if (!object.value().startsWith(head) || object.revision().value() == 0) {
            return null;
        }
        int end = JsonSpans.end(object.value().toByteArray(), head.length() - 1);
        String start = "{\"kind\":\"PartialObjectMetadata\",\"apiVersion\":\"meta.k8s.io/" + metaVersion
                + "\",\"metadata\":{\"resourceVersion\":\"" + object.revision() + "\",";
        return Bytes.utf8(start)
                .concat(object.value().slice(head.length(), end))
                .concat(CLOSING_BRACE);
    }

    /** Parses no further than the end of the metadata, which precedes the data. */
    private static JsonNode storedMetadata(Bytes json) {
        try (JsonParser parser = JSON.createParser(json.toByteArray())) {
            parser.nextToken();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                if (name.equals("metadata")) {
                    return parser.readValueAsTree();
                }
                parser.skipChildren();
            }
        }
        return JSON.createObjectNode();
    }

    /**
     * Returns the object in the served version. If the conversion needs a webhook, returns the object as stored, because an unresponsive
     * webhook would cause a timeout for each object.
     */
    public ObjectNode treeToDelete(StoredObject object) {
        return conversion.isRemote() ? at(object.revision(), parse(object.value())) : tree(object);
    }

    /** Encodes a result of {@link #treeToDelete} for storage. */
    public Bytes encodeDeleted(ObjectNode marked) {
        return conversion.isRemote() ? ordered(marked) : encode(marked);
    }

    /** Returns true if serving an object may need a conversion webhook. */
    public boolean isConvertedElsewhere() {
        return conversion.isRemote();
    }

    /**
     * Converts the objects that need a conversion webhook to the served version, in batches. Others are returned unchanged.
     *
     * @throws ApiException 500 if the webhook fails
     */
    public List<StoredObject> converted(List<StoredObject> objects) {
        return conversion.isRemote() ? new ConvertedList(objects, this::convertAll) : objects;
    }

    private List<StoredObject> convertAll(List<StoredObject> objects) {
        Map<Bytes, Bytes> found = new HashMap<>();
        List<Bytes> asked = new ArrayList<>();
        int bytes = 0;
        for (StoredObject object : objects) {
            Bytes value = object.value();
            if (value.startsWith(head) || found.containsKey(value)) {
                continue;
            }
            Bytes known = converted.find(value);
            found.put(value, known == null ? value : known);
            if (known == null) {
                asked.add(value);
                bytes += value.length();
            }
            if (asked.size() == MAX_AT_ONCE || bytes >= MAX_BYTES_AT_ONCE) {
                convert(asked, found);
                asked.clear();
                bytes = 0;
            }
        }
        convert(asked, found);
        return objects.stream()
                .map(each ->
                        new StoredObject(each.key(), found.getOrDefault(each.value(), each.value()), each.revision()))
                .toList();
    }

    private void convert(List<Bytes> values, Map<Bytes, Bytes> found) {
        if (values.isEmpty()) {
            return;
        }
        List<ObjectNode> trees =
                conversion.served(values.stream().map(ObjectFormat::parse).toList());
        for (int i = 0; i < values.size(); i++) {
            Bytes value = ordered(trees.get(i));
            found.put(values.get(i), value);
            converted.keep(values.get(i), value);
        }
    }

    /** Writes the served JSON. If the served version is the storage version, writes the stored bytes without conversion. */
    public void write(StoredObject object, OutputStream out) throws IOException {
        if (isServedAsStored(object) && object.revision().value() > 0) {
            head.writeTo(out);
            out.write(resourceVersion(object.revision()));
            object.value().slice(head.length(), object.value().length()).writeTo(out);
        } else {
            out.write(JSON.writeValueAsBytes(tree(object)));
        }
    }

    /** Returns what {@link #write} writes. */
    public byte[] json(StoredObject object) {
        if (!isServedAsStored(object) || object.revision().value() == 0) {
            return JSON.writeValueAsBytes(tree(object));
        }
        byte[] version = resourceVersion(object.revision());
        byte[] json = new byte[version.length + object.value().length()];
        object.value().copyTo(json, version.length);
        head.copyTo(json, 0);
        System.arraycopy(version, 0, json, head.length(), version.length);
        return json;
    }

    /** Writes like {@link #write}, but without kind and apiVersion, which the items of most lists omit. */
    public void writeItem(StoredObject object, OutputStream out) throws IOException {
        if (kind.isNamedInLists()) {
            write(object, out);
        } else if (isServedAsStored(object) && object.revision().value() > 0) {
            out.write(ITEM_HEAD);
            out.write(resourceVersion(object.revision()));
            object.value().slice(head.length(), object.value().length()).writeTo(out);
        } else {
            ObjectNode tree = tree(object);
            tree.remove("kind");
            tree.remove("apiVersion");
            out.write(JSON.writeValueAsBytes(tree));
        }
    }

    /** Encodes the served object as a protobuf message without an envelope. */
    public Bytes protobuf(StoredObject object) {
        return ProtobufCodec.builtIn().message(json(object), type.schema());
    }

    /** Encodes the object as the protobuf message of a PartialObjectMetadata, which is the same in all versions. */
    public Bytes protobufMetadata(StoredObject object) {
        Bytes json = partialMetadata(object, "v1");
        return json == null
                ? ProtobufCodec.builtIn().message(metadata(object).retain("metadata"), METADATA_SCHEMA)
                : ProtobufCodec.builtIn().message(json.toByteArray(), METADATA_SCHEMA);
    }

    /** Returns the served object's protobuf message in its envelope. */
    public byte[] inEnvelope(Bytes message) {
        return ProtobufCodec.wrap(type.groupVersion().apiVersion(), type.kind(), message);
    }

    private static byte[] resourceVersion(Revision revision) {
        return ("\"resourceVersion\":\"" + revision + "\",").getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the stored form of an object of the served version. Normalizes the tree first, because the server may have added fields. */
    public Bytes encode(ObjectNode served) {
        Normalizer.normalize(type.schema(), served);
        ObjectNode stored = conversion.stored(served);
        if (!stored.path("apiVersion").equals(served.path("apiVersion"))) {
            StoredForm.normalize(stored);
        }
        return ordered(stored);
    }

    private static Bytes ordered(ObjectNode source) {
        ObjectNode ordered = JSON.createObjectNode();
        ordered.set("kind", source.path("kind"));
        ordered.set("apiVersion", source.path("apiVersion"));
        ObjectNode metadata = JSON.createObjectNode();
        source.path("metadata").forEachEntry((name, value) -> {
            if (!name.equals("resourceVersion") && !name.equals("selfLink") && !value.isNull()) {
                metadata.set(name, value);
            }
        });
        ordered.set("metadata", metadata);
        source.forEachEntry((name, value) -> {
            if (!ordered.has(name)) {
                ordered.set(name, value);
            }
        });
        return Bytes.wrap(JSON.writeValueAsBytes(ordered));
    }

    public static ObjectNode parse(Bytes json) {
        JsonNode node = JSON.readTree(json.toByteArray());
        if (node instanceof ObjectNode object) {
            return object;
        }
        throw ApiException.internal("a stored value is not a JSON object");
    }

    /** Whether two stored forms are equal but for the order of their fields. */
    public static boolean isSame(Bytes one, Bytes other) {
        return one.equals(other) || parse(one).equals(parse(other));
    }

    /**
     * Compares two stored forms without parsing them. Always returns true if they differ at most in the order of their fields; in rare
     * cases also returns true for forms with other differences.
     */
    public static boolean mayBeReordered(Bytes one, Bytes other) {
        if (one.length() != other.length()) {
            return false;
        }
        long difference = 0;
        for (int i = 0; i < one.length(); i++) {
            difference += one.at(i) * one.at(i) - other.at(i) * other.at(i);
        }
        return difference == 0;
    }

    public ResourceType type() {
        return type;
    }

    /** Returns the kind-specific behaviour. */
    public Kind kind() {
        return kind;
    }
}
