package io.kvorum.drbd;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.DataMount;
import io.kvorum.files.Directories;
import io.kvorum.model.Sha256;
import io.kvorum.replication.Arbiter;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A copy's directory, which has the last state that the copy has read from the arbiter, and its files unless it uses LVM. */
record CopyDirectory(Path root, String volume, String id) {
    private static final Logger LOG = LoggerFactory.getLogger(CopyDirectory.class);
    private static final Pattern NAME = Pattern.compile("(.+)_([0-9a-f]{16})");

    /** A further field of the stored volume. */
    private record Signed(Arbiter.@Nullable Signature signature) {}

    static List<CopyDirectory> in(Path root) throws IOException {
        return Files.notExists(root)
                ? List.of()
                : Directories.names(root).stream()
                        .map(NAME::matcher)
                        .filter(name -> name.matches() && ReplicatedVolume.isValidName(name.group(1)))
                        .map(name -> new CopyDirectory(root, name.group(1), name.group(2)))
                        .toList();
    }

    Path path() {
        return root.resolve(volume + "_" + id);
    }

    /** Differs from the key of the same copy ID in a PersistentVolume that a user has duplicated under another name. */
    String key() {
        return id + "_" + Sha256.hex(volume).substring(0, 8);
    }

    Optional<ReplicatedVolume> load() {
        return ChecksummedFile.read(file()).flatMap(text -> ReplicationJson.read(text, ReplicatedVolume.class));
    }

    Optional<Arbiter.Signature> loadSignature() {
        return ChecksummedFile.read(file())
                .flatMap(text -> ReplicationJson.read(text, Signed.class))
                .map(Signed::signature);
    }

    /** A full disk must not keep a volume frozen. Without the file, only the recovery from a restored datastore needs an administrator. */
    boolean save(ReplicatedVolume state, Arbiter.@Nullable Signature signature, boolean isRetry) {
        try {
            if (Files.notExists(path())) {
                DataMount.OF_HOST.require(root);
                Directories.createPrivate(path());
                Directories.sync(root);
            }
            ChecksummedFile.write(file(), ReplicationJson.writeMerged(state, new Signed(signature)));
            return true;
        } catch (IOException | UncheckedIOException failure) {
            try {
                AtomicFile.delete(file());
            } catch (UncheckedIOException further) {
                failure.addSuppressed(further);
            }
            (isRetry ? LOG.atDebug() : LOG.atWarn())
                    .addKeyValue("volume", volume)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to store the record of a replicated volume");
            return false;
        }
    }

    /** Deletes the directory of a copy that has no data left. */
    void deleteRecord() throws IOException {
        Directories.delete(path());
        Directories.sync(root);
    }

    private Path file() {
        return path().resolve("record");
    }
}
