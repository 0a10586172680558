package io.kvorum.backups.storage;

import io.kvorum.restic.DiskCalls;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.snapshot.s3.BucketVersioning;
import io.kvorum.snapshot.s3.S3Objects;
import io.kvorum.snapshot.s3.S3Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;

/** Repository files in S3. An upload passes through a temporary file, because its checksum precedes it. Thread-safe. */
final class BucketFiles implements RepositoryFiles, AutoCloseable {
    private static final int MAX_UPLOADS = 2;
    private static final Duration TRANSFER_LIMIT = Duration.ofMinutes(30);

    private final S3Objects objects;
    private final BandwidthLimit bandwidth;
    private final Path scratch;
    private final DiskCalls disk = new DiskCalls();
    private final Semaphore uploads = new Semaphore(MAX_UPLOADS, true);

    BucketFiles(S3Settings settings, BandwidthLimit bandwidth, Path scratch) {
        this.objects = new S3Objects(settings, bandwidth::applyTo);
        this.bandwidth = bandwidth;
        this.scratch = scratch;
    }

    @Override
    public OptionalLong size(String name) throws IOException {
        return objects.size(name);
    }

    @Override
    public void read(String name, Span span, Sink sink) throws IOException {
        S3Objects.Content content = objects.get(name, span.offset(), span.length());
        try (InputStream stream = content.stream()) {
            sink.accept(content.length(), stream);
        }
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        if (size(name).isEmpty()) {
            upload(name, length, content);
        }
    }

    /** Replaces an existing object. */
    void upload(String name, long length, InputStream content) throws IOException {
        DiskReserve.MINIMUM.require(scratch, length);
        disk.call(TRANSFER_LIMIT, () -> {
            Path file = Files.createTempFile(scratch, "upload", "");
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
                RepositoryFiles.copy(content, out, length);
                uploads.acquire();
                try {
                    objects.put(name, file, bandwidth.timeFor(length * MAX_UPLOADS));
                } finally {
                    uploads.release();
                }
            } finally {
                Files.deleteIfExists(file);
            }
            return name;
        });
    }

    @Override
    public void delete(String name) throws IOException {
        objects.delete(name);
    }

    BucketVersioning deleteAndInspect(String name) throws IOException {
        return objects.deleteAndInspect(name);
    }

    @Override
    public List<Entry> list(String directory) throws IOException {
        var listing = new Listing(directory);
        objects.list(directory, listing::add);
        return listing.entries();
    }

    @Override
    public List<String> directories(String directory) throws IOException {
        return objects.directories(directory);
    }

    @Override
    public void close() {
        objects.close();
    }
}
