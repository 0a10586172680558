package io.kvorum.etcdctl.command.maintenance;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.StatusRuntimeException;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.Session;
import io.kvorum.etcdctl.wire.Failures;
import io.kvorum.files.AtomicFile;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Set;
import picocli.CommandLine.Command;

/**
 * The command {@code snapshot save}: streams a member's state into a temporary file, verifies the trailing SHA-256, syncs and renames
 * it, so that the target file is always complete.
 */
@Command(
        name = "save",
        customSynopsis = "snapshot save <filename>",
        description = "Stores an etcd node backend snapshot to a given file")
public final class SnapshotSaveCommand extends Subcommand {
    private static final int HASH_BYTES = 32;
    private static final int PAGE_BYTES = 512;

    public SnapshotSaveCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        demand(arguments().size() == 1, "snapshot save expects one argument");
        if (session.flags().endpoints().size() != 1) {
            throw new Failure(
                    Failure.Code.INTERRUPTED,
                    "snapshot must be requested to one selected node, not multiple ["
                            + String.join(" ", session.flags().endpoints()) + "]");
        }
        Path file = Path.of(argument(0));
        Path part = Path.of(argument(0) + ".part");
        String version = save(file, part);
        session.out().println("Snapshot saved at " + argument(0));
        if (!version.isEmpty()) {
            session.out().println("Server version " + version);
        }
    }

    /** Saves the snapshot and returns the server's version. After a failure, an existing snapshot is unchanged. */
    private String save(Path file, Path part) {
        try {
            Files.deleteIfExists(part);
            String version = download(part);
            check(part);
            AtomicFile.publish(part, file);
            return version;
        } catch (IOException e) {
            throw new Failure(
                    Failure.Code.IO,
                    "could not save the snapshot to %s: %s; run it again".formatted(file, e.getMessage()));
        } catch (StatusRuntimeException e) {
            throw Failure.error(
                    "could not fetch the snapshot: %s; nothing was saved, run it again or use another member"
                            .formatted(Failures.text(e)));
        } finally {
            discard(part);
        }
    }

    private void discard(Path part) {
        try {
            Files.deleteIfExists(part);
        } catch (IOException e) {
            session.err().println("Warning: " + part + " could not be deleted: " + e.getMessage());
        }
    }

    private String download(Path part) throws IOException {
        String version = "";
        Iterator<SnapshotResponse> answers = MaintenanceGrpc.newBlockingStub(
                        session.wire().reachable())
                .snapshot(SnapshotRequest.getDefaultInstance());
        // A snapshot contains all Secrets.
        try (FileChannel channel = FileChannel.open(
                        part,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                OutputStream out = Channels.newOutputStream(channel)) {
            while (answers.hasNext()) {
                SnapshotResponse answer = answers.next();
                version = answer.getVersion();
                answer.getBlob().writeTo(out);
            }
            channel.force(true);
        }
        return version;
    }

    private static void check(Path part) throws IOException {
        long size = Files.size(part);
        if (size % PAGE_BYTES != HASH_BYTES) {
            throw new IOException("%s has %d bytes, so it has no trailing checksum; the transfer was interrupted"
                    .formatted(part, size));
        }
        MessageDigest digest = Sha256.digest();
        try (InputStream in = Files.newInputStream(part)) {
            byte[] buffer = new byte[1 << 16];
            long left = size - HASH_BYTES;
            while (left > 0) {
                int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
                if (read < 0) {
                    throw new IOException(part + " shrank while it was checked");
                }
                digest.update(buffer, 0, read);
                left -= read;
            }
            if (!Arrays.equals(digest.digest(), in.readNBytes(HASH_BYTES))) {
                throw new IOException(part + " does not match the checksum at its end; take the snapshot again");
            }
        }
    }
}
