package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.model.release.RemoveAfter;
import java.util.Optional;

/** Refuses the join of a node whose release is outside the {@link ReleaseWindow}. Stateless. */
final class JoinerRelease {
    private JoinerRelease() {}

    /** @throws RequestRejected with the remedy, which the joining node prints */
    static void requireSupported(Exchange exchange) {
        Optional<String> refusal = exchange.requestHeaders()
                .first(ReleaseWindow.HEADER)
                .map(version -> ReleaseWindow.refusal("this host", version))
                .orElseGet(() -> refusalWithoutVersion(exchange));
        if (refusal.isPresent()) {
            throw new RequestRejected(409, refusal.get());
        }
    }

    /** Release 1.1 states no version, and only its HTTP client distinguishes it from its predecessors. */
    @RemoveAfter("1.2")
    private static Optional<String> refusalWithoutVersion(Exchange exchange) {
        return exchange.requestHeaders()
                .first("User-Agent")
                .filter(agent -> agent.startsWith("Java-http-client/"))
                .map(_ -> ReleaseWindow.tooOld("this host runs a build before 1.1.0"));
    }
}
