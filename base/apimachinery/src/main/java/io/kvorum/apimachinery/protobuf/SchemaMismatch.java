package io.kvorum.apimachinery.protobuf;

/** A tree that does not match its type, and that request decoding should have rejected. */
final class SchemaMismatch extends RuntimeException {
    SchemaMismatch(String problem) {
        super("cannot encode as protobuf: " + problem);
    }
}
