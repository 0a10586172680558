package io.kvorum.etcdserver.watch;

import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;

/** etcd's Watch service: many watches on one stream. Thread-safe. */
public final class WatchService extends WatchGrpc.WatchImplBase {
    private final EtcdBackend store;
    private final ResponseHeaders headers;
    private final RequestAuthorizer gate;
    private final EtcdServerConfig config;
    private final WatchMetrics metrics;

    public WatchService(
            EtcdBackend store,
            ResponseHeaders headers,
            RequestAuthorizer gate,
            EtcdServerConfig config,
            WatchMetrics metrics) {
        this.store = store;
        this.headers = headers;
        this.gate = gate;
        this.config = config;
        this.metrics = metrics;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> caller) {
        WatchResponses responses = new WatchResponses((ServerCallStreamObserver<WatchResponse>) caller, metrics);
        return new WatchSession(store, gate, new WatchSession.Output(responses, headers, config, metrics));
    }
}
