package io.kvorum.model;

/** The encoding of a Kubernetes field in protobuf and in JSON. The generated message tables store the ordinal. */
public enum FieldKind {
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

    public boolean refersToMessage() {
        return this == MESSAGE || compareTo(SCHEMA_OR_SCHEMAS) >= 0;
    }

    /** Returns true if protobuf encodes the value without a message around it. */
    public boolean isPlain() {
        return compareTo(BYTES) <= 0;
    }
}
