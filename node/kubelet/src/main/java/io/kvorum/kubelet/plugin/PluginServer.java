package io.kvorum.kubelet.plugin;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.kvorum.cri.ServiceSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/** One service of plugins behind a unix socket, which is made anew and goes with it. */
public final class PluginServer implements AutoCloseable {
    private final ServiceSocket socket;

    /** @param calls by name; what they throw is the answer, too */
    public PluginServer(Path socket, String service, Map<String, UnaryOperator<WireMessage>> calls) {
        this(socket, definition(service, calls));
    }

    public PluginServer(Path socket, ServerServiceDefinition service) {
        this.socket = new ServiceSocket(socket, service);
    }

    private static ServerServiceDefinition definition(String service, Map<String, UnaryOperator<WireMessage>> calls) {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
        calls.forEach((name, call) -> definition.addMethod(
                PluginSocket.method(service, name), ServerCalls.asyncUnaryCall((request, answer) -> {
                    try {
                        answer.onNext(call.apply(request));
                        answer.onCompleted();
                    } catch (StatusRuntimeException refused) {
                        answer.onError(refused);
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
