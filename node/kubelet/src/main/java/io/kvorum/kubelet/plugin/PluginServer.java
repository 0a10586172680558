package io.kvorum.kubelet.plugin;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.kvorum.cri.UnixGrpcServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Serves one plugin gRPC service on a Unix socket, which it recreates at start and deletes on close. */
public final class PluginServer implements AutoCloseable {
    private final UnixGrpcServer socket;

    /** @param calls the handlers by method name; an exception becomes an error response */
    public PluginServer(Path socket, String service, Map<String, UnaryOperator<WireMessage>> calls) {
        this(socket, definition(service, calls));
    }

    public PluginServer(Path socket, ServerServiceDefinition service) {
        this.socket = new UnixGrpcServer(socket, service);
    }

    private static ServerServiceDefinition definition(String service, Map<String, UnaryOperator<WireMessage>> calls) {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
        calls.forEach((name, call) -> definition.addMethod(
                PluginSocket.method(service, name), ServerCalls.asyncUnaryCall((request, answer) -> {
                    try {
                        answer.onNext(call.apply(request));
                        answer.onCompleted();
                    } catch (StatusRuntimeException rejected) {
                        answer.onError(rejected);
                    } catch (RuntimeException failure) {
                        answer.onError(Status.INTERNAL
                                .withDescription(failure.toString())
                                .asRuntimeException());
                    }
                })));
        return definition.build();
    }

    @Override
    public void close() {
        socket.close();
    }
}
