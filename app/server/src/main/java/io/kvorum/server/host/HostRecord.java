package io.kvorum.server.host;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.FileDamage;
import io.kvorum.model.OperatorError;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the host on which a data directory was last used, and whether the directory is a copy. Used by one thread at a time. */
public final class HostRecord {
    private static final Logger LOG = LoggerFactory.getLogger(HostRecord.class);
    private static final String RECORD = "agent/etc/host";
    private static final String MARKER = "agent/is-copy";

    private record Entry(String id, Hardware hardware) {}

    private final Path file;
    private final Path marker;
    private final Supplier<Hardware> current;

    public HostRecord(Path dataDir, String address) {
        this(dataDir, () -> Hardware.read(Path.of("/sys"), address));
    }

    HostRecord(Path dataDir, Supplier<Hardware> current) {
        this.file = dataDir.resolve(RECORD);
        this.marker = dataDir.resolve(MARKER);
        this.current = current;
    }

    /** Call it after a reset, which makes a copy the only member of another cluster. */
    public static void clear(Path dataDir) {
        AtomicFile.delete(dataDir.resolve(MARKER));
        AtomicFile.delete(dataDir.resolve(RECORD));
    }

    /** Returns true if the disk was moved or copied to this host, and the cluster has not confirmed that yet. */
    public boolean hasMoved() {
        return read().filter(entry -> entry.hardware().isOtherThan(current.get()))
                .isPresent();
    }

    boolean exists() {
        return read().isPresent();
    }

    void delete() {
        AtomicFile.delete(file);
    }

    String id() {
        return read().filter(_ -> !hasMoved())
                .map(Entry::id)
                .orElseGet(() -> current.get().id());
    }

    /** Records this host. A full disk must not stop the node. */
    public void save() {
        Hardware host = current.get();
        // The address alone may be the original's, which a copy assumes until its DHCP server responds.
        if (!hasMoved()
                && read().filter(entry -> !entry.hardware().macs().isEmpty()
                                && !entry.hardware().sharesMac(host))
                        .isPresent()) {
            return;
        }
        String text = String.join("\n", id(), host.board(), String.join(" ", host.macs()), host.address());
        try {
            if (!ChecksummedFile.read(file).equals(Optional.of(text))) {
                ChecksummedFile.write(file, text);
            }
        } catch (UncheckedIOException failure) {
            LOG.atWarn().addKeyValue("file", file).setCause(failure).log("failed to record the node's host");
        }
    }

    /** Logs that the node waits for the cluster's confirmation. */
    public void logWait() {
        LOG.atWarn()
                .addKeyValue("remedy", remedy())
                .log("this disk was last used on another host; waiting until the cluster confirms that it has stopped");
    }

    /** Describes the wait of a running node. */
    public Optional<String> pendingConfirmation() {
        return hasMoved()
                ? Optional.of(
                        "the disk was last used on another host, and the cluster has not confirmed that it has stopped; "
                                + remedy())
                : Optional.empty();
    }

    /** Describes why a node has stopped. */
    public Optional<String> refusalIfCopy() {
        return Files.exists(marker) ? Optional.ofNullable(refusal().getMessage()) : Optional.empty();
    }

    private String remedy() {
        return "start the other servers; if that is impossible and the previous host will never run again, delete %s and restart"
                .formatted(file);
    }

    /**
     * @param identity the node's name, or the ID of its etcd member
     * @throws OperatorError if an earlier start has found another host with this identity
     */
    public void rejectKnownCopy(String identity) {
        if (FileDamage.text(marker).map(String::strip).equals(Optional.of(identity))) {
            throw refusal();
        }
    }

    /** Stores the refusal, so that it also holds when the other host is unreachable later. */
    public OperatorError markCopy(String identity) {
        OperatorError refusal = refusal();
        try {
            AtomicFile.write(marker, identity + "\n", "rw-r--r--");
        } catch (UncheckedIOException failure) {
            refusal.addSuppressed(failure);
        }
        return refusal;
    }

    private OperatorError refusal() {
        return new OperatorError(
                ("this host's disk is a copy: another host runs with the same identity. To make this host a new node, run the"
                                + " uninstall script, which deletes its volumes, and install it with another node name. To replace the other host"
                                + " with this one, switch that host off and delete %s")
                        .formatted(marker));
    }

    private Optional<Entry> read() {
        return ChecksummedFile.read(file)
                .map(text -> text.split("\n", -1))
                .filter(lines -> lines.length == 4)
                .map(lines -> new Entry(
                        lines[0],
                        new Hardware(
                                lines[1], lines[2].isEmpty() ? List.of() : List.of(lines[2].split(" ")), lines[3])));
    }
}
