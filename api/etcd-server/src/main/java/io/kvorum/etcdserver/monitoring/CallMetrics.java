package io.kvorum.etcdserver.monitoring;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/** Counts calls and their messages, by method. Thread-safe. */
public final class CallMetrics extends ServerStreamTracer.Factory {
    /** The label for all unknown methods. Clients choose those names, so separate series could exhaust memory. */
    private static final String UNKNOWN = "unknown/unknown";

    private static final Metadata.Key<String> API_VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

    /** Clients choose the version too, so only a few values get a series. */
    private static final Pattern KNOWN_VERSION = Pattern.compile("3\\.\\d");

    private final Map<String, LongAdder> requests = new ConcurrentSkipListMap<>();
    private final Map<String, OfMethod> methods = new ConcurrentSkipListMap<>();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();

    /** The counters of one method. */
    static final class OfMethod {
        private final MethodType type;
        final LongAdder started = new LongAdder();
        final LongAdder received = new LongAdder();
        final LongAdder sent = new LongAdder();
        /** The time from the first byte of a call to its completion. */
        final Histogram handling = new Histogram(Buckets.DEFAULT_SECONDS);

        private final AtomicLongArray ended = new AtomicLongArray(Status.Code.values().length);

        private OfMethod(MethodType type) {
            this.type = type;
        }

        /** Returns the call type as the Prometheus gRPC interceptors name it. */
        String type() {
            return switch (type) {
                case UNARY -> "unary";
                case CLIENT_STREAMING -> "client_stream";
                case SERVER_STREAMING -> "server_stream";
                case BIDI_STREAMING -> "bidi_stream";
                case UNKNOWN -> "unknown";
            };
        }

        long ended(Status.Code code) {
            return ended.get(code.value());
        }

        private long allEnded() {
            long sum = 0;
            for (int i = 0; i < ended.length(); i++) {
                sum += ended.get(i);
            }
            return sum;
        }

        long underWay() {
            return Math.max(0, started.sum() - allEnded());
        }
    }

    /** Starts the counters of a service's methods at zero, as etcd does, so that they exist before the first call. */
    public void declare(ServerServiceDefinition service) {
        service.getServiceDescriptor().getMethods().forEach(this::countersOf);
    }

    private OfMethod countersOf(MethodDescriptor<?, ?> method) {
        return methods.computeIfAbsent(method.getFullMethodName(), _ -> new OfMethod(method.getType()));
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String name, Metadata headers) {
        String version = headers.get(API_VERSION);
        return new Tracer(version != null && KNOWN_VERSION.matcher(version).matches() ? version : "unknown");
    }

    /** One call. */
    private final class Tracer extends ServerStreamTracer {
        private volatile OfMethod method = new OfMethod(MethodType.UNKNOWN);
        private boolean isKnown;
        private final long begun = System.nanoTime();
        private final String apiVersion;

        Tracer(String apiVersion) {
            this.apiVersion = apiVersion;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            isKnown = true;
            method = countersOf(call.getMethodDescriptor());
            method.started.increment();
            String type = method.type == MethodType.UNARY ? "unary" : "stream";
            requests.computeIfAbsent(
                            "client_api_version=\"" + apiVersion + "\",type=\"" + type + "\"", _ -> new LongAdder())
                    .increment();
        }

        @Override
        public void inboundMessage(int number) {
            method.received.increment();
        }

        @Override
        public void outboundMessage(int number) {
            method.sent.increment();
        }

        @Override
        public void inboundWireSize(long bytes) {
            receivedBytes.add(bytes);
        }

        @Override
        public void outboundWireSize(long bytes) {
            sentBytes.add(bytes);
        }

        @Override
        public void streamClosed(Status status) {
            if (!isKnown) {
                method = methods.computeIfAbsent(UNKNOWN, name -> new OfMethod(MethodType.UNKNOWN));
                method.started.increment();
            }
            method.ended.incrementAndGet(status.getCode().value());
            method.handling.observeNanos(System.nanoTime() - begun);
        }
    }

    /** Returns the numbers of calls, by their Prometheus labels. */
    Map<String, LongAdder> requests() {
        return requests;
    }

    Map<String, OfMethod> methods() {
        return methods;
    }

    /** Returns the number of calls that ended with the code, for methods whose name has the suffix. */
    long ended(String suffix, Status.Code code) {
        return methods.entrySet().stream()
                .filter(method -> method.getKey().endsWith(suffix))
                .mapToLong(method -> method.getValue().ended(code))
                .sum();
    }

    long receivedBytes() {
        return receivedBytes.sum();
    }

    long sentBytes() {
        return sentBytes.sum();
    }
}
