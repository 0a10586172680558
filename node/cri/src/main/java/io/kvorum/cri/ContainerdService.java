package io.kvorum.cri;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Client of one of containerd's native services, for data that CRI does not expose. Message fields are accessed by number. Thread-safe. */
final class ContainerdService {
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private final Channel channel;
    private final String name;

    /** @param name the fully qualified service name */
    ContainerdService(Channel channel, String name) {
        this.channel = ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(CriClient.namespaceHeader()));
        this.name = name;
    }

    /** @throws StatusRuntimeException if containerd rejects the call or does not respond */
    UnknownFieldSet call(String method, UnknownFieldSet.Builder request) {
        // The request and the response are carried as unknown fields of Empty.
        MethodDescriptor<Empty, Empty> descriptor = MethodDescriptor.<Empty, Empty>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name + "/" + method)
                .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .build();
        return ClientCalls.blockingUnaryCall(
                        channel,
                        descriptor,
                        CallOptions.DEFAULT.withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS),
                        Empty.newBuilder().setUnknownFields(request.build()).build())
                .getUnknownFields();
    }

    static UnknownFieldSet.Field field(String text) {
        return UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8(text))
                .build();
    }

    static UnknownFieldSet.Field field(UnknownFieldSet message) {
        return UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(message.toByteString())
                .build();
    }

    static UnknownFieldSet message(UnknownFieldSet from, int field) {
        return messages(from, field).getFirst();
    }

    static List<UnknownFieldSet> messages(UnknownFieldSet from, int field) {
        return from.getField(field).getLengthDelimitedList().stream()
                .map(ContainerdService::parse)
                .toList();
    }

    private static UnknownFieldSet parse(ByteString bytes) {
        try {
            return UnknownFieldSet.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalStateException("containerd returned an invalid response", malformed);
        }
    }

    static String text(UnknownFieldSet from, int field) {
        return texts(from, field).getFirst();
    }

    static List<String> texts(UnknownFieldSet from, int field) {
        return from.getField(field).getLengthDelimitedList().stream()
                .map(ByteString::toStringUtf8)
                .toList();
    }
}
