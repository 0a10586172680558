package io.kvorum.status;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.model.Version;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The status routes of a witness: its own report, and the cluster's status from one of the servers. Thread-safe.
 *
 * @param problems those of this host
 * @param servers creates a client of the other servers
 */
public record WitnessStatus(
        String name,
        Path dataDirectory,
        DatastoreProbe datastore,
        TaskRegistry tasks,
        Supplier<List<NodeProblem>> problems,
        Supplier<ServerClient> servers) {
    public List<Route> routes(ServerCertificates certificates, InstantSource clock) {
        Supplier<Optional<ClusterStatus.Certificate>> nextExpiry =
                StatusService.nextExpiry(certificates, dataDirectory, clock);
        return List.of(
                route(StatusService.PATH, this::forward),
                route(
                        StatusService.REPORT_PATH,
                        exchange -> ServerJson.respond(
                                exchange,
                                200,
                                report(nextExpiry.get(), clock.instant()).json())));
    }

    private static Route route(String path, Endpoint endpoint) {
        return Route.of(path, List.of("GET"), Route.Access.SERVERS_AND_ADMINISTRATORS, endpoint);
    }

    private void forward(Exchange exchange) throws IOException {
        byte[] status;
        try {
            status = servers.get()
                    .send(ServerRequest.get(StatusService.PATH))
                    .body()
                    .toByteArray();
        } catch (ServerRequestFailed e) {
            throw new RequestRejected(503, "this witness is running, but reaches no server: " + e.getMessage());
        }
        exchange.respond(200, "application/json", status);
    }

    private ServerReport report(Optional<ClusterStatus.Certificate> nextExpiry, Instant now) {
        return new ServerReport(
                name,
                Version.CURRENT.kubernetes(),
                datastore.replica(),
                SnapshotState.NONE,
                nextExpiry.orElse(null),
                ServerReport.unhealthy(tasks.all()),
                new TreeMap<>(),
                List.of(),
                new ServerReport.Host(problems.get(), Map.of(), Map.of(), now));
    }
}
