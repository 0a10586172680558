package io.kvorum.pki;

import io.kvorum.pki.revocation.NodeBinding;
import java.util.List;
import java.util.Set;

/**
 * The subject, names and usages of a leaf certificate.
 *
 * @param organizations the groups of a Kubernetes user
 * @param names subject alternative names: DNS names, IP addresses (recognized by their syntax), and URIs with a scheme
 */
public record LeafProfile(String commonName, List<String> organizations, List<String> names, Set<Usage> usages) {
    /** The permitted usage of a certificate. */
    public enum Usage {
        SERVER,
        CLIENT
    }

    public LeafProfile {
        organizations = List.copyOf(organizations);
        names = List.copyOf(names);
        usages = Set.copyOf(usages);
    }

    public static LeafProfile client(String commonName, String... organizations) {
        return new LeafProfile(commonName, List.of(organizations), List.of(), Set.of(Usage.CLIENT));
    }

    public static LeafProfile server(String commonName, List<String> names) {
        return new LeafProfile(commonName, List.of(), names, Set.of(Usage.SERVER));
    }

    public static LeafProfile peer(String commonName, List<String> names) {
        return new LeafProfile(commonName, List.of(), names, Set.of(Usage.SERVER, Usage.CLIENT));
    }

    /** Returns the profile of a kubelet's client certificate, on a server or an agent. */
    public static LeafProfile kubelet(NodeBinding binding) {
        return new LeafProfile(
                "system:node:" + binding.node(), List.of("system:nodes"), List.of(binding.uri()), Set.of(Usage.CLIENT));
    }
}
