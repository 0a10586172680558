package io.kvorum.apimachinery.protobuf;

/** Input that is not valid protobuf or not of the expected type. */
public final class MalformedProtobuf extends RuntimeException {
    private final String problem;

    MalformedProtobuf(String problem) {
        super("proto: " + problem);
        this.problem = "proto: " + problem;
    }

    public String problem() {
        return problem;
    }
}
