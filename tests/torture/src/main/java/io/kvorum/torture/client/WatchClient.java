package io.kvorum.torture.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.kvorum.torture.cluster.MemberConnection;
import io.kvorum.torture.cluster.MemberSlots;
import io.kvorum.torture.history.Operation.Versioned;
import io.kvorum.torture.history.OperationLog;
import io.kvorum.torture.history.Violations;
import io.kvorum.torture.history.WatchHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A watcher of all keys that resumes at another member after its last revision, when its stream closes and at random times. Runs on a
 * dedicated thread; stream callbacks arrive on other threads, one at a time.
 */
public final class WatchClient implements Runnable {
    private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});
    private static final long LONGEST_STAY_MILLIS = 8000;

    private final String name;
    private final MemberSlots rack;
    private final Random random;
    private final WatchHistory chronicle;
    private final Violations verdict;
    private final BooleanSupplier isOver;
    private volatile long next;

    public WatchClient(
            String name,
            MemberSlots rack,
            Random random,
            OperationLog book,
            long firstRevision,
            BooleanSupplier isOver) {
        this.name = name;
        this.rack = rack;
        this.random = random;
        this.chronicle = book.chronicle();
        this.verdict = book.verdict();
        this.next = firstRevision;
        this.isOver = isOver;
    }

    /** The first revision that it has not received. */
    public long next() {
        return next;
    }

    public String name() {
        return name;
    }

    @Override
    public void run() {
        try {
            while (!isOver.getAsBoolean()) {
                List<MemberConnection> connections = rack.connections();
                watch(connections.get(random.nextInt(connections.size())), 1000 + random.nextLong(LONGEST_STAY_MILLIS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void watch(MemberConnection connection, long stayMillis) throws InterruptedException {
        var stream = new Stream(connection.host());
        StreamObserver<WatchRequest> requests = connection.watch().watch(stream);
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ALL)
                        .setRangeEnd(ALL)
                        .setStartRevision(next)
                        .setPrevKv(random.nextBoolean())
                        .setProgressNotify(random.nextBoolean()))
                .build());
        boolean hasEnded = stream.ended.await(stayMillis, TimeUnit.MILLISECONDS);
        stream.close();
        if (hasEnded) {
            TimeUnit.MILLISECONDS.sleep(100);
        } else {
            requests.onError(io.grpc.Status.CANCELLED.asRuntimeException());
        }
    }

    /** One stream to one member. It is closed before the next is opened, so that late responses are ignored. */
    private final class Stream implements StreamObserver<WatchResponse> {
        private final int host;
        private final CountDownLatch ended = new CountDownLatch(1);
        private boolean isClosed;
        private long lastHeader;

        Stream(int host) {
            this.host = host;
        }

        synchronized void close() {
            isClosed = true;
        }

        @Override
        public synchronized void onNext(WatchResponse response) {
            if (isClosed) {
                return;
            }
            if (response.getCanceled()) {
                canceled(response);
                return;
            }
            noteHeader(response);
            Map<Long, List<WatchHistory.Event>> pages = new TreeMap<>();
            long newest = 0;
            for (io.etcd.jetcd.api.Event event : response.getEventsList()) {
                long revision = event.getKv().getModRevision();
                if (revision < newest) {
                    broken("a watcher receives events in order", "revision %d after %d".formatted(revision, newest));
                }
                newest = revision;
                pages.computeIfAbsent(revision, _ -> new ArrayList<>()).add(event(event));
            }
            long heardAt = System.nanoTime();
            pages.forEach((revision, events) -> page(revision, events, heardAt));
        }

        private void noteHeader(WatchResponse response) {
            long header = response.getHeader().getRevision();
            if (header < lastHeader) {
                broken("a stream's revisions never decrease", "header %d after %d".formatted(header, lastHeader));
            }
            lastHeader = header;
            boolean isProgress = response.getEventsCount() == 0 && !response.getCreated();
            if (isProgress && header >= next) {
                broken(
                        "a progress notification follows the events it covers",
                        "progress to revision %d, but revision %d was not delivered".formatted(header, next));
            }
        }

        private void page(long revision, List<WatchHistory.Event> events, long heardAt) {
            if (revision < next) {
                broken(
                        "a watcher receives each revision once and atomically",
                        "revision %d again, %d is next: %s".formatted(revision, next, events));
                return;
            }
            if (revision > next) {
                broken("a watcher misses nothing", "revision %d, but %d is next".formatted(revision, next));
            }
            next = revision + 1;
            chronicle.told(name, revision, events, heardAt);
        }

        private void canceled(WatchResponse response) {
            if (response.getCompactRevision() > next) {
                broken(
                        "revisions that a watcher needs are not compacted",
                        "compacted to %d, %d is next".formatted(response.getCompactRevision(), next));
                next = response.getCompactRevision();
            }
            ended.countDown();
        }

        private void broken(String promise, String evidence) {
            verdict.broken(promise, "%s at host %d: %s".formatted(name, host, evidence));
        }

        @Override
        public void onError(Throwable failure) {
            ended.countDown();
        }

        @Override
        public void onCompleted() {
            ended.countDown();
        }
    }

    private static WatchHistory.Event event(io.etcd.jetcd.api.Event event) {
        KeyValue now = event.getKv();
        Optional<String> value =
                event.getType() == EventType.PUT ? Optional.of(now.getValue().toStringUtf8()) : Optional.empty();
        @Nullable KeyValue before = event.hasPrevKv() ? event.getPrevKv() : null;
        Optional<Versioned> previous = Optional.ofNullable(before)
                .map(each -> new Versioned(each.getValue().toStringUtf8(), each.getModRevision()));
        return new WatchHistory.Event(now.getKey().toStringUtf8(), value, now.getModRevision(), previous);
    }
}
