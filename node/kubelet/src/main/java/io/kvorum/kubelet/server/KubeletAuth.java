package io.kvorum.kubelet.server;

import io.kvorum.http.ClientRequest;
import io.kvorum.http.Exchange;
import io.kvorum.kubelet.node.ApiOutage;
import io.kvorum.model.ExpiringCache;
import io.kvorum.model.Sha256;
import io.kvorum.model.SubjectName;
import io.kvorum.model.share.ClientKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and authorizes kubelet API requests. The API server and cluster administrators are allowed by their certificates; other
 * users, with a certificate or token, need permissions on this Node. Thread-safe; may call the API server.
 */
final class KubeletAuth {
    private static final Logger LOG = LoggerFactory.getLogger(KubeletAuth.class);
    /** The cache lifetimes of upstream's webhooks. */
    private static final Duration KNOWN = Duration.ofMinutes(2);

    private static final Duration ALLOWED = Duration.ofMinutes(5);
    private static final Duration REFUSED = Duration.ofSeconds(30);
    private static final String BEARER = "bearer ";

    /** The result of authentication and authorization. */
    enum Verdict {
        WELCOME,
        UNKNOWN,
        FORBIDDEN
    }

    private record Right(Caller caller, String verb, String subresource) {}

    private final AccessReviews reviews;
    private final InstantSource clock;
    private final ReviewLimit limit = new ReviewLimit();
    /** Keyed by the token's hash, so that no token stays in memory. */
    private final ExpiringCache<String, Optional<Caller>> callers;

    private final ExpiringCache<Right, Boolean> rights;

    KubeletAuth(AccessReviews reviews, InstantSource clock) {
        this.reviews = reviews;
        this.clock = clock;
        this.callers = new ExpiringCache<>(clock);
        this.rights = new ExpiringCache<>(clock);
    }

    Verdict judge(Exchange exchange) {
        Optional<SubjectName> subject =
                exchange.peerCertificates().stream().findFirst().map(SubjectName::of);
        Optional<String> token = exchange.requestHeaders()
                .first("Authorization")
                .filter(text -> text.regionMatches(true, 0, BEARER, 0, BEARER.length()))
                .map(text -> text.substring(BEARER.length()).strip())
                .filter(text -> !text.isEmpty());
        Optional<ClientRequest> request = exchange.clientRequest();
        ClientKey source = request.map(ClientRequest::client).orElseGet(() -> ClientKey.ofAddress(null));
        Verdict verdict = judge(subject, token, RequiredPermission.of(exchange.method(), exchange.path()), source);
        if (verdict == Verdict.WELCOME && request.isPresent()) {
            request.get().allowPauses();
            request.get().markLongRunning();
            if (subject.isEmpty()) {
                // If the user's share is used up, the request stays in that of its address.
                token.flatMap(text -> holder(text, source))
                        .ifPresent(caller -> request.get().authenticated(ClientKey.ofUser(caller.user())));
            }
        }
        return verdict;
    }

    Verdict judge(Optional<SubjectName> subject, Optional<String> token, RequiredPermission wanted, ClientKey source) {
        if (subject.filter(KubeletAuth::isAlwaysAllowed).isPresent()) {
            return Verdict.WELCOME;
        }
        Optional<Caller> caller = subject.map(KubeletAuth::named).or(() -> token.flatMap(text -> holder(text, source)));
        if (caller.isEmpty()) {
            return Verdict.UNKNOWN;
        }
        boolean isAllowed =
                wanted.subresources().stream().anyMatch(each -> may(new Right(caller.get(), wanted.verb(), each)));
        return isAllowed ? Verdict.WELCOME : Verdict.FORBIDDEN;
    }

    private Optional<Caller> holder(String token, ClientKey source) {
        return review(
                        source,
                        callers,
                        Sha256.hex(token),
                        () -> reviews.whoHas(token),
                        caller -> caller.isPresent() ? KNOWN : REFUSED)
                .flatMap(caller -> caller);
    }

    private boolean may(Right right) {
        ClientKey client = ClientKey.ofUser(right.caller().user());
        return review(
                        client,
                        rights,
                        right,
                        () -> reviews.mayUse(right.caller(), right.verb(), right.subresource()),
                        isAllowed -> isAllowed ? ALLOWED : REFUSED)
                .orElse(false);
    }

    /** Returns a cached result, or requests one from the API server; empty if that fails, so that access is denied. */
    private <K, V> Optional<V> review(
            ClientKey client, ExpiringCache<K, V> cache, K key, Supplier<V> request, Function<V, Duration> lifetime) {
        // Another request may have filled the cache while this one waited for its turn.
        Supplier<V> load = () -> cache.find(key).orElseGet(() -> {
            V result = request.get();
            cache.keep(key, result, clock.instant().plus(lifetime.apply(result)));
            return result;
        });
        try {
            return cache.find(key).or(() -> limit.run(client, load));
        } catch (RuntimeException failure) {
            (ApiOutage.isCauseOf(failure) ? LOG.atDebug() : LOG.atWarn())
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to authenticate or authorize a kubelet API request");
            return Optional.empty();
        }
    }

    static boolean isAlwaysAllowed(SubjectName subject) {
        return subject.organizations().contains("system:masters")
                || subject.commonName().equals("kube-apiserver");
    }

    /** Maps a certificate's common name to the user and its organizations to the groups. */
    private static Caller named(SubjectName subject) {
        List<String> groups = new ArrayList<>(subject.organizations());
        groups.add("system:authenticated");
        return new Caller(subject.commonName(), "", groups, Collections.emptySortedMap());
    }
}
