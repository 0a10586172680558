package io.kvorum.jraft.wire;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.Sha256;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ID of a member's cluster, stored next to its log. Members of different clusters reject each other. A joining member adopts the ID
 * of the first member that connects to it. Thread-safe.
 */
public final class StoredClusterId {
    private static final Logger LOG = LoggerFactory.getLogger(StoredClusterId.class);
    private static final long NONE = 0;

    private final Path file;
    private volatile long id;

    /** @param wanted used if the file has no ID; 0 derives it from the initial members */
    public StoredClusterId(Path file, long wanted, List<Member> initial) {
        this.file = file;
        long kept = read(file);
        if (kept != NONE) {
            id = kept;
            if (wanted != NONE && wanted != kept) {
                LOG.atWarn()
                        .addKeyValue("cluster", "%016x".formatted(kept))
                        .addKeyValue("configured", "%016x".formatted(wanted))
                        .log("the stored cluster ID differs from the configured one; using the stored ID");
            }
        } else {
            long made = wanted == NONE && !initial.isEmpty() ? of(initial) : wanted;
            if (made != NONE) {
                replace(made);
            }
        }
    }

    private static long read(Path file) {
        try {
            return Files.exists(file)
                    ? Long.parseUnsignedLong(Files.readString(file).strip(), 16)
                    : NONE;
        } catch (IOException | NumberFormatException e) {
            throw new IllegalStateException(
                    "%s must contain this member's cluster ID in hexadecimal: %s".formatted(file, e.getMessage()), e);
        }
    }

    /**
     * Derives the cluster ID from the initial members. The result is the same on every initial member, and is unique because member IDs
     * are random.
     */
    private static long of(List<Member> initial) {
        MessageDigest digest = Sha256.digest();
        digest.update("cluster".getBytes(StandardCharsets.US_ASCII));
        initial.stream()
                .map(Member::id)
                .mapToLong(MemberId::value)
                .sorted()
                .forEach(member -> digest.update(
                        ByteBuffer.allocate(Long.BYTES).putLong(member).array()));
        return ByteBuffer.wrap(digest.digest()).getLong() | 1;
    }

    /** Returns the cluster ID, or 0 while it is unknown. */
    public long id() {
        return id;
    }

    /** Durably changes this member's cluster ID. */
    public synchronized void replace(long now) {
        AtomicFile.write(file, "%016x%n".formatted(now), "rw-r--r--");
        id = now;
    }

    /**
     * Returns true if this member accepts peers with the given cluster ID. If this member has no cluster ID yet, it adopts the given
     * one.
     */
    synchronized boolean accepts(long other) {
        if (other == NONE || other == id) {
            return true;
        }
        if (id == NONE) {
            replace(other);
            return true;
        }
        return false;
    }
}
