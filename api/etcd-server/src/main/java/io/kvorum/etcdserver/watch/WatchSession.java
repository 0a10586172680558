package io.kvorum.etcdserver.watch;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.watch.Watches;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.etcdserver.rpc.ErrorTranslator;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.ProtoConverter;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.store.StoreException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One watch stream and its watches. The client's requests arrive in sequence; a {@link WatchSender} sends the events.
 *
 * <p>A progress request is answered for the whole stream, after every watch has delivered the events that preceded the request.
 */
final class WatchSession implements StreamObserver<WatchRequest> {
    /** etcd's watch ID for the whole stream. */
    private static final long ALL = -1;

    private static final String DUPLICATE = "mvcc: duplicate watch ID provided on the WatchStream";
    private static final String EMPTY_RANGE = "mvcc: watcher range is empty";

    private final EtcdBackend store;
    private final RequestAuthorizer gate;
    private final Output output;
    private final Map<Long, StreamWatch> watches = new ConcurrentHashMap<>();
    private final Watches<StreamWatch> group;
    private final WatchSender sender;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile boolean hasHeardAll;
    private long nextId;
    private volatile @Nullable Revision wantedProgress;
    /** A watch that was behind at the last check. It is checked first. */
    private @Nullable StreamWatch straggler;

    /** The components that build, send and count responses. */
    record Output(WatchResponses responses, ResponseHeaders headers, EtcdServerConfig config, WatchMetrics metrics) {}

    WatchSession(EtcdBackend store, RequestAuthorizer gate, Output output) {
        this.store = store;
        this.gate = gate;
        this.output = output;
        this.group = store.watches();
        this.sender = new WatchSender(
                group,
                watches.values(),
                new WatchMessageCache(
                        output.responses(), output.headers(), output.config().maxRequestBytes()),
                output.config().progressEvery(),
                new WatchSender.Listener(this::progressed, this::overtaken, this::failed));
        output.metrics().streamOpened();
        output.responses().onGone(this::closeAll);
    }

    @Override
    public void onNext(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> requestProgress();
            case REQUESTUNION_NOT_SET -> {}
        }
    }

    private void create(WatchCreateRequest request) {
        KeyRange range = range(request);
        Revision now = store.revision();
        Optional<String> rejection = rejection(request, range);
        if (rejection.isPresent()) {
            output.responses().answer(rejected(now, rejection.get()));
            return;
        }
        long id = request.getWatchId() != 0 ? request.getWatchId() : freeId();
        long start = request.getStartRevision() > 0 ? request.getStartRevision() : now.value() + 1;
        StreamWatch watch = new StreamWatch(id, request, new Revision(start), now);
        watches.put(id, watch);
        output.metrics().watchOpened();
        output.responses()
                .answer(WatchResponse.newBuilder()
                        .setHeader(output.headers().at(now))
                        .setWatchId(id)
                        .setCreated(true)
                        .build());
        open(watch, new io.kvorum.store.WatchRequest(range, new Revision(start), request.getPrevKv()));
    }

    /** Returns the reason to reject the watch, if any, with etcd's messages and order of checks. */
    private Optional<String> rejection(WatchCreateRequest request, KeyRange range) {
        if (request.getStartRevision() < 0) {
            return Optional.of(EtcdError.COMPACTED.text());
        }
        try {
            gate.pass().reads(range);
        } catch (StoreException e) {
            return Optional.of(
                    String.valueOf(ErrorTranslator.answer(e).getStatus().getDescription()));
        }
        if (ProtoConverter.isEmpty(range)) {
            return Optional.of(EMPTY_RANGE);
        }
        boolean isTaken = request.getWatchId() != 0 && watches.containsKey(request.getWatchId());
        return isTaken ? Optional.of(DUPLICATE) : Optional.empty();
    }

    private void open(StreamWatch watch, io.kvorum.store.WatchRequest request) {
        try {
            watch.startWith(group.open(request, watch));
            sender.start();
        } catch (StoreException.Compacted e) {
            overtaken(watch, e.compacted());
        } catch (StoreException e) {
            failed(e);
        }
        if (isOver.get()) {
            remove(watch);
        }
    }

    /** Removes the watch from the stream, and returns true if the watch was present. */
    private boolean remove(StreamWatch watch) {
        boolean wasThere = watches.remove(watch.id(), watch);
        if (wasThere) {
            output.metrics().watchClosed();
            watch.close();
        }
        return wasThere;
    }

    private void overtaken(StreamWatch watch, Revision compacted) {
        if (remove(watch)) {
            output.responses()
                    .answer(WatchResponse.newBuilder()
                            .setHeader(output.headers().now())
                            .setWatchId(watch.id())
                            .setCanceled(true)
                            .setCompactRevision(compacted.value())
                            .build());
            progressed();
            endIfNothingCanCome();
        }
    }

    private void failed(RuntimeException failure) {
        if (!isOver.get()) {
            output.responses().fail(ErrorTranslator.answer(failure));
            closeAll();
        }
    }

    /** As in etcd, an empty key means the smallest key. */
    private static KeyRange range(WatchCreateRequest request) {
        ByteString key = request.getKey().isEmpty() ? ByteString.copyFrom(new byte[] {0}) : request.getKey();
        return ProtoConverter.range(key, request.getRangeEnd());
    }

    private long freeId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private WatchResponse rejected(Revision now, String reason) {
        return WatchResponse.newBuilder()
                .setHeader(output.headers().at(now))
                .setWatchId(ALL)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build();
    }

    private void cancel(long id) {
        StreamWatch watch = watches.get(id);
        if (watch != null && remove(watch)) {
            output.responses()
                    .answer(WatchResponse.newBuilder()
                            .setHeader(output.headers().now())
                            .setWatchId(id)
                            .setCanceled(true)
                            .build());
            progressed();
        }
    }

    private void requestProgress() {
        synchronized (this) {
            wantedProgress = store.revision();
        }
        watches.values().forEach(StreamWatch::requestProgress);
        progressed();
    }

    /** Called when a watch has advanced or ended. */
    private void progressed() {
        if (wantedProgress == null) {
            return;
        }
        Revision wanted;
        synchronized (this) {
            wanted = wantedProgress;
            if (wanted == null || isAnyBehind(wanted)) {
                return;
            }
            wantedProgress = null;
        }
        output.responses()
                .answer(WatchResponse.newBuilder()
                        .setHeader(output.headers().at(wanted))
                        .setWatchId(ALL)
                        .build());
    }

    private boolean isAnyBehind(Revision wanted) {
        StreamWatch known = straggler;
        if (known == null || !known.isBehind(wanted)) {
            straggler = watches.values().stream()
                    .filter(watch -> watch.isBehind(wanted))
                    .findFirst()
                    .orElse(null);
        }
        return straggler != null;
    }

    @Override
    public void onError(Throwable failure) {
        closeAll();
    }

    /** The client has half-closed; its watches keep receiving events. */
    @Override
    public void onCompleted() {
        hasHeardAll = true;
        endIfNothingCanCome();
    }

    private void endIfNothingCanCome() {
        if (hasHeardAll && watches.isEmpty()) {
            closeAll();
            output.responses().complete();
        }
    }

    private void closeAll() {
        if (isOver.compareAndSet(false, true)) {
            output.metrics().streamClosed();
        }
        watches.values().forEach(this::remove);
        group.close();
    }
}
