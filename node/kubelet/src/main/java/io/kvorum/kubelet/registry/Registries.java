package io.kvorum.kubelet.registry;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The contents of {@code registries.yaml}. Immutable.
 *
 * @param mirrors the endpoints to try first, in order, by registry; {@code *} for all other registries
 * @param access credentials and TLS settings, by host and port
 * @param rewrites the rules that the URLs of the mirrors do not include, by registry
 */
public record Registries(
        SortedMap<String, List<URI>> mirrors,
        SortedMap<String, Access> access,
        SortedMap<String, RewriteRules> rewrites) {
    public static final Registries NONE =
            new Registries(Collections.emptySortedMap(), Collections.emptySortedMap(), Collections.emptySortedMap());
    /** The wildcard for all registries without their own mirrors. */
    public static final String ALL_OTHERS = "*";

    private static final Set<String> DOCKER_HUB = Set.of("docker.io", "index.docker.io", "registry-1.docker.io");

    public Registries {
        mirrors = Collections.unmodifiableSortedMap(new TreeMap<>(mirrors));
        access = Collections.unmodifiableSortedMap(new TreeMap<>(access));
        rewrites = Collections.unmodifiableSortedMap(new TreeMap<>(rewrites));
    }

    /**
     * The credentials and TLS settings of a registry.
     *
     * @param skipsVerification true if its certificate is not verified
     */
    public record Access(
            Optional<Credentials> credentials,
            Optional<Path> authority,
            Optional<ClientCertificate> certificate,
            boolean skipsVerification) {
        public boolean saysTls() {
            return authority.isPresent() || certificate.isPresent() || skipsVerification;
        }
    }

    /** Registry credentials. Empty fields are omitted. */
    public record Credentials(String user, String password, String auth, String identityToken) {
        @Override
        public String toString() {
            return "credentials of " + user;
        }
    }

    /** The files of a client certificate and its key. */
    public record ClientCertificate(Path certificate, Path key) {}

    /** Maps Docker Hub's aliases to the name that images use. */
    static String ownName(String host) {
        return DOCKER_HUB.contains(host) ? "docker.io" : host;
    }

    /** All configured registry names. */
    SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>(mirrors.keySet());
        names.addAll(access.keySet());
        return names;
    }

    /** Returns the key under {@code mirrors} that applies to a registry: its own, otherwise the wildcard. */
    Optional<String> mirrorKey(String registry) {
        return Stream.of(registry, ALL_OTHERS)
                .filter(key -> mirrors.containsKey(key))
                .findFirst();
    }

    /** The endpoints to try before a registry. */
    List<URI> endpointsOf(String registry) {
        return mirrorKey(registry).map(key -> mirrors.get(key)).orElse(List.of());
    }

    /** The settings for this host, otherwise the wildcard's. */
    Optional<Access> accessTo(String host) {
        return Optional.ofNullable(access.get(ownName(host))).or(() -> Optional.ofNullable(access.get(ALL_OTHERS)));
    }

    /** Returns every individual host in the configuration, including mirrors. */
    SortedSet<String> hosts() {
        SortedSet<String> hosts = names();
        mirrors.values().forEach(urls -> urls.forEach(url -> hosts.add(ownName(url.getAuthority()))));
        hosts.remove(ALL_OTHERS);
        return hosts;
    }
}
