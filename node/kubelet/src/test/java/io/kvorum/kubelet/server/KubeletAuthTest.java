package io.kvorum.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.server.KubeletAuth.Verdict;
import io.kvorum.model.SubjectName;
import io.kvorum.model.share.ClientKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubeletAuthTest {
    private static final Caller SCRAPER =
            new Caller("system:serviceaccount:monitoring:prometheus", "u1", List.of(), Collections.emptySortedMap());
    private static final ClientKey SOURCE = new ClientKey(ClientKey.Kind.ADDRESS, "192.0.2.1");
    private static final RequiredPermission METRICS = RequiredPermission.of("GET", "/metrics/resource");

    private Instant now = Instant.parse("2026-01-02T03:04:05Z");
    private final Cluster cluster = new Cluster();
    private final KubeletAuth callers = new KubeletAuth(cluster, () -> now);

    /** A cluster with one token and some users, all allowed to read metrics. */
    private static final class Cluster implements AccessReviews {
        final List<String> asked = new ArrayList<>();
        boolean isDown;
        final CompletableFuture<Boolean> slowReviews = new CompletableFuture<>();

        @Override
        public Optional<Caller> whoHas(String token) {
            if (token.startsWith("slow")) {
                slowReviews.join();
                return Optional.empty();
            }
            asked.add(token);
            if (isDown) {
                throw new IllegalStateException("no route");
            }
            return token.equals("good") ? Optional.of(SCRAPER) : Optional.empty();
        }

        @Override
        public boolean mayUse(Caller caller, String verb, String subresource) {
            asked.add(caller.user() + " " + verb + " " + subresource);
            return verb.equals("get") && subresource.equals("metrics");
        }
    }

    @Test
    void invalidTokensFromOneAddressDoNotBlockOtherClients() {
        var flooder = new ClientKey(ClientKey.Kind.ADDRESS, "192.0.2.2");
        try {
            for (int i = 0; i < 20; i++) {
                Optional<String> token = Optional.of("slow" + i);
                Thread thread =
                        Thread.startVirtualThread(() -> callers.judge(Optional.empty(), token, METRICS, flooder));
                while (thread.getState() == Thread.State.RUNNABLE) {
                    Thread.onSpinWait();
                }
            }

            assertThat(byToken("good", METRICS)).isEqualTo(Verdict.WELCOME);
            assertThat(callers.judge(Optional.empty(), Optional.of("good"), METRICS, flooder))
                    .as("a cached token needs no review")
                    .isEqualTo(Verdict.WELCOME);
        } finally {
            cluster.slowReviews.complete(true);
        }
    }

    @Test
    void theApiServerAndAdministratorsAreAllowedWithoutAReview() {
        assertThat(byCertificate("CN=system:admin,O=system:masters")).isEqualTo(Verdict.WELCOME);
        assertThat(byCertificate("CN=kube-apiserver")).isEqualTo(Verdict.WELCOME);
        assertThat(cluster.asked).isEmpty();
        assertThat(KubeletAuth.isAlwaysAllowed(subject("CN=system:node:h1,O=system:nodes")))
                .isFalse();
        assertThat(KubeletAuth.isAlwaysAllowed(subject("CN=x\\,O\\=system:masters")))
                .isFalse();
    }

    @Test
    void tokenGrantsAccessAccordingToItsUsersPermissions() {
        assertThat(byToken("good", METRICS)).isEqualTo(Verdict.WELCOME);
        assertThat(byToken("good", RequiredPermission.of("GET", "/pods"))).isEqualTo(Verdict.FORBIDDEN);
        assertThat(byToken("bad", METRICS)).isEqualTo(Verdict.UNKNOWN);
        assertThat(callers.judge(Optional.empty(), Optional.empty(), METRICS, SOURCE))
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void otherUsersCertificateGrantsAccessAccordingToTheirPermissions() {
        assertThat(byCertificate("CN=ops")).isEqualTo(Verdict.WELCOME);
        assertThat(cluster.asked).containsExactly("ops get metrics");
    }

    @Test
    void reviewsAreCachedSoThatScrapersDoNotLoadTheApiServer() {
        byToken("good", METRICS);
        byToken("good", METRICS);
        assertThat(cluster.asked).hasSize(2);
        now = now.plusSeconds(121);
        byToken("good", METRICS);
        assertThat(cluster.asked).hasSize(3);
    }

    @Test
    void newCallersAreDeniedWhileTheApiServerIsUnreachable() {
        cluster.isDown = true;
        assertThat(byToken("good", METRICS)).isEqualTo(Verdict.UNKNOWN);
        cluster.isDown = false;
        assertThat(byToken("good", METRICS)).isEqualTo(Verdict.WELCOME);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /metrics/cadvisor, get, metrics",
        "GET, /stats/summary, get, stats",
        "GET, /logs/syslog, get, log",
        "GET, /healthz, get, healthz proxy",
        "GET, /configz, get, configz proxy",
        "GET, /pods, get, pods proxy",
        "GET, /containerLogs/default/web/web, get, proxy",
        "POST, /exec/default/web/web, create, proxy",
        "GET, /exec/default/web/web, create, proxy",
        "GET, /, get, proxy",
    })
    void eachPathRequiresTheSamePermissionAsUpstream(String method, String path, String verb, String subresources) {
        assertThat(RequiredPermission.of(method, path))
                .isEqualTo(new RequiredPermission(verb, List.of(subresources.split(" "))));
    }

    @Test
    void aFullCacheEvictsItsOldestEntries() {
        for (int i = 0; i <= 1024; i++) {
            byToken("bad" + i, METRICS);
        }
        cluster.asked.clear();
        byToken("bad1024", METRICS);
        byToken("bad0", METRICS);
        assertThat(cluster.asked).containsExactly("bad0");
    }

    private static SubjectName subject(String name) {
        return SubjectName.of(new X500Principal(name));
    }

    private Verdict byCertificate(String subject) {
        return callers.judge(Optional.of(subject(subject)), Optional.empty(), METRICS, SOURCE);
    }

    private Verdict byToken(String token, RequiredPermission wanted) {
        return callers.judge(Optional.empty(), Optional.of(token), wanted, SOURCE);
    }
}
