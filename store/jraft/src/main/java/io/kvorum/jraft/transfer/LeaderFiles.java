package io.kvorum.jraft.transfer;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.kvorum.jraft.wire.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;

/** Reads the leader's files over the peer connection. Not thread-safe. */
public final class LeaderFiles implements RemoteFiles {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration COPY_TIMEOUT = Duration.ofHours(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final PeerClient client;
    private final PeerId leader;
    private final long readerId;

    /** @param uri {@code remote://host:port/readerId}, from the leader's InstallSnapshot request */
    public LeaderFiles(PeerClient client, String uri) {
        int colon = uri.lastIndexOf(':');
        int slash = uri.lastIndexOf('/');
        String host = uri.substring(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length(), colon);
        this.client = client;
        this.leader = new PeerId(new Endpoint(host, Integer.parseInt(uri.substring(colon + 1, slash))), 0);
        this.readerId = Long.parseLong(uri.substring(slash + 1));
    }

    @Override
    public Chunk read(String name, long offset, int maxBytes) throws IOException, InterruptedException {
        return read(name, offset, maxBytes, () -> {});
    }

    @Override
    public Chunk read(String name, long offset, int maxBytes, Runnable whileCopying)
            throws IOException, InterruptedException {
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(name)
                .setOffset(offset)
                .setCount(maxBytes)
                .setReadPartly(true)
                .build();
        long deadline = System.nanoTime() + COPY_TIMEOUT.toNanos();
        while (true) {
            Message response = send(request);
            if (response instanceof GetFileResponse file
                    && file.getErrorResponse().getErrorCode() == 0) {
                return new Chunk(file.getData(), file.getEof());
            }
            ErrorResponse error =
                    response instanceof GetFileResponse file ? file.getErrorResponse() : (ErrorResponse) response;
            if (error.getErrorCode() != RaftError.EAGAIN.getNumber() || System.nanoTime() - deadline > 0) {
                throw new IOException("the leader did not send %s: %s".formatted(name, error.getErrorMsg()));
            }
            whileCopying.run();
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Message send(GetFileRequest request) throws IOException, InterruptedException {
        try {
            client.awaitFirstConnection(leader, REQUEST_TIMEOUT);
            return client.ask(leader, request, REQUEST_TIMEOUT).get(); // the client enforces the timeout
        } catch (ExecutionException e) {
            throw new IOException("the request to the leader failed: " + e.getMessage(), e);
        }
    }
}
