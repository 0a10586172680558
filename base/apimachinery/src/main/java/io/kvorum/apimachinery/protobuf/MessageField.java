package io.kvorum.apimachinery.protobuf;

import io.kvorum.model.FieldKind;

/**
 * A field of a message.
 *
 * @param dropsZero whether an empty string, false or 0 means that the field is absent: Go encodes every non-pointer field in protobuf
 *     but omits its zero value from JSON
 * @param target the index of the referenced message; -1 for none
 */
record MessageField(int number, Shape shape, FieldKind kind, boolean dropsZero, String jsonName, int target) {
    enum Shape {
        SINGLE,
        LIST,
        /** A map with string keys. */
        MAP,
        /** A message whose fields are inlined in JSON. */
        INLINE
    }

    int tag() {
        return tag(number, WireType.of(kind));
    }

    static int tag(int number, WireType type) {
        return (number << 3) | type.number();
    }
}
