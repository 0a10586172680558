package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import com.google.protobuf.UnknownFieldSet;
import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The synced file with the Raft term and vote, in JRaft's format plus a checksum. JRaft's own storage stops the member permanently when
 * a write fails. This class instead returns false, so that JRaft neither votes nor leads, and retries the write on another thread. JRaft
 * calls this class with its lock held.
 */
public final class VoteFile implements RaftMetaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(VoteFile.class);
    static final String NAME = "raft_meta";

    private final Path directory;
    private final Path file;
    private final DiskSpaceGuard space;
    private volatile long term;
    private PeerId votedFor = PeerId.emptyPeer();
    private boolean isSaved = true;

    public VoteFile(String directory, DiskSpaceGuard space) {
        this.directory = Path.of(directory);
        this.file = Path.of(directory, NAME);
        this.space = space;
        space.whenVoteIsRetried(this::retry);
    }

    @Override
    public synchronized boolean init(RaftMetaStorageOptions options) {
        if (Files.exists(file)) {
            StablePBMeta found = read(file);
            term = found.getTerm();
            votedFor.parse(found.getVotedfor());
        } else {
            // The file exists before the first vote, so that a missing file means damage.
            var _ = setTerm(0);
        }
        return true;
    }

    /** @throws MemberDamaged if the file is missing or damaged */
    static StablePBMeta read(Path file) {
        StablePBMeta found = MessageFile.read(file, StablePBMeta.parser());
        MessageFile.verify(file, found, checksum(found.getTerm(), found.getVotedfor()));
        return found;
    }

    private static UnknownFieldSet checksum(long term, String votedFor) {
        return MessageFile.checksum("%d %s".formatted(term, votedFor).getBytes(StandardCharsets.UTF_8));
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
            Directories.createPrivate(directory);
            var meta = StablePBMeta.newBuilder()
                    .setTerm(term)
                    .setVotedfor(votedFor.toString())
                    .setUnknownFields(checksum(term, votedFor.toString()))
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
    public long getTerm() {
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
