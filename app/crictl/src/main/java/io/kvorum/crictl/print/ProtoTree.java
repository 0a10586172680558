package io.kvorum.crictl.print;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.kvorum.crictl.session.Failure;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts CRI messages to and from JSON trees. Unset scalar fields show their default; absent messages are omitted. */
public final class ProtoTree {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private ProtoTree() {}

    public static ObjectNode of(MessageOrBuilder message) {
        ObjectNode tree = NODES.objectNode();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isMapField()) {
                tree.set(field.getJsonName(), entries(message, field));
            } else if (field.isRepeated()) {
                ArrayNode items = NODES.arrayNode();
                for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                    items.add(value(field, message.getRepeatedField(field, i)));
                }
                tree.set(field.getJsonName(), items);
            } else if (field.getJavaType() != JavaType.MESSAGE || message.hasField(field)) {
                tree.set(field.getJsonName(), value(field, message.getField(field)));
            }
        }
        return tree;
    }

    private static ObjectNode entries(MessageOrBuilder message, FieldDescriptor field) {
        FieldDescriptor key = field.getMessageType().findFieldByName("key");
        FieldDescriptor value = field.getMessageType().findFieldByName("value");
        Map<String, JsonNode> sorted = new TreeMap<>();
        for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
            Message entry = (Message) message.getRepeatedField(field, i);
            sorted.put(String.valueOf(entry.getField(key)), value(value, entry.getField(value)));
        }
        ObjectNode tree = NODES.objectNode();
        sorted.forEach(tree::set);
        return tree;
    }

    /** 64-bit integers are strings, as in protobuf's JSON mapping. */
    private static JsonNode value(FieldDescriptor field, Object value) {
        return switch (field.getJavaType()) {
            case MESSAGE -> of((Message) value);
            case ENUM -> NODES.stringNode(((EnumValueDescriptor) value).getName());
            case STRING -> NODES.stringNode((String) value);
            case BOOLEAN -> NODES.booleanNode((Boolean) value);
            case INT ->
                field.getType() == FieldDescriptor.Type.UINT32
                        ? NODES.numberNode(Integer.toUnsignedLong((Integer) value))
                        : NODES.numberNode((Integer) value);
            case LONG ->
                NODES.stringNode(
                        field.getType() == FieldDescriptor.Type.UINT64
                                ? Long.toUnsignedString((Long) value)
                                : Long.toString((Long) value));
            case FLOAT -> NODES.numberNode((Float) value);
            case DOUBLE -> NODES.numberNode((Double) value);
            case BYTE_STRING ->
                NODES.stringNode(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
        };
    }

    /** Fills a message from a tree whose scalars are strings. Field names may be in snake_case or camelCase. */
    public static void fill(Message.Builder builder, JsonNode tree, String where) {
        mapping(tree, where).forEachEntry((name, value) -> {
            FieldDescriptor field = builder.getDescriptorForType().getFields().stream()
                    .filter(each -> each.getName().equals(name)
                            || each.getJsonName().equals(name)
                            || each.getJsonName().toLowerCase(Locale.ROOT).equals(name.toLowerCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() -> new Failure("%s: there is no field \"%s\"".formatted(where, name)));
            if (!value.isNull()) {
                set(builder, field, value, where + "." + name);
            }
        });
    }

    private static void set(Message.Builder builder, FieldDescriptor field, JsonNode value, String where) {
        if (field.isMapField()) {
            mapping(value, where).forEachEntry((key, each) -> {
                Message.Builder entry = builder.newBuilderForField(field);
                entry.setField(field.getMessageType().findFieldByName("key"), key);
                entry.setField(field.getMessageType().findFieldByName("value"), text(each));
                builder.addRepeatedField(field, entry.build());
            });
        } else if (field.isRepeated()) {
            if (!value.isArray()) {
                throw new Failure("%s must be a list".formatted(where));
            }
            value.forEach(each -> builder.addRepeatedField(field, scalar(builder, field, each, where)));
        } else {
            builder.setField(field, scalar(builder, field, value, where));
        }
    }

    private static Object scalar(Message.Builder builder, FieldDescriptor field, JsonNode value, String where) {
        try {
            return switch (field.getJavaType()) {
                case MESSAGE -> {
                    Message.Builder inner = builder.newBuilderForField(field);
                    fill(inner, value, where);
                    yield inner.build();
                }
                case ENUM -> enumeration(field, value, where);
                case STRING -> text(value);
                case BOOLEAN -> Boolean.valueOf(text(value));
                case INT -> Integer.decode(text(value));
                case LONG -> Long.decode(text(value));
                case FLOAT -> Float.valueOf(text(value));
                case DOUBLE -> Double.valueOf(text(value));
                case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode(text(value)));
            };
        } catch (IllegalArgumentException malformed) {
            throw new Failure("%s cannot be \"%s\"".formatted(where, text(value)));
        }
    }

    private static EnumValueDescriptor enumeration(FieldDescriptor field, JsonNode value, String where) {
        EnumValueDescriptor found = text(value).matches("\\d{1,9}")
                ? field.getEnumType().findValueByNumber(Integer.parseInt(text(value)))
                : field.getEnumType().findValueByName(text(value));
        if (found == null) {
            throw new Failure("%s cannot be \"%s\"".formatted(where, text(value)));
        }
        return found;
    }

    private static String text(JsonNode value) {
        return value.isString() ? value.asString() : value.toString();
    }

    private static JsonNode mapping(JsonNode value, String where) {
        if (!value.isObject()) {
            throw new Failure("%s must be a mapping".formatted(where));
        }
        return value;
    }
}
