package io.kvorum.status.web;

import io.kvorum.http.Exchange;
import io.kvorum.http.RequestAudit;
import io.kvorum.status.web.AccessControl.User;
import io.kvorum.status.web.Grants.Issued;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Issues single-use codes for links and exchanges them for sessions. A session keeps the original credentials and authenticates them for
 * each request, so it ends when they expire or are revoked. Secrets travel in the Authorization header and not in a cookie, which a browser
 * would also send to workloads on other ports of the host. Thread-safe.
 */
final class Sessions {
    static final Duration LINK_LIFETIME = Duration.ofMinutes(5);
    static final Duration SESSION_LIFETIME = Duration.ofHours(12);

    private static final String LINK_SCHEME = "StatusLink ";
    private static final String SESSION_SCHEME = "StatusSession ";

    private final AccessControl access;
    private final Grants links;
    private final Grants sessions;

    Sessions(AccessControl access, InstantSource clock, RandomGenerator random) {
        this.access = access;
        this.links = new Grants(LINK_LIFETIME, clock, random);
        this.sessions = new Grants(SESSION_LIFETIME, clock, random);
    }

    /** Creates a single-use code for a link. Requires API credentials, so that a session cannot extend itself. */
    Issued createLink(Exchange exchange) throws IOException {
        var credentials = new Credentials(exchange);
        return links.issue(access.requireViewer(credentials).name(), credentials);
    }

    /** Opens a session, given the code of a link or API credentials. */
    Issued open(Exchange exchange) throws IOException {
        Credentials credentials = secret(exchange, LINK_SCHEME)
                .map(code -> links.remove(code)
                        .orElseThrow(() -> new RequestRejected(
                                401, "the link has expired, was already used, or belongs to another server")))
                .orElseGet(() -> new Credentials(exchange));
        return sessions.issue(access.requireViewer(credentials).name(), credentials);
    }

    /** Returns the user who views the page, authenticated by a session or by API credentials. */
    User requireViewer(Exchange exchange) throws IOException {
        return access.requireViewer(secret(exchange, SESSION_SCHEME)
                .map(session -> sessions.find(session)
                        .orElseThrow(
                                () -> new RequestRejected(401, "the session has expired, or the server has restarted")))
                .orElseGet(() -> new Credentials(exchange)));
    }

    void close(Exchange exchange) throws IOException {
        Optional<Credentials> closed = secret(exchange, SESSION_SCHEME).flatMap(sessions::remove);
        if (closed.isPresent() && RequestAudit.isEnabled()) {
            access.authenticate(closed.get());
        }
    }

    void removeExpired() {
        links.removeExpired();
        sessions.removeExpired();
    }

    private static Optional<String> secret(Exchange exchange, String scheme) {
        return exchange.requestHeaders()
                .first("Authorization")
                .filter(value -> value.startsWith(scheme))
                .map(value -> value.substring(scheme.length()));
    }
}
