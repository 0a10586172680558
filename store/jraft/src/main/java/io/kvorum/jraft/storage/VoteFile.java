package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import com.google.protobuf.UnknownFieldSet;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The synced file with the Raft term and vote, in JRaft's format plus a checksum. JRaft's own storage stops the member permanently when
 * a write fails. This class instead returns false, so that JRaft neither votes nor leads, and retries the write on another thread. JRaft
 * calls this class with its lock held.
 */
final class VoteFile implements RaftMetaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(VoteFile.class);
    private static final String NAME = "raft_meta";
    /** A field that JRaft's own reader ignores. */
    private static final int CHECKSUM_FIELD = 15;

    private final Path file;
    private final DiskSpaceGuard space;
    private long term;
    private PeerId votedFor = PeerId.emptyPeer();
    private boolean isSaved = true;

    VoteFile(String directory, DiskSpaceGuard space) {
        this.file = Path.of(directory, NAME);
        this.space = space;
        space.whenVoteIsRetried(this::retry);
    }

    @Override
    public synchronized boolean init(RaftMetaStorageOptions options) {
        try {
            Files.createDirectories(file.getParent());
            StablePBMeta found = new ProtoBufFile(file.toString()).load();
            if (found != null) {
                check(found);
                term = found.getTerm();
                votedFor.parse(found.getVotedfor());
            }
        } catch (FileNotFoundException _) {
            return true; // this member has never voted
        } catch (IOException | RuntimeException e) { // JRaft's reader throws arbitrary exceptions for a damaged file
            throw new LogUnusable(
                    ("%s, which contains this member's Raft term and vote, cannot be read: %s. A member that lost its "
                                    + "vote must not vote again: remove it from the cluster and rejoin it with an empty data directory.")
                            .formatted(file, e.getMessage()),
                    e);
        }
        return true;
    }

    private static void check(StablePBMeta found) throws IOException {
        List<Integer> promised =
                found.getUnknownFields().getField(CHECKSUM_FIELD).getFixed32List();
        if (!promised.isEmpty() && promised.getFirst() != checksum(found.getTerm(), found.getVotedfor())) {
            throw new IOException("its checksum is wrong");
        }
    }

    private static int checksum(long term, String votedFor) {
        var sum = new CRC32C();
        sum.update("%d %s".formatted(term, votedFor).getBytes(StandardCharsets.UTF_8));
        return (int) sum.getValue();
    }

    @Override
    public synchronized boolean setTerm(long now) {
        return setTermAndVotedFor(now, votedFor);
    }

    @Override
    public synchronized boolean setVotedFor(PeerId now) {
        return setTermAndVotedFor(term, now);
    }

    /**
     * Stores the term and vote. If the write fails, the values stay pending for a retry: storing a vote that was never sent is harmless.
     */
    @Override
    public synchronized boolean setTermAndVotedFor(long nowTerm, PeerId nowVotedFor) {
        term = nowTerm;
        votedFor = nowVotedFor.copy();
        isSaved = false;
        return save();
    }

    private boolean save() {
        space.makeSpaceForVote();
        try {
            var sum = UnknownFieldSet.Field.newBuilder()
                    .addFixed32(checksum(term, votedFor.toString()))
                    .build();
            var meta = StablePBMeta.newBuilder()
                    .setTerm(term)
                    .setVotedfor(votedFor.toString())
                    .setUnknownFields(UnknownFieldSet.newBuilder()
                            .addField(CHECKSUM_FIELD, sum)
                            .build())
                    .build();
            if (!new ProtoBufFile(file.toString()).save(meta, true)) {
                throw new IOException("the file could not be replaced");
            }
            isSaved = true;
            space.voteWritten();
        } catch (IOException e) {
            space.voteNotWritten(file, e);
        }
        return isSaved;
    }

    private synchronized void retry() {
        if (!isSaved && save()) {
            LOG.atInfo().addKeyValue("term", term).log("persisted the Raft vote after an earlier failure");
        }
    }

    @Override
    public synchronized long getTerm() {
        return term;
    }

    @Override
    public synchronized PeerId getVotedFor() {
        return votedFor.copy();
    }

    @Override
    public synchronized void shutdown() {
        if (!isSaved) {
            var _ = save();
        }
    }
}
