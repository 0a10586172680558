package io.kvorum.status.doctor;

import io.kvorum.status.doctor.facts.HostPlan;
import io.kvorum.status.doctor.facts.ServerReport;
import io.kvorum.status.doctor.probe.DoctorPaths;
import io.kvorum.status.doctor.probe.HostProbe;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;

/** The supervisor routes that {@code k3s doctor} queries on each server. They do no work between requests. Thread-safe. */
public final class DoctorRoutes implements ServerComponent {
    private final Supplier<ServerReport> report;
    private final Supplier<HostPlan> host;
    private final InstantSource clock;

    public DoctorRoutes(Supplier<ServerReport> report, Supplier<HostPlan> host, InstantSource clock) {
        this.report = report;
        this.host = host;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "doctor routes";
    }

    @Override
    public List<Route> routes() {
        return List.of(
                route(DoctorPaths.CLOCK, Route.Access.JOINING, clock::millis),
                route(DoctorPaths.SERVER, Route.Access.SERVERS_AND_ADMINISTRATORS, report),
                route(DoctorPaths.HOST, Route.Access.SERVERS_AND_ADMINISTRATORS, () -> HostProbe.measure(host.get())));
    }

    private static Route route(String path, Route.Access access, Supplier<?> body) {
        return Route.of(
                path,
                List.of("GET"),
                access,
                exchange -> exchange.respond(
                        200, "application/json", JsonMapper.shared().writeValueAsBytes(body.get())));
    }

    @Override
    public void close() {}
}
