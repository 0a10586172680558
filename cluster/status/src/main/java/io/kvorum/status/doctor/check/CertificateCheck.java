package io.kvorum.status.doctor.check;

import io.kvorum.model.IpNetwork;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.NodeFacts;
import io.kvorum.status.doctor.facts.ServerProfile;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds load balancer addresses that are missing from a server's certificate. */
final class CertificateCheck {
    private CertificateCheck() {}

    /** @param given the addresses from the command line */
    static CheckResult judge(
            SortedMap<String, Fact<List<String>>> certificates,
            SortedMap<String, Fact<ServerProfile>> profiles,
            Fact<List<NodeFacts>> nodes,
            List<String> given) {
        var result = new ResultBuilder("certificate");
        SortedMap<String, String> sources = new TreeMap<>();
        List<NodeFacts> knownNodes =
                result.require("--server of the agents", nodes).orElse(List.of());
        // A server uses --server only to join, and it may name a host that has been removed since.
        knownNodes.stream()
                .filter(node -> !node.joinHost().isEmpty() && !profiles.containsKey(node.name()))
                .forEach(node -> sources.putIfAbsent(canonical(node.joinHost()), "--server on " + node.name()));
        Set<String> ofOneHost = new HashSet<>(List.of("localhost", "127.0.0.1"));
        knownNodes.forEach(node -> ofOneHost.addAll(List.of(node.name(), node.address())));
        ofOneHost.addAll(profiles.keySet());
        profiles.forEach((node, fact) -> fact.known().ifPresent(profile -> {
            profile.ownAddresses().forEach(address -> ofOneHost.add(canonical(address)));
            profile.clusterAddresses()
                    .forEach((address, flag) -> sources.putIfAbsent(canonical(address), flag + " on " + node));
        }));
        sources.keySet()
                .removeIf(address ->
                        ofOneHost.contains(address) || profiles.containsKey(address.replaceFirst("\\..*", "")));
        given.forEach(address -> sources.put(canonical(address), "--address"));
        result.requireEach(certificates).forEach((node, names) -> {
            if (profiles.containsKey(node)) {
                result.require("the flags of " + node, profiles.get(node));
            }
            sources.forEach((address, source) -> {
                if (names.stream().noneMatch(name -> covers(canonical(name), address))) {
                    result.add(missing(node, address, source));
                }
            });
        });
        return result.build(
                sources.isEmpty()
                        ? "no load balancer address is configured"
                        : "all servers' certificates have " + String.join(", ", sources.keySet()));
    }

    private static Finding missing(String node, String address, String source) {
        return new Finding(
                Finding.Severity.WARNING,
                "the certificate of %s lacks %s".formatted(node, address),
                "The address comes from %s. kubectl rejects this server when it connects through that address. If the service's command line has --tls-san, add the address there instead."
                        .formatted(source),
                node,
                FixCommands.configure("tls-san-" + address, "tls-san+", address));
    }

    private static boolean covers(String name, String address) {
        return name.equals(address)
                || (name.startsWith("*.") && address.replaceFirst("^[^.]+", "*").equals(name));
    }

    private static String canonical(String address) {
        try {
            return IpNetwork.canonical(InetAddress.ofLiteral(address).getHostAddress());
        } catch (IllegalArgumentException e) {
            return address.toLowerCase(Locale.ROOT);
        }
    }
}
