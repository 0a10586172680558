package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.Directories;
import io.kvorum.files.FileDamage;
import io.kvorum.jraft.log.LogRecovery;
import io.kvorum.jraft.log.StoredEntry;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.MemberRemoved;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verified files of a member's Raft log. They are checked against each other before anything is written, because JRaft treats missing
 * files as a first start. Not thread-safe.
 *
 * <p>A first start creates a log segment, the vote file and the identity file in this order, so each proves that the earlier ones existed.
 */
public final class MemberFiles {
    private static final Logger LOG = LoggerFactory.getLogger(MemberFiles.class);
    private static final String LOG_DIRECTORY = "log";
    private static final String VOTE = "meta/" + VoteFile.NAME;
    private static final String CLUSTER = "cluster";
    /** The member ID and the cluster ID at the last start. */
    private static final String IDENTITY = "identity";
    /** A marker file that records that this member was removed. */
    private static final String REMOVED = "removed";

    private final Path directory;
    private final MemberId self;
    private final LogRecovery log;
    private final @Nullable SnapshotMarker marker;
    private final @Nullable Identity identity;
    private final long clusterIdToRepair;

    private record Identity(MemberId member, long cluster) {
        static Identity parse(String text) {
            String[] words = text.strip().split(" ");
            return new Identity(
                    new MemberId(HexFormat.fromHexDigitsToLong(words[0])), HexFormat.fromHexDigitsToLong(words[1]));
        }
    }

    private MemberFiles(Path directory, MemberId self, long clusterId) throws IOException {
        this.directory = directory;
        this.self = self;
        this.log = LogRecovery.scan(directory.resolve(LOG_DIRECTORY));
        this.marker = SnapshotMarker.newest(directory.resolve("snapshot")).orElse(null);
        this.identity = ChecksummedFile.read(directory.resolve(IDENTITY))
                .map(Identity::parse)
                .orElse(null);
        this.clusterIdToRepair =
                checkClusterId(directory.resolve(CLUSTER), clusterId, identity == null ? 0 : identity.cluster());
    }

    /** Returns true if the directory has files that are written only after the member's state exists. */
    public static boolean exist(Path directory) {
        return Stream.of(LOG_DIRECTORY, "snapshot", VOTE)
                .map(directory::resolve)
                .anyMatch(Files::exists);
    }

    /**
     * Reads the files and changes nothing.
     *
     * @param clusterId the configured cluster ID; 0 if there is none
     * @throws MemberDamaged if a file that cannot be derived is missing or damaged
     * @throws MemberRemoved if the member has recorded its removal
     */
    public static MemberFiles verify(Path directory, MemberId self, long clusterId) {
        if (Files.exists(directory.resolve(REMOVED))) {
            throw new MemberRemoved(self);
        }
        try {
            var files = new MemberFiles(directory, self, clusterId);
            files.checkIdentity();
            files.checkVote();
            files.checkLogStart();
            return files;
        } catch (IOException e) {
            throw new LogUnusable("could not read the Raft log in %s: %s".formatted(directory, e.getMessage()), e);
        }
    }

    /** Returns the ID with which the file must be repaired, or 0. A different valid ID is the result of a cluster reset. */
    private static long checkClusterId(Path file, long configured, long recorded) {
        byte[] content = FileDamage.read(file);
        String text = new String(content, StandardCharsets.US_ASCII).strip();
        if (text.matches("[0-9a-f]{16}")) {
            long stored = HexFormat.fromHexDigitsToLong(text);
            return stored != configured && FileDamage.isDamagedCopy(content, line(recorded)) ? recorded : 0;
        }
        if (configured == 0 && recorded == 0 && Files.exists(file)) {
            throw new MemberDamaged(file, "it must contain the cluster ID as 16 hexadecimal digits");
        }
        if (recorded == 0 && !Files.exists(file)) {
            return 0; // a first start creates the file
        }
        return configured == 0 ? recorded : configured;
    }

    private static String line(long id) {
        return "%016x%n".formatted(id);
    }

    private void checkIdentity() {
        if (identity != null && !identity.member().equals(self)) {
            throw new MemberDamaged(
                    directory,
                    "it belongs to member %s, but this server's member ID is %s".formatted(identity.member(), self));
        }
    }

    private void checkVote() {
        Path vote = directory.resolve(VOTE);
        if (identity != null || log.lastIndex() >= log.firstIndex() || Files.exists(vote)) {
            var _ = VoteFile.read(vote);
            if (!log.hasSegments()) {
                throw damagedLog("all of its segments are missing");
            }
        }
    }

    private void checkLogStart() {
        if (log.firstIndex() > markerIndex() + 1) {
            throw damagedLog("entries %d to %d are in no segment and no snapshot"
                    .formatted(markerIndex() + 1, log.firstIndex() - 1));
        }
    }

    /** @throws MemberDamaged if the log does not continue a state with this position */
    public void checkState(LogPosition applied, Path stateFile) {
        if (marker != null) {
            marker.checkState(applied, stateFile);
        }
        // In a larger cluster, a member can apply entries that only the others have synced.
        long last = Math.max(log.lastIndex(), markerIndex());
        if (applied.index() > last && (!log.hasSegments() || isOnlyVoter())) {
            throw damagedLog("it ends with entry %d, but entry %d was applied".formatted(last, applied.index()));
        }
    }

    private boolean isOnlyVoter() {
        List<StoredEntry> changes = log.configurations();
        List<PeerId> voters = List.of();
        if (!changes.isEmpty() && changes.getLast().index() > markerIndex()) {
            voters = LogEntryCodec.settled(LogEntryCodec.entry(changes.getLast()))
                    .map(Configuration::listPeers)
                    .orElse(voters);
        } else if (marker != null && marker.meta().getOldPeersCount() == 0) {
            voters = marker.meta().getPeersList().stream()
                    .map(LogEntryCodec::parsed)
                    .toList();
        }
        return voters.size() == 1 && PeerName.id(voters.getFirst()).equals(self);
    }

    private long markerIndex() {
        return marker == null ? 0 : marker.index();
    }

    private MemberDamaged damagedLog(String reason) {
        return new MemberDamaged(directory.resolve(LOG_DIRECTORY), reason);
    }

    public LogRecovery log() {
        return log;
    }

    public Optional<SnapshotMeta> snapshot() {
        return Optional.ofNullable(marker).map(SnapshotMarker::meta);
    }

    /** Creates the directory, and rewrites a damaged cluster ID. */
    public void prepare() throws IOException {
        Directories.createPrivate(directory.resolve("snapshot")); // JRaft would not sync the new directory
        if (clusterIdToRepair != 0) {
            AtomicFile.write(directory.resolve(CLUSTER), line(clusterIdToRepair), "rw-r--r--");
            LOG.atWarn().addKeyValue("file", directory.resolve(CLUSTER)).log("repaired the stored cluster ID");
        }
    }

    /** Writes the identity file. A failure does not prevent a start on a full disk; the next start tries again. */
    public void recordStart(long clusterId) {
        if (new Identity(self, clusterId).equals(identity) || !Files.exists(directory.resolve(VOTE))) {
            return;
        }
        try {
            ChecksummedFile.write(directory.resolve(IDENTITY), "%016x %016x%n".formatted(self.value(), clusterId));
        } catch (UncheckedIOException e) {
            LOG.atWarn().setCause(e).log("failed to record the identity of this member");
        }
    }

    public static void recordRemoval(Path directory) {
        try {
            AtomicFile.write(directory.resolve(REMOVED), "this member was removed from its cluster\n", "rw-r--r--");
        } catch (UncheckedIOException e) {
            LOG.atWarn().setCause(e).log("failed to record that this member was removed");
        }
    }
}
