package io.kvorum.snapshots.restore;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.compression.Decompression;
import io.kvorum.pki.EncryptedEnvelope;
import io.kvorum.pki.EnvelopeKey;
import io.kvorum.pki.PkiException;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.snapshot.catalogue.PlainSnapshot;
import io.kvorum.snapshots.SnapshotOperationFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * A zip file with everything needed to restore the cluster on a new host: {@code snapshot.db} in etcd's format, and {@code sealed.json},
 * the encrypted {@link BundleContent}. Not thread-safe.
 */
public final class Bundle {
    private static final String DATABASE = "snapshot.db";
    private static final String SEALED = "sealed.json";
    private static final String ABOUT = "ABOUT.txt";
    private static final String TEXT = """
            A cluster backup. snapshot.db is a snapshot of the datastore in etcd format, and contains Secrets in
            clear text. sealed.json contains the token, configuration and manifests, encrypted with a passphrase or a public key.
            To restore the cluster on a new host:  k3s etcd-snapshot restore FILE --passphrase-file FILE
            """;

    private static final long MAX_SEALED_BYTES = 64L << 20;

    private final Path file;

    public Bundle(Path file) {
        this.file = file;
    }

    /** Returns true if the file appears to be a bundle. */
    public boolean isOne() {
        try (var zip = new ZipFile(file.toFile())) {
            return zip.getEntry(DATABASE) != null && zip.getEntry(SEALED) != null;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Writes the bundle. The file appears only after it is complete and verified.
     *
     * @param snapshot a saved snapshot
     * @param token the cluster's token, in any format
     */
    public void write(Path snapshot, String token, BundleContent.Directories directories, EnvelopeKey seal) {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try (PlainSnapshot plain = PlainSnapshot.of(snapshot)) {
            String sealed =
                    EncryptedEnvelope.close(BundleContent.of(token, directories).toBytes(), seal);
            try {
                Files.deleteIfExists(part);
                pack(plain.file(), sealed, part);
                check(part, seal);
                AtomicFile.publish(part, file);
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException e) {
            throw new SnapshotOperationFailed("the bundle %s cannot be written: %s".formatted(file, e), e);
        } catch (PkiException | SnapshotDamaged | SnapshotInaccessible e) {
            throw new SnapshotOperationFailed(String.valueOf(e.getMessage()), e);
        }
    }

    private static void pack(Path database, String sealed, Path target) throws IOException {
        try (FileChannel channel = ownersFile(target);
                OutputStream bytes = Channels.newOutputStream(channel);
                var zip = new ZipOutputStream(bytes)) {
            zip.setLevel(Deflater.BEST_SPEED);
            put(zip, ABOUT, TEXT);
            put(zip, SEALED, sealed);
            zip.putNextEntry(new ZipEntry(DATABASE));
            Files.copy(database, zip);
            zip.closeEntry();
            zip.finish();
            channel.force(true);
        }
    }

    private static void put(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(StandardCharsets.UTF_8));
        zip.closeEntry();
    }

    /** Verifies that the written bundle can be read, because an unreadable bundle is worse than no bundle. */
    private static void check(Path part, EnvelopeKey seal) throws IOException {
        Path again = part.resolveSibling(part.getFileName() + ".db");
        try {
            new Bundle(part).extract(again);
            Inspection.of(again);
            if (seal instanceof EnvelopeKey.Passphrase) {
                new Bundle(part).content(seal);
            }
        } finally {
            Files.deleteIfExists(again);
        }
    }

    /**
     * Decrypts the content.
     *
     * @throws SnapshotOperationFailed if decryption fails
     */
    public BundleContent content(EnvelopeKey seal) {
        try (var zip = new ZipFile(file.toFile());
                InputStream in = Decompression.zipEntry(zip, entry(zip, SEALED), MAX_SEALED_BYTES)) {
            String sealed = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            Optional<byte[]> opened = EncryptedEnvelope.open(sealed, seal);
            return BundleContent.parse(opened.orElseThrow(() ->
                    new SnapshotOperationFailed("%s does not decrypt the bundle %s".formatted(named(seal), file))));
        } catch (IOException | PkiException e) {
            throw new SnapshotOperationFailed("the bundle %s cannot be opened: %s".formatted(file, e.getMessage()), e);
        }
    }

    private static String named(EnvelopeKey seal) {
        return switch (seal) {
            case EnvelopeKey.Passphrase _ -> "the passphrase";
            case EnvelopeKey.Holder _, EnvelopeKey.Recipient _ -> "the key";
        };
    }

    private ZipEntry entry(ZipFile zip, String name) {
        return Optional.ofNullable(zip.getEntry(name))
                .orElseThrow(() ->
                        new SnapshotOperationFailed("%s is not a bundle: it contains no %s".formatted(file, name)));
    }

    /** Extracts the database atomically, replacing an existing file. */
    public void extract(Path target) {
        Path part = target.resolveSibling(target.getFileName() + ".part");
        try (var zip = new ZipFile(file.toFile())) {
            ZipEntry entry = entry(zip, DATABASE);
            Files.deleteIfExists(part);
            try (InputStream in = Decompression.zipEntry(zip, entry, entry.getSize());
                    FileChannel channel = ownersFile(part);
                    OutputStream out = Channels.newOutputStream(channel)) {
                in.transferTo(out);
                channel.force(true);
            }
            AtomicFile.publish(part, target);
        } catch (IOException e) {
            throw new SnapshotOperationFailed(
                    "the bundle %s is damaged or cannot be unpacked: %s".formatted(file, e), e);
        }
    }

    /** Opens a file that only its owner can read, because the file contains the cluster's Secrets. */
    private static FileChannel ownersFile(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Writes the bundle's configuration and manifests to this host. */
    public void putFiles(BundleContent content, BundleContent.Directories directories, Consumer<String> notes) {
        try {
            content.put(directories, notes);
        } catch (IOException e) {
            throw new SnapshotOperationFailed("the bundle's files cannot be written: " + e, e);
        }
    }
}
