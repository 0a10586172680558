package io.kvorum.apimachinery.protobuf;

/** A tree that does not match its type, and that request decoding should have rejected. */
final class UnfitTree extends RuntimeException {
    UnfitTree(String problem) {
        super("cannot encode as protobuf: " + problem);
    }
}
