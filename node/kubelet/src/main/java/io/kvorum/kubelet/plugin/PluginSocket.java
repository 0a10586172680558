package io.kvorum.kubelet.plugin;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.kvorum.cri.RuntimeChannel;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes gRPC calls to a plugin's Unix socket. Each call uses a new connection, because plugins restart with their pods and a long-lived
 * channel would reconnect only after a back-off. Thread-safe.
 *
 * @param owner the plugin's name in error messages
 */
public record PluginSocket(Path path, String owner) {
    /** Marshals requests and responses without a schema. */
    public static final MethodDescriptor.Marshaller<WireMessage> MESSAGES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(WireMessage message) {
            return message.bytes();
        }

        @Override
        public WireMessage parse(InputStream bytes) {
            return WireMessage.parse(bytes);
        }
    };

    public static MethodDescriptor<WireMessage, WireMessage> method(String service, String name) {
        return method(service, name, MethodDescriptor.MethodType.UNARY);
    }

    /** A server-streaming method. */
    public static MethodDescriptor<WireMessage, WireMessage> stream(String service, String name) {
        return method(service, name, MethodDescriptor.MethodType.SERVER_STREAMING);
    }

    private static MethodDescriptor<WireMessage, WireMessage> method(
            String service, String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.<WireMessage, WireMessage>newBuilder()
                .setType(type)
                .setFullMethodName(service + "/" + name)
                .setRequestMarshaller(MESSAGES)
                .setResponseMarshaller(MESSAGES)
                .build();
    }

    /** @throws PluginFailed if the plugin returns an error, is unreachable, or times out */
    public WireMessage call(String service, String name, WireMessage request, Duration deadline) {
        try (RuntimeChannel socket = new RuntimeChannel(path)) {
            return ClientCalls.blockingUnaryCall(
                    socket,
                    method(service, name),
                    CallOptions.DEFAULT.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS),
                    request);
        } catch (StatusRuntimeException failure) {
            throw new PluginFailed(owner, name, failure.getStatus());
        }
    }

    /**
     * Delivers each response of a streaming call until the stream closes or this thread is interrupted.
     *
     * @throws PluginFailed if the call fails
     */
    public void follow(String service, String name, Consumer<WireMessage> answers) {
        try (RuntimeChannel socket = new RuntimeChannel(path)) {
            ClientCalls.blockingServerStreamingCall(
                            socket, stream(service, name), CallOptions.DEFAULT, WireMessage.EMPTY)
                    .forEachRemaining(answers);
        } catch (StatusRuntimeException failure) {
            throw new PluginFailed(owner, name, failure.getStatus());
        }
    }
}
