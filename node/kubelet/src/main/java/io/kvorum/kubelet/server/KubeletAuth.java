package io.kvorum.kubelet.server;

import io.kvorum.http.Exchange;
import io.kvorum.kubelet.node.ApiOutage;
import io.kvorum.model.Sha256;
import io.kvorum.model.SubjectName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
    /** Keeps clients with invalid tokens from overloading the API server. */
    private static final int MAX_AT_ONCE = 8;

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);
    private static final String BEARER = "bearer ";

    /** The result of authentication and authorization. */
    enum Verdict {
        WELCOME,
        UNKNOWN,
        FORBIDDEN
    }

    private record Right(Caller caller, String verb, String subresource) {}

    private final AccessReviews reviews;
    private final Semaphore turns = new Semaphore(MAX_AT_ONCE);
    /** Keyed by the token's hash, so that no token stays in memory. */
    private final ExpiringCache<String, Optional<Caller>> callers;

    private final ExpiringCache<Right, Boolean> rights;

    KubeletAuth(AccessReviews reviews, InstantSource clock) {
        this.reviews = reviews;
        this.callers = new ExpiringCache<>(caller -> caller.isPresent() ? KNOWN : REFUSED, clock);
        this.rights = new ExpiringCache<>(isAllowed -> isAllowed ? ALLOWED : REFUSED, clock);
    }

    Verdict judge(Exchange exchange) {
        Optional<SubjectName> subject =
                exchange.peerCertificates().stream().findFirst().map(SubjectName::of);
        Optional<String> token = exchange.requestHeaders()
                .first("Authorization")
                .filter(text -> text.regionMatches(true, 0, BEARER, 0, BEARER.length()))
                .map(text -> text.substring(BEARER.length()).strip())
                .filter(text -> !text.isEmpty());
        return judge(subject, token, RequiredPermission.of(exchange.method(), exchange.path()));
    }

    Verdict judge(Optional<SubjectName> subject, Optional<String> token, RequiredPermission wanted) {
        if (subject.filter(KubeletAuth::isAlwaysAllowed).isPresent()) {
            return Verdict.WELCOME;
        }
        Optional<Caller> caller = subject.map(KubeletAuth::named).or(() -> token.flatMap(this::holder));
        if (caller.isEmpty()) {
            return Verdict.UNKNOWN;
        }
        boolean isAllowed =
                wanted.subresources().stream().anyMatch(each -> may(new Right(caller.get(), wanted.verb(), each)));
        return isAllowed ? Verdict.WELCOME : Verdict.FORBIDDEN;
    }

    private Optional<Caller> holder(String token) {
        return asking(() -> callers.get(Sha256.hex(token), hash -> reviews.whoHas(token)), Optional.empty());
    }

    private boolean may(Right right) {
        return asking(
                () -> rights.get(right, each -> reviews.mayUse(each.caller(), each.verb(), each.subresource())), false);
    }

    /** Runs a request to the API server. If the API server does not respond, returns {@code otherwise}, so that access is denied. */
    private <T> T asking(java.util.function.Supplier<T> question, T otherwise) {
        boolean isOurTurn = false;
        try {
            isOurTurn = turns.tryAcquire(LONGEST_WAIT.toSeconds(), TimeUnit.SECONDS);
            return isOurTurn ? question.get() : otherwise;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return otherwise;
        } catch (RuntimeException failure) {
            (ApiOutage.isCauseOf(failure) ? LOG.atDebug() : LOG.atWarn())
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to authenticate or authorize a kubelet API request");
            return otherwise;
        } finally {
            if (isOurTurn) {
                turns.release();
            }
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
