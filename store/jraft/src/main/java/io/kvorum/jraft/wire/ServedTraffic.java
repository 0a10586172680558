package io.kvorum.jraft.wire;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.kvorum.raft.MemberId;
import org.jspecify.annotations.Nullable;

/** Counts the traffic of requests from other members and of the responses to them. Thread-safe. */
final class ServedTraffic extends ServerStreamTracer.Factory {
    private final PeerNetwork network;

    ServedTraffic(PeerNetwork network) {
        this.network = network;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Tracer(headers);
    }

    /** Traces one stream. Traffic before the peer is authenticated is not counted. */
    private final class Tracer extends ServerStreamTracer {
        private final Metadata headers;
        private volatile @Nullable TrafficCounter counter;

        Tracer(Metadata headers) {
            this.headers = headers;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            try {
                MemberId peer = PeerServer.member(headers, PeerLink.MEMBER);
                if (network.authentication().isProven(call.getAttributes(), peer)) {
                    counter = network.trafficWith(peer);
                }
            } catch (IllegalArgumentException e) {
                counter = null; // the server rejects it and logs the reason
            }
        }

        @Override
        public void outboundWireSize(long bytes) {
            TrafficCounter counter = this.counter;
            if (counter != null) {
                counter.sent(bytes);
            }
        }

        @Override
        public void inboundWireSize(long bytes) {
            TrafficCounter counter = this.counter;
            if (counter != null) {
                counter.received(bytes);
            }
        }
    }
}
