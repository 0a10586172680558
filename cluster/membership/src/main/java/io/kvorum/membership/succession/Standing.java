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
 * @param members the IDs of the members, as a quorum has confirmed them; empty without one
 */
public record Standing(
        String origin, String cluster, Generation generation, List<String> virtualIps, List<String> members) {
    public static final String PATH = "/v1-k3s/standing";

    /** The meaning of another server's standing for a member. */
    public enum Verdict {
        NONE,
        SUPERSEDED,
        REMOVED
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
    public Verdict judge(MemberId self, Standing other) {
        if (other.cluster.equals(cluster)) {
            return other.members.isEmpty() || other.members.contains(self.toString()) ? Verdict.NONE : Verdict.REMOVED;
        }
        boolean isSameSite = other.origin.equals(origin)
                && (virtualIps.isEmpty()
                        || other.virtualIps.isEmpty()
                        || !Collections.disjoint(virtualIps, other.virtualIps));
        return isSameSite && other.generation.isLaterThan(generation) ? Verdict.SUPERSEDED : Verdict.NONE;
    }
}
