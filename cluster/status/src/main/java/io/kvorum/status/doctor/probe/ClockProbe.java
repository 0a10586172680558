package io.kvorum.status.doctor.probe;

import io.kvorum.http.client.ServerResponse;
import io.kvorum.status.doctor.facts.Peer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Compares another node's clock with this host's. Stateless. */
final class ClockProbe {
    /** The number of requests per measurement. The first request includes the TLS handshake, so a later one is more precise. */
    private static final int SAMPLES = 3;

    private static final Duration HALF_SECOND = Duration.ofMillis(500);

    private ClockProbe() {}

    /**
     * Measures the node's clock offset. Kubelets reject the request, but their Date header gives the time
     * with a precision of one second.
     */
    static Peer.ClockOffset measure(ClusterClient client, URI node, InstantSource clock) throws IOException {
        List<Peer.ClockOffset> samples = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            Instant sent = clock.instant();
            ServerResponse response = client.get(node, DoctorPaths.CLOCK);
            Duration halfTrip = Duration.between(sent, clock.instant()).abs().dividedBy(2);
            Instant middle = sent.plus(halfTrip);
            samples.add(
                    response.status() == 200
                            ? new Peer.ClockOffset(
                                    Duration.between(
                                            middle,
                                            Instant.ofEpochMilli(Long.parseLong(
                                                    response.text().strip()))),
                                    halfTrip)
                            : new Peer.ClockOffset(
                                    Duration.between(middle, date(response).plus(HALF_SECOND)),
                                    halfTrip.plus(HALF_SECOND)));
        }
        return Collections.min(samples, Comparator.comparing(Peer.ClockOffset::uncertainty));
    }

    private static Instant date(ServerResponse response) throws IOException {
        if (response.date().isEmpty()) {
            throw new IOException("the response has no Date header");
        }
        return ZonedDateTime.parse(response.date(), DateTimeFormatter.RFC_1123_DATE_TIME)
                .toInstant();
    }
}
