package io.kvorum.kubelet.probe;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Client of the grpc.health.v1 check. Its two single-field messages need no generated code. */
final class GrpcHealth {
    private static final int SERVING = 1;
    private static final List<String> STATUS_NAMES = List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");

    private static final MethodDescriptor<String, Integer> CHECK = MethodDescriptor.<String, Integer>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .setRequestMarshaller(new ServiceName())
            .setResponseMarshaller(new ServingStatus())
            .build();

    private GrpcHealth() {}

    static CheckOutcome check(String host, int port, String service, Duration timeout) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(host, port, InsecureChannelCredentials.create())
                .userAgent("kube-probe/1.36")
                .build();
        try {
            int status = ClientCalls.blockingUnaryCall(
                    channel,
                    CHECK,
                    CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS),
                    service);
            return status == SERVING
                    ? CheckOutcome.HEALTHY
                    : CheckOutcome.unhealthy("service unhealthy (responded with \"%s\")"
                            .formatted(
                                    status >= 0 && status < STATUS_NAMES.size() ? STATUS_NAMES.get(status) : status));
        } catch (StatusRuntimeException failure) {
            return CheckOutcome.unhealthy(message(failure.getStatus(), Checks.authority(host, port), timeout));
        } finally {
            channel.shutdownNow();
        }
    }

    private static String message(Status status, String address, Duration timeout) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            return "timeout: failed to connect service \"%s\" within %ds: context deadline exceeded"
                    .formatted(address, timeout.toSeconds());
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "timeout: health rpc did not complete within %ds".formatted(timeout.toSeconds());
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return "error: this server does not implement the grpc health protocol (grpc.health.v1.Health): "
                    + status.getDescription();
        }
        return "error: health rpc probe failed: %s: %s".formatted(status.getCode(), status.getDescription());
    }

    private static final class ServiceName implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String service) {
            try {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                CodedOutputStream out = CodedOutputStream.newInstance(bytes);
                out.writeString(1, service);
                out.flush();
                return new ByteArrayInputStream(bytes.toByteArray());
            } catch (IOException inMemory) {
                throw new UncheckedIOException(inMemory);
            }
        }

        @Override
        public String parse(InputStream stream) {
            throw new UnsupportedOperationException("a client reads no requests");
        }
    }

    private static final class ServingStatus implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer status) {
            throw new UnsupportedOperationException("a client sends no responses");
        }

        @Override
        public Integer parse(InputStream stream) {
            try {
                CodedInputStream in = CodedInputStream.newInstance(stream);
                int status = 0;
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                    if (tag == 8) {
                        status = in.readEnum();
                    } else {
                        in.skipField(tag);
                    }
                }
                return status;
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }
    }
}
