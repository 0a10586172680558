package io.kvorum.backups.restore;

import java.util.List;

/**
 * The arguments of {@code k3s backup restore} for a running cluster. An empty string is an argument that is not set.
 *
 * @param claims as NAMESPACE/NAME
 * @param node selects all volumes of this node instead
 */
public record RestoreOrder(
        String backup, List<String> claims, String node, String toNode, String toClaim, boolean replace) {
    public RestoreOrder {
        String form = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?/[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?";
        if (claims.isEmpty() == node.isEmpty()) {
            throw new IllegalArgumentException("set either --claim or --node");
        }
        if (!claims.stream().allMatch(claim -> claim.matches(form)) || !(toClaim.isEmpty() || toClaim.matches(form))) {
            throw new IllegalArgumentException("a claim must be NAMESPACE/NAME");
        }
        if (!toClaim.isEmpty() && claims.size() != 1) {
            throw new IllegalArgumentException("--to-claim requires exactly one --claim");
        }
        claims = claims.stream().distinct().toList();
    }
}
