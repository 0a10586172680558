package io.kvorum.jraft.wire;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.raft.PeerTraffic;
import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic between this member and one peer, in both directions. Thread-safe. */
final class TrafficCounter {
    private final Histogram roundTrips = new Histogram(Buckets.ROUND_TRIP_SECONDS);
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder failures = new LongAdder();

    void answered(long tookNanos) {
        roundTrips.observeNanos(tookNanos);
    }

    void sent(long bytes) {
        sentBytes.add(bytes);
    }

    void received(long bytes) {
        receivedBytes.add(bytes);
    }

    void failed() {
        failures.increment();
    }

    PeerTraffic traffic() {
        return new PeerTraffic(roundTrips, sentBytes.sum(), receivedBytes.sum(), failures.sum());
    }

    /** Traces the streams on which this member is the client. */
    ClientStreamTracer.Factory ofAsking() {
        return new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo stream, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void outboundWireSize(long bytes) {
                        sent(bytes);
                    }

                    @Override
                    public void inboundWireSize(long bytes) {
                        received(bytes);
                    }
                };
            }
        };
    }
}
