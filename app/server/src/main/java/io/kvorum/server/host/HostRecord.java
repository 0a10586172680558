package io.kvorum.server.host;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.FinalStop;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the host and the name with which a data directory was last used, and whether the directory is a copy. Used by one thread at a time. */
public final class HostRecord {
    private static final Logger LOG = LoggerFactory.getLogger(HostRecord.class);

    private record Entry(String id, Hardware hardware) {}

    private final NodeRecord file;
    private final NodeRecord marker;
    private final NodeRecord name;
    private final Supplier<Hardware> current;

    public HostRecord(Path dataDir, String address) {
        this(dataDir, () -> Hardware.read(Path.of("/sys"), address));
    }

    HostRecord(Path dataDir, Supplier<Hardware> current) {
        this.file = NodeRecord.in(dataDir, NodeFile.HOST);
        this.marker = NodeRecord.in(dataDir, NodeFile.IS_COPY);
        this.name = NodeRecord.in(dataDir, NodeFile.NODE_NAME);
        this.current = current;
    }

    /** Call it after a reset, which makes a copy the only member of another cluster. */
    public static void clear(Path dataDir) {
        AtomicFile.delete(NodeFile.IS_COPY.in(dataDir));
        AtomicFile.delete(NodeFile.HOST.in(dataDir));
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
        file.delete();
    }

    String id() {
        return read().filter(_ -> !hasMoved())
                .map(Entry::id)
                .orElseGet(() -> current.get().id());
    }

    /** Records this host and the node's name. Call it once the cluster has accepted both, so that a rejected name can be corrected. */
    public void save(String nodeName) {
        name.update(nodeName);
        Hardware host = current.get();
        // The address alone may be the original's, which a copy assumes until its DHCP server responds.
        if (!hasMoved()
                && read().filter(entry -> !entry.hardware().macs().isEmpty()
                                && !entry.hardware().sharesMac(host))
                        .isPresent()) {
            return;
        }
        file.update(String.join("\n", id(), host.board(), String.join(" ", host.macs()), host.address()));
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
        return marker.exists() ? Optional.ofNullable(refusal().getMessage()) : Optional.empty();
    }

    private String remedy() {
        return "start the other servers; if that is impossible and the previous host will never run again, delete %s and restart"
                .formatted(file.file());
    }

    /**
     * @param identity the node's name, or the ID of its etcd member
     * @throws OperatorError if an earlier start has found another host with this identity
     */
    public void rejectKnownCopy(String identity) {
        if (marker.read().map(String::strip).equals(Optional.of(identity))) {
            throw refusal();
        }
    }

    /** Stores the refusal, so that it also holds when the other host is unreachable later. */
    public OperatorError markCopy(String identity) {
        marker.write(identity + "\n");
        return refusal();
    }

    private OperatorError refusal() {
        return FinalStop.because(
                FinalStop.Reason.COPY,
                ("this host's disk is a copy: another host runs with the same identity. To make this host a new node, run the"
                                + " uninstall script, which sets its volumes aside, and install it with another node name. To replace the other host"
                                + " with this one, switch that host off and delete %s")
                        .formatted(marker.file()));
    }

    private Optional<Entry> read() {
        return file.read()
                .map(text -> text.split("\n", -1))
                .filter(lines -> lines.length == 4)
                .map(lines -> new Entry(
                        lines[0],
                        new Hardware(
                                lines[1], lines[2].isEmpty() ? List.of() : List.of(lines[2].split(" ")), lines[3])));
    }
}
