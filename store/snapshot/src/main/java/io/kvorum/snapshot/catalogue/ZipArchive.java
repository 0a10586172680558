package io.kvorum.snapshot.catalogue;

import io.kvorum.model.compression.Decompression;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;

/** A compressed snapshot in K3s's format: a zip archive with one file. Stateless. */
final class ZipArchive {
    private static final int BUFFER_BYTES = 1 << 18;
    /** Eight times the largest quota that etcd recommends. */
    private static final long MAX_VERIFIED_BYTES = 64L << 30;

    private ZipArchive() {}

    /** Compresses a file and syncs the archive. */
    static void pack(Path plain, String entryName, Path zip, LongConsumer progress) {
        try (FileChannel channel = secretFile(zip);
                OutputStream file = Channels.newOutputStream(channel);
                ZipOutputStream out = new ZipOutputStream(file);
                InputStream in = Files.newInputStream(plain)) {
            out.putNextEntry(new ZipEntry(entryName));
            copy(in, out, progress);
            out.closeEntry();
            out.finish();
            channel.force(true);
        } catch (IOException e) {
            throw new SnapshotInaccessible(zip, "compress", e);
        }
    }

    /**
     * Unpacks the single file.
     *
     * @param maxBytes the size limit, because an archive can expand to any size
     */
    static void unpack(Path zip, Path plain, long maxBytes) {
        try (InputStream file = Files.newInputStream(zip);
                InputStream in = Decompression.firstZipEntry(file, maxBytes);
                FileChannel channel = secretFile(plain);
                OutputStream out = Channels.newOutputStream(channel)) {
            copy(in, out, _ -> {});
        } catch (ZipException e) {
            throw damaged(zip, "it cannot be unpacked: " + e.getMessage());
        } catch (java.io.EOFException e) {
            throw damaged(zip, "it is truncated");
        } catch (IOException e) {
            throw new SnapshotInaccessible(zip, "unpack", e);
        }
    }

    /** Verifies the archive's checksum without using disk space. */
    static void verify(Path zip) throws IOException {
        try (InputStream file = new BufferedInputStream(Files.newInputStream(zip), BUFFER_BYTES);
                InputStream in = Decompression.firstZipEntry(file, MAX_VERIFIED_BYTES)) {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (ZipException e) {
            throw damaged(zip, "it cannot be unpacked: " + e.getMessage());
        }
    }

    private static SnapshotDamaged damaged(Path zip, String what) {
        try {
            return new SnapshotDamaged(zip, 0, Files.size(zip), what);
        } catch (IOException e) {
            throw new SnapshotInaccessible(zip, "read", e);
        }
    }

    private static void copy(InputStream in, OutputStream out, LongConsumer progress) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long done = 0;
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            out.write(buffer, 0, read);
            done += read;
            progress.accept(done);
        }
    }

    /** Restricts access to the file, because it contains all of the cluster's secrets. */
    private static FileChannel secretFile(Path file) throws IOException {
        FileAttribute<Set<PosixFilePermission>> owner =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        return FileChannel.open(file, EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), owner);
    }
}
