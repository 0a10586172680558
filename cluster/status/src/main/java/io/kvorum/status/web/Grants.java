package io.kvorum.status.web;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Random secrets that stand for a user's credentials until they expire: the codes of links, or sessions. They exist only in this server's
 * memory. When the table is full, the user with the most entries loses the oldest. Thread-safe.
 */
final class Grants {
    static final int CAPACITY = 128;

    /** A new secret. */
    record Issued(String secret, Instant expires) {
        @Override
        public String toString() {
            return "secret that expires at " + expires;
        }
    }

    private record Grant(String user, Credentials credentials, Instant expires) {}

    private final Duration lifetime;
    private final InstantSource clock;
    private final RandomGenerator random;
    /** Keyed by digest, so that the time of a lookup reveals nothing about a secret. Oldest first. */
    private final Map<String, Grant> grants = new LinkedHashMap<>();

    Grants(Duration lifetime, InstantSource clock, RandomGenerator random) {
        this.lifetime = lifetime;
        this.clock = clock;
        this.random = random;
    }

    synchronized Issued issue(String user, Credentials credentials) {
        removeExpired();
        if (grants.size() >= CAPACITY) {
            evict();
        }
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        var issued = new Issued(
                Base64.getUrlEncoder().withoutPadding().encodeToString(bytes),
                clock.instant().plus(lifetime));
        grants.put(digest(issued.secret()), new Grant(user, credentials, issued.expires()));
        return issued;
    }

    synchronized Optional<Credentials> find(String secret) {
        removeExpired();
        return Optional.ofNullable(grants.get(digest(secret))).map(Grant::credentials);
    }

    /** Returns the credentials and invalidates the secret. */
    synchronized Optional<Credentials> remove(String secret) {
        removeExpired();
        return Optional.ofNullable(grants.remove(digest(secret))).map(Grant::credentials);
    }

    synchronized void removeExpired() {
        Instant now = clock.instant();
        grants.values().removeIf(grant -> !now.isBefore(grant.expires()));
    }

    private void evict() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        grants.values().forEach(grant -> counts.merge(grant.user(), 1, Integer::sum));
        String user =
                Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
        grants.entrySet().stream()
                .filter(entry -> entry.getValue().user().equals(user))
                .findFirst()
                .map(Map.Entry::getKey)
                .ifPresent(grants::remove);
    }

    private static String digest(String secret) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
