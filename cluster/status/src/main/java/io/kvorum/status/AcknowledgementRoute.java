package io.kvorum.status;

import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.GoDuration;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The route that acknowledges the problem with the ID in the parameter {@code problem}, or withdraws that. Thread-safe. */
record AcknowledgementRoute(Acknowledgements store, Supplier<ClusterStatus> status, Runnable onChange) {
    static final String PATH = "/v1-k3s/status-acknowledgement";

    Route route() {
        return Route.of(PATH, List.of("POST", "DELETE"), Route.Access.ADMINISTRATORS, this::serve);
    }

    private void serve(Exchange exchange) throws IOException {
        String id = exchange.query().first("problem").orElse("");
        String message;
        try {
            message = exchange.method().equals("POST")
                    ? acknowledge(id, exchange.query().first("for").map(AcknowledgementRoute::duration))
                    : withdraw(id);
        } catch (IOException e) {
            throw new RequestRejected(503, "failed to store the acknowledgement: " + e.getMessage());
        }
        onChange.run();
        ServerJson.respond(exchange, 200, new ServerJson.Message(message));
    }

    private static Duration duration(String text) {
        return GoDuration.read(text)
                .filter(Duration::isPositive)
                .orElseThrow(() -> new RequestRejected(
                        400, "the duration must be a positive number with the unit s, m or h, such as 72h"));
    }

    private String acknowledge(String id, Optional<Duration> duration) throws IOException {
        ClusterStatus current = status.get();
        HealthProblem problem = find(current, id);
        if (problem.blocksWrites()) {
            throw new RequestRejected(400, id + " cannot be acknowledged, because writes fail");
        }
        Optional<Instant> until = duration.map(current.time()::plus);
        store.add(new Acknowledgement(id, problem.severity(), until.orElse(null)));
        return "Acknowledged %s until it ends or becomes more severe%s."
                .formatted(
                        id,
                        until.map(time -> ", at most until " + StatusJson.text(time))
                                .orElse(""));
    }

    private static HealthProblem find(ClusterStatus current, String id) {
        List<HealthProblem> all = Stream.of(current.problemDetails(), current.advice(), current.acknowledged())
                .flatMap(List::stream)
                .toList();
        String known = all.isEmpty()
                ? "it has none"
                : "it has " + all.stream().map(HealthProblem::id).collect(Collectors.joining(", "));
        return all.stream()
                .filter(problem -> problem.id().equals(id))
                .findFirst()
                .orElseThrow(
                        () -> new RequestRejected(400, "the cluster has no problem \"%s\"; %s".formatted(id, known)));
    }

    private String withdraw(String id) throws IOException {
        if (store.list().stream().noneMatch(each -> each.id().equals(id))) {
            throw new RequestRejected(400, "the problem \"%s\" is not acknowledged".formatted(id));
        }
        store.remove(Set.of(id));
        return "Withdrew the acknowledgement of %s.".formatted(id);
    }
}
