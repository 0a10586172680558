package io.kvorum.membership.succession;

import io.kvorum.http.client.ServerJson;
import io.kvorum.model.Sha256;
import io.kvorum.raft.MemberId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A server's statement about its cluster. Servers of different releases exchange it, so fields may only be added. Pure.
 *
 * @param origin the UID of the namespace kube-system, which resets and restores keep
 * @param cluster the ID of the etcd cluster, which they change
 * @param removed the IDs of former members, as a quorum has confirmed them
 * @param uptimeSeconds of the server
 */
public record Standing(
        String origin,
        String cluster,
        Generation generation,
        List<String> virtualIps,
        boolean hasQuorum,
        List<String> removed,
        long uptimeSeconds) {
    private static final long UPTIME_MARGIN_SECONDS = 60;

    public static final String PATH = "/v1-k3s/standing";

    /** The meaning of another server's standing for a member. */
    public enum Verdict {
        NONE,
        SUPERSEDED,
        REMOVED,
        /** New hosts have restored the site although it was running, so this cluster supersedes theirs. */
        PREVAILS,
        LEFT_TO_LEADER
    }

    /** A standing, and its HMAC with the token. */
    public record Signed(String standing, String proof) {
        public Standing unverified() {
            return ServerJson.read(standing.getBytes(StandardCharsets.UTF_8), Standing.class);
        }

        Optional<Standing> verify(String password) {
            return MessageDigest.isEqual(
                            sign(standing, password).getBytes(StandardCharsets.UTF_8),
                            proof.getBytes(StandardCharsets.UTF_8))
                    ? Optional.of(unverified())
                    : Optional.empty();
        }
    }

    Signed signed(String password) {
        String text = new String(ServerJson.write(this), StandardCharsets.UTF_8);
        return new Signed(text, sign(text, password));
    }

    private static String sign(String text, String password) {
        return Sha256.hmacHex(password, "kvorum-standing-1 " + text);
    }

    /** Sites can share their CAs and their token, and one backup can be the start of several. */
    public Verdict judge(MemberId self, boolean isLeader, Standing other) {
        if (other.cluster.equals(cluster)) {
            return other.removed.contains(self.toString()) ? Verdict.REMOVED : Verdict.NONE;
        }
        boolean isSameSite = other.origin.equals(origin)
                && (virtualIps.isEmpty()
                        || other.virtualIps.isEmpty()
                        || !Collections.disjoint(virtualIps, other.virtualIps));
        if (!isSameSite || !other.generation.isLaterThan(generation)) {
            return Verdict.NONE;
        }
        if (!other.generation.automatic() || !hasQuorum) {
            return Verdict.SUPERSEDED;
        }
        // If each member decided, a majority could leave a cluster that prevails.
        if (!isLeader) {
            return Verdict.LEFT_TO_LEADER;
        }
        return uptimeSeconds > other.uptimeSeconds + UPTIME_MARGIN_SECONDS ? Verdict.PREVAILS : Verdict.SUPERSEDED;
    }
}
