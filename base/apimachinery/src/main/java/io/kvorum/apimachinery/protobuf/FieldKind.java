package io.kvorum.apimachinery.protobuf;

/** The encoding of a value in protobuf and in JSON. The order of the constants must match the generator's {@code MessageKind}. */
enum FieldKind {
    STRING,
    BOOLEAN,
    /** A 32-bit or 64-bit integer. */
    WHOLE_NUMBER,
    DOUBLE,
    /** Bytes, which are Base64-encoded in JSON. */
    BYTES,
    MESSAGE,
    TIME,
    MICRO_TIME,
    QUANTITY,
    INT_OR_STRING,
    /** Arbitrary JSON, wrapped as text in a message. */
    RAW_JSON,
    /** A list of strings, wrapped in a message so that it can be a map value. */
    TEXTS,
    SCHEMA_OR_SCHEMAS,
    SCHEMA_OR_FLAG,
    SCHEMA_OR_TEXTS;

    boolean refersToMessage() {
        return this == MESSAGE || compareTo(SCHEMA_OR_SCHEMAS) >= 0;
    }

    WireType wireType() {
        return switch (this) {
            case BOOLEAN, WHOLE_NUMBER -> WireType.VARINT;
            case DOUBLE -> WireType.FIXED64;
            case STRING,
                    BYTES,
                    MESSAGE,
                    TIME,
                    MICRO_TIME,
                    QUANTITY,
                    INT_OR_STRING,
                    RAW_JSON,
                    TEXTS,
                    SCHEMA_OR_SCHEMAS,
                    SCHEMA_OR_FLAG,
                    SCHEMA_OR_TEXTS -> WireType.LENGTH;
        };
    }
}
