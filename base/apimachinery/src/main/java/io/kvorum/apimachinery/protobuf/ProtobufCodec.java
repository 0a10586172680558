package io.kvorum.apimachinery.protobuf;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Bytes;
import io.kvorum.model.WireReader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Encodes and decodes built-in kinds as Kubernetes protobuf. Custom resources and a few API machinery kinds have no protobuf encoding.
 * Thread-safe.
 */
public final class ProtobufCodec {
    /** The same limit as for JSON, far above the depth of real objects. */
    private static final int MAX_DEPTH = 512;
    /** The maximum number of values in an object, which is the same as for JSON. */
    private static final int MAX_VALUES = 250_000;

    /** Enough for the envelope of most kinds. */
    private static final int ENVELOPE_BYTES = 128;

    private final MessageTables tables;

    private ProtobufCodec(MessageTables tables) {
        this.tables = tables;
    }

    /** Returns the codec, which loads its message tables on first use. */
    public static ProtobufCodec builtIn() {
        return Loaded.CODEC;
    }

    private static final class Loaded {
        private static final ProtobufCodec CODEC = new ProtobufCodec(MessageTables.read());
    }

    /** The type that an encoded object declares; either field may be empty. */
    public record Identity(String apiVersion, String kind) {}

    /** Returns true if the bytes start with the Kubernetes protobuf prefix. */
    public static boolean isProtobuf(byte[] bytes) {
        return Envelope.begins(bytes);
    }

    /** Returns true if the schema has a protobuf encoding. */
    public boolean knows(String schema) {
        return tables.has(schema);
    }

    /** @throws MalformedProtobuf if the bytes are not a protobuf object */
    public static Identity identity(byte[] bytes) {
        Envelope envelope = Envelope.read(bytes);
        return new Identity(envelope.apiVersion(), envelope.kind());
    }

    /**
     * Decodes an object as the kind that it declares.
     *
     * @throws MalformedProtobuf also if that kind has no protobuf encoding
     */
    public ObjectNode decode(byte[] bytes) {
        Envelope envelope = Envelope.read(bytes);
        return decode(bytes, envelope, schema(envelope.apiVersion(), envelope.kind()), MAX_VALUES);
    }

    /**
     * Like {@link #decode(byte[])}, but also accepts an object that an earlier Kubernetes release stored in a version that is no longer
     * served, and returns it in the served version.
     */
    public ObjectNode decodeStored(byte[] bytes) {
        Envelope envelope = Envelope.read(bytes);
        String served = RemovedVersions.served(envelope.apiVersion(), envelope.kind());
        if (served == null) {
            return decode(bytes, envelope, schema(envelope.apiVersion(), envelope.kind()), Long.MAX_VALUE);
        }
        ObjectNode object = decode(bytes, envelope, schema(served, envelope.kind()), Long.MAX_VALUE);
        object.put("apiVersion", served);
        return object;
    }

    private String schema(String apiVersion, String kind) {
        @Nullable String schema = tables.schema(apiVersion, kind);
        if (schema == null) {
            throw new MalformedProtobuf("no kind \"%s\" is registered for version \"%s\"".formatted(kind, apiVersion));
        }
        return schema;
    }

    /** Decodes an object with the given schema, ignoring the kind that it declares. */
    public ObjectNode decode(byte[] bytes, String schema) {
        return decode(bytes, Envelope.read(bytes), schema, MAX_VALUES);
    }

    private ObjectNode decode(byte[] bytes, Envelope envelope, String schema, long maxValues) {
        ObjectNode object = Tree.object();
        put(object, "kind", envelope.kind());
        put(object, "apiVersion", envelope.apiVersion());
        WireReader in = new WireReader(bytes, envelope.rawStart(), envelope.rawEnd(), MalformedProtobuf::new);
        new MessageDecoder(tables, in, MAX_DEPTH, maxValues).fields(tables.message(schema), object, 0);
        return object;
    }

    private static void put(ObjectNode object, String field, String text) {
        if (!text.isEmpty()) {
            object.put(field, text);
        }
    }

    /** Encodes the object in an envelope with its kind and apiVersion. */
    public byte[] encode(ObjectNode object, String schema) {
        return wrap(Tree.text(object, "apiVersion"), Tree.text(object, "kind"), message(object, schema));
    }

    /** Encodes like {@link #encode(ObjectNode, String)}, but finds the schema by the object's kind, such as Status. */
    public byte[] encode(ObjectNode object) {
        String apiVersion = Tree.text(object, "apiVersion");
        String kind = Tree.text(object, "kind");
        @Nullable String schema = tables.schema(apiVersion, kind);
        if (schema == null) {
            throw new IllegalArgumentException("%s of %s has no protobuf encoding".formatted(kind, apiVersion));
        }
        return encode(object, schema);
    }

    /** Encodes an object without the envelope, for a list item or for {@link #wrap}. */
    public Bytes message(ObjectNode object, String schema) {
        return message(JsonMapper.shared().writeValueAsBytes(object), schema);
    }

    /** Like {@link #message(ObjectNode, String)}, for the JSON text of an object. */
    public Bytes message(byte[] json, String schema) {
        WireWriter out = new WireWriter(json.length);
        new MessageEncoder(tables, json, out, MAX_DEPTH).fields(tables.message(schema));
        return Bytes.wrap(out.toByteArray());
    }

    /** Puts a {@link #message} into an envelope. */
    public static byte[] wrap(String apiVersion, String kind, Bytes message) {
        WireWriter out = new WireWriter(message.length() + ENVELOPE_BYTES);
        Envelope.writeTail(out);
        out.raw(message);
        Envelope.writeHead(out, apiVersion, kind, message.length());
        return out.toByteArray();
    }

    /**
     * Encodes a watch frame: a length prefix, then a WatchEvent that contains the object in its envelope.
     *
     * @param type such as {@code ADDED}
     */
    public byte[] frame(String type, ObjectNode object) {
        return frame(type, encode(object));
    }

    /** Encodes a watch frame for an object in its envelope. */
    public static byte[] frame(String type, byte[] whole) {
        WireWriter out = new WireWriter(whole.length + ENVELOPE_BYTES);
        out.bytes(1, whole);
        out.closeField(2, 0);
        out.string(1, type);
        out.raw(ByteBuffer.allocate(Integer.BYTES).putInt(out.size()).array());
        return out.toByteArray();
    }
}
