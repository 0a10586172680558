package io.kvorum.membership;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.FileDamage;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberId;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's etcd member: a permanent ID, and a name in K3s's format.
 *
 * @param name {@code <node>-<8 hex digits>}
 * @param clusterId the ID of its cluster
 */
public record MemberIdentity(MemberId id, String name, long clusterId) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberIdentity.class);
    /** A checksummed copy of the three plain files, which takes precedence over them while it is intact. */
    private static final String BACKUP = "identity.backup";

    /**
     * Reads the identity from {@code db/etcd} and repairs its files, or generates it once.
     *
     * @param joined the cluster to join; null for the one on disk, or a new one
     * @throws MemberDamaged if there is a Raft log whose identity is lost or belongs to another cluster
     */
    public static MemberIdentity ensure(Path etcdDirectory, String nodeName, @Nullable Long joined) {
        Optional<MemberIdentity> stored = read(etcdDirectory, nodeName);
        if (stored.isPresent() && (joined == null || joined == stored.get().clusterId())) {
            stored.get().repair(etcdDirectory);
            return stored.get();
        }
        if (Files.exists(etcdDirectory.resolve("member/wal"))) {
            Path idFile = etcdDirectory.resolve("member-id");
            throw new MemberDamaged(
                    hex(idFile).isEmpty() ? idFile : etcdDirectory.resolve("cluster-id"),
                    stored.isEmpty() ? "it must contain 16 hex digits" : "it does not name the cluster to join");
        }
        var random = new SecureRandom();
        var member = new MemberIdentity(
                new MemberId(random.nextLong()),
                "%s-%08x".formatted(nodeName, random.nextInt()),
                joined == null ? random.nextLong() : joined);
        member.write(etcdDirectory);
        return member;
    }

    /** Returns the ID of the member on this disk; empty if there is none. */
    public static String idIn(Path serverDirectory) {
        return read(StoreOrigin.storeDirectory(serverDirectory), "")
                .map(member -> member.id().toString())
                .orElse("");
    }

    private static Optional<MemberIdentity> read(Path directory, String nodeName) {
        return ChecksummedFile.read(directory.resolve(BACKUP))
                .map(text -> text.split(" ", 3))
                .map(fields -> new MemberIdentity(
                        new MemberId(HexFormat.fromHexDigitsToLong(fields[0])),
                        fields[2],
                        HexFormat.fromHexDigitsToLong(fields[1])))
                .or(() -> readPlainFiles(directory, nodeName));
    }

    private static Optional<MemberIdentity> readPlainFiles(Path directory, String nodeName) {
        return hex(directory.resolve("member-id"))
                .flatMap(id -> hex(directory.resolve("cluster-id")).map(cluster -> {
                    String name = text(directory.resolve("name")).orElse("%s-%08x".formatted(nodeName, id.intValue()));
                    return new MemberIdentity(new MemberId(id), name, cluster);
                }));
    }

    /** A full disk must not keep the server from starting. */
    private void repair(Path directory) {
        try {
            write(directory);
        } catch (UncheckedIOException e) {
            LOG.atWarn().setCause(e).log("failed to write the member's identity; the next start retries");
        }
    }

    private void write(Path directory) {
        AtomicFile.write(directory.resolve("name"), name + "\n", "rw-------");
        AtomicFile.write(directory.resolve("member-id"), "%016x%n".formatted(id.value()), "rw-------");
        // a start that is interrupted before this write starts over, because no log exists yet
        AtomicFile.write(directory.resolve("cluster-id"), "%016x%n".formatted(clusterId), "rw-------");
        ChecksummedFile.write(directory.resolve(BACKUP), "%016x %016x %s".formatted(id.value(), clusterId, name));
    }

    /**
     * Keeps the member's identity, and takes the cluster ID from the member's log, because the other members recognize the member by
     * that ID.
     */
    public MemberIdentity movedTo(long cluster, Path etcdDirectory) {
        if (cluster == clusterId) {
            return this;
        }
        var moved = new MemberIdentity(id, name, cluster);
        moved.write(etcdDirectory);
        return moved;
    }

    private static Optional<Long> hex(Path file) {
        return text(file).filter(text -> text.matches("\\p{XDigit}{16}")).map(HexFormat::fromHexDigitsToLong);
    }

    private static Optional<String> text(Path file) {
        return FileDamage.text(file).map(String::strip);
    }
}
