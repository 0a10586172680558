package io.kvorum.kubelet.plugin;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.kvorum.cri.RuntimeSocket;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Calls to the plugin behind a unix socket; any thread. Each has a connection of its own, for plugins restart whenever their
 * pods do, and a kept connection would look for them again only after a while.
 *
 * @param owner as messages name it
 */
public record PluginSocket(Path path, String owner) {
    /** A request or an answer, as it is. */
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

    /** A call with many answers. */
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

    /** @throws PluginFailed when the plugin refuses, is not there, or takes too long */
    public WireMessage call(String service, String name, WireMessage request, Duration deadline) {
        try (RuntimeSocket socket = new RuntimeSocket(path)) {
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
     * Hands on every answer of a call, for as long as the plugin has some or until this thread is interrupted.
     *
     * @throws PluginFailed when the call breaks off
     */
    public void follow(String service, String name, Consumer<WireMessage> answers) {
        try (RuntimeSocket socket = new RuntimeSocket(path)) {
            ClientCalls.blockingServerStreamingCall(
                            socket, stream(service, name), CallOptions.DEFAULT, WireMessage.EMPTY)
                    .forEachRemaining(answers);
        } catch (StatusRuntimeException failure) {
            throw new PluginFailed(owner, name, failure.getStatus());
        }
    }
}
