package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.entity.PeerId;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvorum.raft.InstanceState;
import io.kvorum.raft.MemberId;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The request of an unconfirmed instance. It has its own connection, because that instance has no links, and consists of headers only.
 * Thread-safe.
 */
public record InstanceCall(PeerNetwork network) {
    static final MethodDescriptor<Frame, Frame> METHOD = Lane.CONTROL.method().toBuilder()
            .setFullMethodName(MethodDescriptor.generateFullMethodName(Lane.SERVICE, "Instance"))
            .build();

    private static final Metadata.Key<String> PROPOSED =
            Metadata.Key.of("kvorum-proposed-instance", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> RUNNING =
            Metadata.Key.of("kvorum-running", Metadata.ASCII_STRING_MARSHALLER);
    private static final long TIMEOUT_SECONDS = 10;

    /** @param isRunning true if the recorded instance has just responded to that member */
    public record Response(MemberId from, long recorded, boolean isRunning) {}

    /**
     * Sends the request to every known address of a member, which may be this one.
     *
     * @param proposed the instance to record; 0 only to ask for the recorded one
     * @return the responses, which are empty for an address without that member
     */
    public List<CompletableFuture<Optional<Response>>> send(PeerId peer, long proposed) {
        return network.addresses().all(peer).stream()
                .map(address -> send(PeerName.id(peer), address, proposed))
                .toList();
    }

    private CompletableFuture<Optional<Response>> send(MemberId peer, InetSocketAddress address, long proposed) {
        var response = new CompletableFuture<Optional<Response>>();
        ManagedChannel channel = network.channelTo(address);
        ClientCall<Frame, Frame> call =
                channel.newCall(METHOD, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        Metadata request = network.headersFor(peer);
        request.put(PROPOSED, Long.toString(proposed));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        if (network.authentication().isProven(call.getAttributes(), peer)) {
                            response.complete(Optional.of(new Response(
                                    peer,
                                    MemberInstances.number(headers, MemberInstances.RECORDED, 0),
                                    headers.containsKey(RUNNING))));
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        response.complete(Optional.empty());
                        channel.shutdownNow();
                    }
                },
                request);
        return response;
    }

    /** Responds to an authenticated peer. Blocks. */
    void serve(MemberId peer, ServerCall<Frame, Frame> call, Metadata request, Predicate<MemberId> responds) {
        MemberInstances instances = network.instances();
        long proposed = MemberInstances.number(request, PROPOSED, 0);
        boolean isOwn = peer.equals(network.self());
        var headers = new Metadata();
        try {
            if (proposed > 0 && !isOwn) {
                instances.record(peer, proposed);
            } else if (instances.state() == InstanceState.ACCEPTED && (isOwn || responds.test(peer))) {
                headers.put(RUNNING, "true");
            }
        } catch (UncheckedIOException e) {
            call.close(Status.UNAVAILABLE.withDescription(e.getMessage()), headers);
            return;
        }
        headers.put(MemberInstances.RECORDED, Long.toString(instances.of(peer)));
        call.sendHeaders(headers);
        call.close(Status.OK, new Metadata());
    }
}
