package io.kvorum.apimachinery.protobuf;

import io.kvorum.model.Bytes;
import io.kvorum.model.FieldKind;
import java.time.Instant;
import java.util.Base64;

/** Encodes JSON text as a protobuf message without building a tree, and omits unknown fields. One instance per object; not thread-safe. */
final class MessageEncoder {
    private final MessageTables tables;
    private final JsonCursor in;
    private final WireWriter out;
    private int remainingDepth;

    MessageEncoder(MessageTables tables, byte[] json, WireWriter out, int maxDepth) {
        this.tables = tables;
        this.in = new JsonCursor(json);
        this.out = out;
        this.remainingDepth = maxDepth;
    }

    /** Writes the fields of the object at the cursor. */
    void fields(Message message) {
        if (--remainingDepth < 0) {
            throw new SchemaMismatch("too many levels of nesting");
        }
        int start = in.position();
        for (MessageField field : message.inlined()) {
            int size = out.size();
            fields(tables.message(field.target()));
            if (out.size() > size) {
                out.closeField(field.number(), size);
            }
            in.moveTo(start);
        }
        while (in.next()) {
            MessageField field = message.field(in.name().utf8());
            if (field == null || in.isNull()) {
                in.skip();
            } else {
                field(field);
            }
        }
        remainingDepth++;
    }

    private void field(MessageField field) {
        switch (field.shape()) {
            case SINGLE -> tagged(field.number(), field.kind(), field);
            case LIST -> repeated(field.number(), field.kind(), field);
            case MAP -> {
                expect('{', field);
                while (in.next()) {
                    entry(field);
                }
            }
            case INLINE -> throw new IllegalStateException("an inlined field has no name of its own");
        }
    }

    /** Starts with the last element, because the writer writes backwards. */
    private void repeated(int number, FieldKind kind, MessageField field) {
        expect('[', field);
        int[] elements = in.elements();
        int end = in.position();
        for (int i = elements.length - 1; i >= 0; i--) {
            in.moveTo(elements[i]);
            tagged(number, kind, field);
        }
        in.moveTo(end);
    }

    private void entry(MessageField field) {
        int size = out.size();
        Bytes key = in.name();
        if (in.isNull()) {
            in.skip();
        } else {
            tagged(2, field.kind(), field);
        }
        out.bytes(1, key);
        out.closeField(field.number(), size);
    }

    /** @param field the field that the value belongs to; within a map or a wrapper message, the number and the kind are not its own */
    private void tagged(int number, FieldKind kind, MessageField field) {
        int size = out.size();
        switch (kind) {
            case STRING -> out.raw(text(field));
            case BOOLEAN -> out.varint(flag(field));
            case WHOLE_NUMBER -> out.varint(number(field));
            case DOUBLE -> out.fixedDouble(fraction(field));
            case BYTES -> out.raw(base64(field));
            case MESSAGE -> {
                expect('{', field);
                fields(tables.message(field.target()));
            }
            case TIME, MICRO_TIME -> time(field);
            case QUANTITY -> out.bytes(1, scalar());
            case INT_OR_STRING -> numberOrText(field);
            case RAW_JSON -> out.bytes(1, in.raw());
            case TEXTS -> repeated(1, FieldKind.STRING, field);
            case SCHEMA_OR_SCHEMAS -> schemaOrList(FieldKind.MESSAGE, field);
            case SCHEMA_OR_TEXTS -> schemaOrList(FieldKind.STRING, field);
            case SCHEMA_OR_FLAG -> schemaOrFlag(field);
        }
        WireType type = WireType.of(kind);
        if (type == WireType.LENGTH) {
            out.lengthSince(size);
        }
        out.tag(number, type);
    }

    /** Writes a time. An empty string becomes an empty message, which is Go's zero time. */
    private void time(MessageField field) {
        Bytes text = text(field);
        if (!text.isEmpty()) {
            Instant time = Timestamps.parse(text.utf8());
            out.number(2, field.kind() == FieldKind.TIME ? 0 : time.getNano() / 1000 * 1000);
            out.number(1, time.getEpochSecond());
        }
    }

    private void numberOrText(MessageField field) {
        boolean isText = in.peek() == '"';
        out.bytes(3, isText ? in.string() : Bytes.EMPTY);
        out.number(2, isText ? 0 : number(field));
        out.number(1, isText ? 1 : 0);
    }

    private void schemaOrList(FieldKind elements, MessageField field) {
        if (in.peek() == '{') {
            tagged(1, FieldKind.MESSAGE, field);
        } else {
            repeated(2, elements, field);
        }
    }

    private void schemaOrFlag(MessageField field) {
        if (in.peek() == '{') {
            tagged(2, FieldKind.MESSAGE, field);
            out.number(1, 1);
        } else {
            out.number(1, flag(field));
        }
    }

    private Bytes text(MessageField field) {
        expect('"', field);
        return in.string();
    }

    private Bytes scalar() {
        return in.peek() == '"' ? in.string() : in.raw();
    }

    private int flag(MessageField field) {
        return switch (in.raw().utf8()) {
            case "true" -> 1;
            case "false" -> 0;
            default -> throw wrongType(field);
        };
    }

    private long number(MessageField field) {
        try {
            return Long.parseLong(in.raw().utf8());
        } catch (NumberFormatException e) {
            throw wrongType(field);
        }
    }

    private double fraction(MessageField field) {
        try {
            return Double.parseDouble(scalar().utf8());
        } catch (NumberFormatException e) {
            throw wrongType(field);
        }
    }

    private byte[] base64(MessageField field) {
        byte[] text = text(field).toByteArray();
        try {
            return Base64.getMimeDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new SchemaMismatch("the field %s is not valid base64".formatted(field.jsonName()));
        }
    }

    private void expect(char first, MessageField field) {
        if (in.peek() != first) {
            throw wrongType(field);
        }
    }

    private static SchemaMismatch wrongType(MessageField field) {
        return new SchemaMismatch("the field %s holds a value of another type".formatted(field.jsonName()));
    }
}
