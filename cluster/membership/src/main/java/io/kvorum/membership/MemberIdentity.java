package io.kvorum.membership;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.OperatorError;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * This server's etcd member: a permanent ID, and a name in K3s's format.
 *
 * @param name {@code <node>-<8 hex digits>}
 * @param clusterId the ID of its cluster
 */
public record MemberIdentity(MemberId id, String name, long clusterId) {
    /**
     * Reads the identity from {@code db/etcd}, or generates it once.
     *
     * @param joined the cluster to join; null for the one on disk, or a new one
     */
    public static MemberIdentity ensure(Path etcdDirectory, String nodeName, @Nullable Long joined) {
        Path nameFile = etcdDirectory.resolve("name");
        Path idFile = etcdDirectory.resolve("member-id");
        Path clusterFile = etcdDirectory.resolve("cluster-id");
        try {
            if (Files.exists(clusterFile) && (joined == null || joined == hex(clusterFile))) {
                return new MemberIdentity(
                        new MemberId(hex(idFile)), Files.readString(nameFile).strip(), hex(clusterFile));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + idFile, e);
        } catch (IllegalArgumentException e) {
            throw new OperatorError(
                    ("%s is damaged: it must contain 16 hex digits; restore the file, or restore the datastore from a "
                                    + "snapshot")
                            .formatted(idFile),
                    e);
        }
        var random = new SecureRandom();
        var member = new MemberIdentity(
                new MemberId(random.nextLong()),
                "%s-%08x".formatted(nodeName, random.nextInt()),
                joined == null ? random.nextLong() : joined);
        AtomicFile.write(nameFile, member.name() + "\n", "rw-------");
        AtomicFile.write(idFile, "%016x%n".formatted(member.id().value()), "rw-------");
        // written last: a start that is interrupted earlier starts over, because no log exists yet
        AtomicFile.write(clusterFile, "%016x%n".formatted(member.clusterId()), "rw-------");
        return member;
    }

    /**
     * Keeps the member's identity, and takes the cluster ID from the member's log, because the other members recognize the member by
     * that ID.
     */
    public MemberIdentity movedTo(long cluster, Path etcdDirectory) {
        if (cluster == clusterId) {
            return this;
        }
        AtomicFile.write(etcdDirectory.resolve("cluster-id"), "%016x%n".formatted(cluster), "rw-------");
        return new MemberIdentity(id, name, cluster);
    }

    private static long hex(Path file) throws IOException {
        return HexFormat.fromHexDigitsToLong(Files.readString(file).strip());
    }
}
