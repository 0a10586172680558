package io.kvorum.etcdserver.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.watch.OpenWatch;
import io.kvorum.engine.watch.Watches;
import io.kvorum.etcdserver.backend.EmbeddedBackend;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WatchSenderTest {
    @TempDir
    private Path directory;

    @Test
    void anyFailureEndsTheStream() throws Exception {
        var failure = new IllegalStateException("the disk cannot be read");
        var heard = new CompletableFuture<RuntimeException>();
        try (EmbeddedStore store =
                        EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system());
                Watches<StreamWatch> group = store.watches()) {
            var courier = new WatchSender(
                    group,
                    List.of(),
                    new WatchMessageCache(
                            new WatchResponses(new Silent(), new WatchMetrics()),
                            new ResponseHeaders(new EmbeddedBackend(store), 1),
                            1 << 20),
                    Duration.ofMinutes(10),
                    new WatchSender.Listener(
                            () -> {
                                throw failure;
                            },
                            (watch, compacted) -> {},
                            heard::complete));
            var start = new Revision(1);
            var watch = new StreamWatch(1, WatchCreateRequest.getDefaultInstance(), start, start);
            OpenWatch open = group.open(new WatchRequest(KeyRange.single(Key.of("a")), start, false), watch);
            watch.startWith(open);
            open.requestProgress();
            courier.start();

            assertThat(heard.get(20, TimeUnit.SECONDS)).isSameAs(failure);
        }
    }

    /** The store has a revision shortly before its watches receive it. */
    @Test
    void watchNeverRegressesBelowItsCreationRevision() throws Exception {
        var client = new Silent();
        try (EmbeddedStore store =
                EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system())) {
            var messages = new WatchMessageCache(
                    new WatchResponses(client, new WatchMetrics()),
                    new ResponseHeaders(new EmbeddedBackend(store), 1),
                    1 << 20);
            var watch = new StreamWatch(1, WatchCreateRequest.getDefaultInstance(), new Revision(2), new Revision(5));
            watch.giveNotice();
            watch.deliver(new WatchBatch(new Revision(3), List.of()), messages);
            watch.deliver(new WatchBatch(new Revision(4), List.of(putAt(4))), messages);
            watch.giveNotice();
            watch.deliver(new WatchBatch(new Revision(6), List.of()), messages);
        }

        assertThat(client.heard)
                .extracting(response -> response.getHeader().getRevision())
                .containsExactly(5L, 6L);
    }

    private static Event putAt(long revision) {
        var at = new Revision(revision);
        return new Event(Event.Type.PUT, new KeyValue(Key.of("a"), Bytes.utf8("v"), at, at, 1, LeaseId.NONE), null);
    }

    /** A client that is always ready and sends nothing. */
    private static final class Silent extends ServerCallStreamObserver<WatchResponse> {
        private final List<WatchResponse> heard = new ArrayList<>();

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setOnCancelHandler(Runnable act) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setOnReadyHandler(Runnable act) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean isOn) {}

        @Override
        public void onNext(WatchResponse response) {
            heard.add(response);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
