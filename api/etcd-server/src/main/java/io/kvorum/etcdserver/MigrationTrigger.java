package io.kvorum.etcdserver;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles methods that need embedded etcd, such as LeaseGrant: starts the migration and tells the client to retry, or reports why
 * migration is impossible.
 */
final class MigrationTrigger extends HandlerRegistry {
    private static final List<String> SERVICES = List.of("etcdserverpb.", "v3lockpb.", "v3electionpb.");
    private static final Status LATER = Status.UNAVAILABLE.withDescription(
            "etcdserver: this request needs embedded etcd, and the server is migrating to it from SQLite; "
                    + "try again in a moment");

    private final Supplier<Optional<String>> changeOver;

    /** @param changeOver starts the migration, or returns why it is impossible; idempotent and non-blocking */
    MigrationTrigger(Supplier<Optional<String>> changeOver) {
        this.changeOver = changeOver;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        if (SERVICES.stream().noneMatch(name::startsWith)) {
            return null;
        }
        var method = MethodDescriptor.newBuilder(Unread.INSTANCE, Unread.INSTANCE)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(name)
                .build();
        return ServerMethodDefinition.create(method, (call, headers) -> {
            call.close(changeOver.get().map(MigrationTrigger::rejection).orElse(LATER), new Metadata());
            return new ServerCall.Listener<>() {};
        });
    }

    /** Returns the status that reports why the migration is impossible, with a code that clients do not retry. */
    private static Status rejection(String obstacle) {
        return Status.FAILED_PRECONDITION.withDescription(
                "etcdserver: this request needs embedded etcd, and the server cannot migrate to it: " + obstacle);
    }

    /** Discards requests without parsing them. */
    private enum Unread implements MethodDescriptor.Marshaller<InputStream> {
        INSTANCE;

        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    }
}
