package io.kvorum.etcdserver.service;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.rpc.ErrorTranslator;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.model.linux.DiskSpace;
import io.kvorum.model.task.Threads;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams an etcd snapshot. It is first written to a file on the store's disk, because a slow client must not keep the state frozen and
 * each chunk reports the remaining bytes. Thread-safe.
 */
public final class SnapshotStream {
    private static final Logger log = LoggerFactory.getLogger(SnapshotStream.class);

    /** Limits concurrent snapshots, so that their copies do not fill the disk. */
    private static final int MAX_AT_ONCE = 2;

    private static final int CHUNK_BYTES = 32 << 10;
    private static final int TRAILER_BYTES = 32;
    private static final Duration CLIENT_TIMEOUT = Duration.ofMinutes(2);
    /** Disk space that must stay free for the store. */
    private static final long SPARE_BYTES = 64 << 20;

    private final EtcdBackend store;
    private final String version;
    private final Semaphore turns = new Semaphore(MAX_AT_ONCE);

    public SnapshotStream(EtcdBackend store, String version) {
        this.store = store;
        this.version = version;
    }

    /** Starts sending a snapshot and returns immediately, because gRPC signals readiness on the calling thread. */
    public void serve(ServerCallStreamObserver<SnapshotResponse> caller, Supplier<ResponseHeader> header) {
        if (!turns.tryAcquire()) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
        // Released when the stream becomes ready or the client disconnects; one permit covers both.
        Semaphore bell = new Semaphore(0);
        caller.setOnReadyHandler(bell::release);
        caller.setOnCancelHandler(bell::release);
        Threads.start("etcd-snapshot", () -> {
            try {
                run(caller, header, bell);
                if (!caller.isCancelled()) {
                    caller.onCompleted();
                }
            } catch (RuntimeException e) {
                log.atWarn().setCause(e).log("failed to stream a snapshot");
                if (!caller.isCancelled()) {
                    caller.onError(ErrorTranslator.answer(e));
                }
            } finally {
                turns.release();
            }
        });
    }

    private void run(
            ServerCallStreamObserver<SnapshotResponse> caller, Supplier<ResponseHeader> header, Semaphore bell) {
        @Nullable Path file = null;
        try {
            ResponseHeader first = header.get();
            file = write();
            stream(file, caller, first, bell);
        } catch (IOException e) {
            throw new UncheckedIOException("the snapshot could not be written or read", e);
        } finally {
            remove(file);
        }
    }

    private Path write() throws IOException {
        try (PointInTimeContent state = store.freeze()) {
            long space = DiskSpace.freeBytes(state.scratch());
            long needed = state.sizeBytes() + SPARE_BYTES;
            if (space < needed) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("etcdserver: a snapshot needs %d bytes on the store's disk, which has %d left"
                                .formatted(needed, space))
                        .asRuntimeException();
            }
            Path file = Files.createTempFile(state.scratch(), "stream-", ".db");
            try {
                var ignored = SnapshotWriter.write(file, state);
                return file;
            } catch (RuntimeException e) {
                remove(file);
                throw e;
            }
        }
    }

    private void stream(
            Path file, ServerCallStreamObserver<SnapshotResponse> caller, ResponseHeader header, Semaphore bell)
            throws IOException {
        long pages = Files.size(file) - TRAILER_BYTES;
        long left = pages;
        try (InputStream in = Files.newInputStream(file)) {
            while (left > 0 && awaitReady(caller, bell)) {
                byte[] chunk = in.readNBytes((int) Math.min(CHUNK_BYTES, left));
                left -= chunk.length;
                SnapshotResponse.Builder response = part(chunk, left);
                if (left + chunk.length == pages) {
                    response.setHeader(header);
                }
                caller.onNext(response.build());
            }
            if (awaitReady(caller, bell)) {
                caller.onNext(part(in.readNBytes(TRAILER_BYTES), 0).build());
            }
        }
    }

    private SnapshotResponse.Builder part(byte[] bytes, long left) {
        return SnapshotResponse.newBuilder()
                .setBlob(ByteString.copyFrom(bytes))
                .setRemainingBytes(left)
                .setVersion(version);
    }

    /** Waits until the stream is ready; returns false if the client disconnected. */
    private static boolean awaitReady(ServerCallStreamObserver<SnapshotResponse> caller, Semaphore bell) {
        try {
            while (!caller.isReady() && !caller.isCancelled()) {
                if (!bell.tryAcquire(CLIENT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw Status.ABORTED
                            .withDescription("etcdserver: the snapshot was not taken for " + CLIENT_TIMEOUT)
                            .asRuntimeException();
                }
                bell.drainPermits();
            }
            return !caller.isCancelled();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            StatusRuntimeException stopped = EtcdError.STOPPED.exception();
            stopped.initCause(e);
            throw stopped;
        }
    }

    private static void remove(@Nullable Path file) {
        if (file == null) {
            return;
        }
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            log.atWarn()
                    .setCause(e)
                    .addKeyValue("file", file)
                    .log("failed to delete the temporary file of a streamed snapshot; it is deleted at the next start");
        }
    }
}
