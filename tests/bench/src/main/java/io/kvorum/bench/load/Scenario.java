package io.kvorum.bench.load;

import io.kvorum.bench.cluster.MemberChannels;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * One row of the results: a workload and its number of clients.
 *
 * @param member the member that the clients connect to; the first is the leader
 */
public record Scenario(String kind, int clients, int member, Load load) {
    private static final int MAX_CONNECTIONS = 8;

    /** The load generator of a row. */
    public sealed interface Load {
        record Requests(Workload workload) implements Load {}

        record Watchers() implements Load {}
    }

    public String title() {
        return kind + ", " + clients;
    }

    public <T> ClosedLoop.Outcome<T> run(
            MemberChannels.Bundle wires, Duration lead, Duration length, Supplier<T> meter) {
        return switch (load) {
            case Load.Requests requests -> ClosedLoop.run(requests.workload(), clients, wires, lead, length, meter);
            case Load.Watchers _ -> FanOut.run(clients, wires, lead, length, meter);
        };
    }

    /** True for a scenario that runs once, before the warm-up. */
    public boolean isCold() {
        return kind.equals(FIRST_PUTS);
    }

    public int connections() {
        return Math.min(clients, MAX_CONNECTIONS);
    }

    public static final String PUTS = "put";
    static final String FIRST_PUTS = "put, first 10 s of all";
    public static final String GETS = "get, linearizable";
    public static final String LOCAL_GETS = "get, serializable";

    public static List<Scenario> all() {
        return List.of(
                leader(FIRST_PUTS, 64, Workloads::puts),
                leader(PUTS, 1, Workloads::puts),
                leader(PUTS, 16, Workloads::puts),
                leader(PUTS, 64, Workloads::puts),
                leader(PUTS, 256, Workloads::puts),
                leader(PUTS, 1000, Workloads::puts),
                leader(GETS, 1, Workloads::gets),
                leader(GETS, 64, Workloads::gets),
                leader(GETS, 256, Workloads::gets),
                leader(LOCAL_GETS, 1, Workloads::serializableGets),
                leader(LOCAL_GETS, 64, Workloads::serializableGets),
                leader(LOCAL_GETS, 256, Workloads::serializableGets),
                leader("80 % get, 20 % put", 64, Workloads::mixed),
                leader("range of 1000 keys", 16, Workloads::ranges),
                leader("update as Kubernetes", 1, Workloads::updates),
                leader("update as Kubernetes", 64, Workloads::updates),
                follower("put at a follower", 64, Workloads::puts),
                follower("get at a follower, linearizable", 64, Workloads::gets),
                leader("lease grant", 64, Workloads::grants),
                leader("lease keep-alive", 64, Workloads::keepAlives),
                new Scenario("event to watchers", 10_000, 0, new Load.Watchers()));
    }

    private static Scenario leader(String kind, int clients, Workload workload) {
        return new Scenario(kind, clients, 0, new Load.Requests(workload));
    }

    private static Scenario follower(String kind, int clients, Workload workload) {
        return new Scenario(kind, clients, 1, new Load.Requests(workload));
    }
}
