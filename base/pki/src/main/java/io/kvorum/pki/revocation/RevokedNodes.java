package io.kvorum.pki.revocation;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** This server's in-memory copy of the revocations. Thread-safe. */
public final class RevokedNodes {
    /**
     * The revocation of one node name.
     *
     * @param generation the only valid generation; empty while no host may use the name
     * @param podUids the pods of the revoked host, which finalizers can keep after their deletion
     */
    public record Revocation(String generation, Set<String> podUids) {
        public Revocation {
            podUids = Set.copyOf(podUids);
        }

        public boolean isBlocked() {
            return generation.isEmpty();
        }
    }

    private volatile Map<String, Revocation> byNode = Map.of();

    /** Returns the tag for a connection that must be closed when the node is revoked. */
    public static String connectionTag(String node) {
        return "node/" + node;
    }

    /** Replaces all revocations, and returns the nodes whose revocation is new or has changed. */
    public synchronized List<String> replace(Map<String, Revocation> all) {
        Map<String, Revocation> before = byNode;
        byNode = Map.copyOf(all);
        return all.keySet().stream()
                .filter(node -> !Objects.equals(all.get(node), before.get(node)))
                .sorted()
                .toList();
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }

    /** Returns the binding that the node's certificates need; empty while no host may use the name. */
    public Optional<NodeBinding> currentBinding(String node) {
        Revocation revocation = byNode.get(node);
        if (revocation == null) {
            return Optional.of(new NodeBinding(node, ""));
        }
        return revocation.isBlocked() ? Optional.empty() : Optional.of(new NodeBinding(node, revocation.generation()));
    }

    /** Returns a text that differs for each holder of the name. For the first one it is the name. */
    public String holder(String node) {
        Revocation revocation = byNode.get(node);
        return revocation == null ? node : node + "/" + revocation.generation();
    }

    public boolean rejectsCertificate(String node, X509Certificate certificate) {
        if (!byNode.containsKey(node)) {
            return false;
        }
        Optional<NodeBinding> current = currentBinding(node);
        return current.isEmpty() || !current.equals(NodeBinding.of(certificate));
    }

    /** @param podUid empty for a token that is bound only to the Node */
    public boolean rejectsToken(String node, String podUid) {
        Revocation revocation = byNode.get(node);
        return revocation != null
                && (revocation.isBlocked() || revocation.podUids().contains(podUid));
    }
}
