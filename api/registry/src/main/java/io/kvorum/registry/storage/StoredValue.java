package io.kvorum.registry.storage;

import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.protobuf.MalformedProtobuf;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.autoscaling.AutoscalerConversion;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.registry.cache.UnreadableValue;
import io.kvorum.registry.migration.StoredForm;
import io.kvorum.registry.request.ValueEncryption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.node.ObjectNode;

/** Decodes stored values, including those that other programs wrote, to the JSON of a named object. Stateless. */
public final class StoredValue {
    private static final Bytes PROTOBUF_MAGIC = Bytes.wrap(new byte[] {'k', '8', 's', 0});
    private static final Bytes SEALED = Bytes.utf8("k8s:enc:");
    private static final JsonFactory JSON = JsonFactory.builder().build();

    private StoredValue() {}

    /** Decrypts and decodes a value. */
    public static Bytes toJson(KeyValue item, ValueEncryption encryption) {
        return toJson(encryption.open(item.key(), item.value()));
    }

    /** @throws UnreadableValue if the value is not an object that this release can read */
    public static Bytes toJson(Bytes value) {
        if (value.startsWith(PROTOBUF_MAGIC)) {
            return upgraded(fromProtobuf(value));
        }
        if (value.startsWith(SEALED)) {
            throw new UnreadableValue("it is encrypted with a key that this server does not have");
        }
        Outline outline;
        try {
            outline = outline(value);
        } catch (JacksonException e) {
            throw new UnreadableValue("it is not JSON: " + e.getOriginalMessage(), e);
        }
        if (!outline.hasName()) {
            throw new UnreadableValue("it has no name");
        }
        return StoredForm.needsUpgrade(outline.apiVersion(), outline.kind(), outline.fields())
                ? upgraded(ObjectFormat.parse(value))
                : value;
    }

    private static Bytes upgraded(ObjectNode object) {
        StoredForm.upgrade(object);
        return JsonText.stored(object);
    }

    private static ObjectNode fromProtobuf(Bytes value) {
        ObjectNode object;
        try {
            object = ProtobufCodec.builtIn().decodeStored(value.toByteArray());
        } catch (MalformedProtobuf e) {
            throw new UnreadableValue(e.problem(), e);
        }
        if (Tree.text(object, "metadata", "name").isEmpty()) {
            throw new UnreadableValue("it has no name");
        }
        Tree.ensureObject(object, "metadata").remove(List.of("resourceVersion", "selfLink"));
        return current(object);
    }

    /** Converts the object to the current storage version if its own API version has different fields. */
    private static ObjectNode current(ObjectNode object) {
        boolean isOldAutoscaler = Tree.text(object, "apiVersion").equals("autoscaling/v1")
                && Tree.text(object, "kind").equals("HorizontalPodAutoscaler");
        return isOldAutoscaler ? new AutoscalerConversion().stored(object) : object;
    }

    /** The properties of an object that can be read without building a tree. */
    private record Outline(String apiVersion, String kind, boolean hasName, Set<String> fields) {}

    private static Outline outline(Bytes value) {
        String apiVersion = "";
        String kind = "";
        boolean hasName = false;
        Set<String> fields = new HashSet<>();
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), value.toByteArray())) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new UnreadableValue("it is not a JSON object");
            }
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String field = parser.currentName();
                JsonToken token = parser.nextToken();
                fields.add(field);
                switch (field) {
                    case "apiVersion" -> apiVersion = token == JsonToken.VALUE_STRING ? parser.getString() : "";
                    case "kind" -> kind = token == JsonToken.VALUE_STRING ? parser.getString() : "";
                    case "metadata" -> hasName = token == JsonToken.START_OBJECT && hasName(parser);
                    default -> {}
                }
                parser.skipChildren();
            }
        }
        return new Outline(apiVersion, kind, hasName, fields);
    }

    private static boolean hasName(JsonParser parser) {
        boolean hasName = false;
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            boolean isName = parser.currentName().equals("name");
            hasName |= parser.nextToken() == JsonToken.VALUE_STRING && isName;
            parser.skipChildren();
        }
        return hasName;
    }
}
