package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.model.UrlHost;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Records the status of each server, and acts as a client inside the network namespace of each host's Traefik pod. Thread-safe. */
final class HealthObserver implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(3);
    static final String STATUS = """
            cd /var/lib/rancher/k3s/server/tls
            curl -sf --noproxy '*' --max-time 8 --cacert server-ca.crt --cert client-admin.crt --key client-admin.key https://127.0.0.1:6443/v1-k3s/status
            """;
    /** Prints the first request that fails. The arguments are the addresses of the Traefik pods. */
    private static final String CLIENT = """
            exec 3<>/dev/udp/10.43.0.10/53
            printf '\\0\\1\\1\\0\\0\\1\\0\\0\\0\\0\\0\\0\\7cluster\\5local\\0\\0\\6\\0\\1' >&3
            timeout 2 head -c 1 <&3 >/dev/null 2>&1 || { echo DNS; exit; }
            curl -ks --noproxy '*' --max-time 3 -o /dev/null https://10.43.0.1/livez || { echo 'the API'; exit; }
            for pod; do
              curl -gs --noproxy '*' --max-time 3 -o /dev/null -H "Padding: $(printf %04000d 0)" "http://$pod:8000/" || { echo "the pod $pod"; exit; }
            done
            """;

    private final Lab lab;
    private final InstantSource clock = InstantSource.system();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2 * Site.HOSTS.size());
    private final List<Sample> samples = new CopyOnWriteArrayList<>();
    private final List<Attempt> attempts = new CopyOnWriteArrayList<>();

    /** One server's status. */
    record Sample(Instant start, Instant end, JsonNode status) {
        boolean isHealthy() {
            return status.path("health").asString().equals("healthy");
        }

        String problems() {
            return status.path("problemDetails").toString();
        }

        @Override
        public String toString() {
            return "%s from %s: %s %s"
                    .formatted(start, status.path("reportedBy"), status.path("health"), status.path("problems"));
        }
    }

    /** @param failure empty after a success */
    private record Attempt(String host, Instant start, String failure) {}

    /** @param traefik none for no clients */
    HealthObserver(Lab lab, List<Pod> traefik) {
        this.lab = lab;
        String addresses =
                traefik.stream().map(pod -> UrlHost.of(pod.address())).collect(Collectors.joining(" "));
        for (String host : Site.HOSTS) {
            repeat(() -> sample(host));
            if (!traefik.isEmpty()) {
                repeat(() -> request(host, addresses));
            }
        }
    }

    private void repeat(Runnable step) {
        var _ = timer.scheduleWithFixedDelay(step, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void sample(String host) {
        Instant start = clock.instant();
        var outcome = lab.exec(host, Site.LIMIT, "sh", "-ec", STATUS);
        if (outcome.exitCode() == 0) {
            samples.add(new Sample(start, clock.instant(), JsonMapper.shared().readTree(outcome.out())));
        }
    }

    /** Records nothing if the host is off or has no Traefik pod. */
    private void request(String host, String addresses) {
        Instant start = clock.instant();
        var outcome = lab.exec(
                host,
                Site.LIMIT,
                "sh",
                "-ec",
                "nsenter -n -t \"$(pgrep -xn traefik)\" bash -c \"$0\" bash $1",
                CLIENT,
                addresses);
        if (outcome.exitCode() == 0) {
            attempts.add(new Attempt(host, start, outcome.out().strip()));
        }
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }

    /** Returns the outages of the clients inside the cluster until an instant, after which the pods may have other addresses. */
    List<Outage> insideOutages(Instant until) {
        List<Outage> outages = new ArrayList<>();
        for (String host : Site.HOSTS) {
            List<Attempt> failed = new ArrayList<>();
            for (Attempt attempt : attempts) {
                if (attempt.host().equals(host) && attempt.start().isBefore(until)) {
                    if (attempt.failure().isEmpty()) {
                        endOutage(failed, outages);
                    } else {
                        failed.add(attempt);
                    }
                }
            }
            endOutage(failed, outages);
        }
        return outages;
    }

    private static void endOutage(List<Attempt> failed, List<Outage> outages) {
        if (!failed.isEmpty()) {
            Attempt first = failed.getFirst();
            String error = "a pod on %s cannot reach %s".formatted(first.host(), first.failure());
            outages.add(new Outage(first.start(), failed.getLast().start(), failed.size(), error));
            failed.clear();
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
