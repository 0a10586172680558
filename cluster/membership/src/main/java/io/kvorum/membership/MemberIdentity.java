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
 * Which member of the store this server is: an id for life, and the name that K3s gives members.
 *
 * @param name {@code <node>-<8 hex digits>}
 * @param clusterId of the cluster it belongs to
 */
public record MemberIdentity(MemberId id, String name, long clusterId) {
    /**
     * Reads it from {@code db/etcd}, or makes it up once.
     *
     * @param joined the cluster that this member is to belong to; null for the one on disk, or a new one
     */
    public static MemberIdentity ensure(Path etcdFolder, String nodeName, @Nullable Long joined) {
        Path nameFile = etcdFolder.resolve("name");
        Path idFile = etcdFolder.resolve("member-id");
        Path clusterFile = etcdFolder.resolve("cluster-id");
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
        // last: a start that was cut off before begins anew, since no log can be there yet
        AtomicFile.write(clusterFile, "%016x%n".formatted(member.clusterId()), "rw-------");
        return member;
    }

    /** The member stays who it is, and belongs to the cluster that its log names, in which others take it by that. */
    public MemberIdentity movedTo(long cluster, Path etcdFolder) {
        if (cluster == clusterId) {
            return this;
        }
        AtomicFile.write(etcdFolder.resolve("cluster-id"), "%016x%n".formatted(cluster), "rw-------");
        return new MemberIdentity(id, name, cluster);
    }

    private static long hex(Path file) throws IOException {
        return HexFormat.fromHexDigitsToLong(Files.readString(file).strip());
    }
}
