package io.kvorum.backups.storage;

import io.kvorum.model.Sha256;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.snapshot.s3.BucketVersioning;
import io.kvorum.snapshot.s3.S3Settings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;

/** Writes, reads, lists and deletes a small file, with the code that backups use. Used once; any thread may read the step. */
public final class StorageTrial {
    private static final String DIRECTORY = "doctor";

    /** A listing has only the files that are named like those of restic. */
    private final String id = Sha256.hex(UUID.randomUUID().toString());

    private final String name = DIRECTORY + "/" + id;
    private volatile String step = "connecting";

    /** Returns the step that runs or has failed. */
    public String step() {
        return step;
    }

    /** @param scratch an existing private directory */
    public BucketVersioning inBucket(S3Settings settings, Path scratch) throws IOException {
        try (var bucket = new BucketFiles(settings, new BandwidthLimit(0), scratch)) {
            writeAndRead(bucket, "");
            BucketVersioning versioning = bucket.deleteAndInspect(name);
            requireDeleted(bucket);
            return versioning;
        }
    }

    public void in(String server, RepositoryFiles files) throws IOException {
        writeAndRead(files, " on " + server);
        files.delete(name);
        requireDeleted(files);
    }

    private void writeAndRead(RepositoryFiles files, String where) throws IOException {
        byte[] content = id.getBytes(StandardCharsets.UTF_8);
        step = "writing" + where;
        files.write(name, content.length, new ByteArrayInputStream(content));
        try {
            step = "reading" + where;
            // restic reads parts of its files.
            files.read(name, new RepositoryFiles.Span(4, 8), (length, read) -> {
                if (!Arrays.equals(
                        read.readNBytes((int) Math.min(length, content.length)), Arrays.copyOfRange(content, 4, 12))) {
                    throw new BackupFailed("the content differs from what was written");
                }
            });
            step = "listing" + where;
            if (!files.list(DIRECTORY).contains(new RepositoryFiles.Entry(id, content.length))) {
                throw new BackupFailed("the new file is not listed");
            }
        } catch (IOException | RuntimeException e) {
            discard(files, e);
            throw e;
        }
        step = "deleting" + where;
    }

    private void discard(RepositoryFiles files, Exception failure) {
        try {
            files.delete(name);
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    private void requireDeleted(RepositoryFiles files) throws IOException {
        if (files.size(name).isPresent()) {
            throw new BackupFailed("the file still exists");
        }
    }
}
