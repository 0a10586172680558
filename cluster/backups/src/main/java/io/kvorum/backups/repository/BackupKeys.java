package io.kvorum.backups.repository;

import io.kvorum.model.Sha256;
import java.util.Collection;
import java.util.stream.IntStream;

/**
 * The secrets that open a target.
 *
 * @param token the password of the server token
 * @param key the cluster's backup key; empty where only the token is known
 */
public record BackupKeys(String token, String key) {
    /** Identifies this pair of secrets without revealing them. */
    public String mark() {
        return "token-" + derive("token " + token).substring(0, 16);
    }

    /** Returns the prefix of the names of one cluster's volume repositories. */
    public static String repositoryPrefix(String cluster) {
        return "volumes/" + clusterTag(cluster) + "-";
    }

    /** Identifies a cluster in the unencrypted parts of a target. */
    public static String clusterTag(String cluster) {
        return Sha256.hex(cluster).substring(0, 12);
    }

    /**
     * A volume gets a new repository on another host, so that neither host can read the other's data, and after damage.
     *
     * @param holder the name of the node, and which host has it
     */
    public String repository(String cluster, String holder, String volume, Collection<String> damaged) {
        return IntStream.rangeClosed(0, damaged.size())
                .mapToObj(generation -> repositoryPrefix(cluster)
                        + derive("name " + holder + " " + volume + " " + generation)
                                .substring(0, 20))
                .filter(name -> !damaged.contains(name))
                .findFirst()
                .orElseThrow();
    }

    public String password(String repository) {
        return derive("password " + repository);
    }

    private String derive(String purpose) {
        return Sha256.hmacHex(key, purpose);
    }

    @Override
    public String toString() {
        return "backup keys";
    }
}
