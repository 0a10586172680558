package io.kvorum.notifications;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.PlannedChange;
import io.kvorum.status.StatusJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three servers with one receiver, in simulated time. Each step follows the order of {@link NotificationTasks}. Not thread-safe. */
final class SimulatedSite {
    static final List<String> SERVERS = List.of("h1", "h2", "h3");

    final List<Notification> received = new ArrayList<>();
    final List<HealthProblem> problems = new ArrayList<>();
    final Set<String> withoutFlag = new TreeSet<>();
    final Set<String> withoutUplink = new TreeSet<>();
    PlannedChange planned = PlannedChange.NONE;
    final Set<String> witnesses = new TreeSet<>();
    final Set<String> isolated = new TreeSet<>();
    Predicate<Notification> isRejected = _ -> false;

    private final Receiver receiver;
    private final Map<String, Server> running = new TreeMap<>();
    private final Map<String, SavedState> disks = new TreeMap<>();
    private Instant now = Instant.EPOCH;
    private int runs;

    private record Server(Coordinator coordinator, Delivery delivery) {}

    SimulatedSite(Receiver receiver) {
        this.receiver = receiver;
    }

    void start(String name) {
        Instant start = now;
        var run = new Coordinator.Run(name, "run" + runs++, "boot", () -> Duration.between(start, now), () -> now);
        var coordinator =
                new Coordinator(run, withoutFlag.contains(name) ? List.of() : List.of(receiver), disks.get(name));
        Delivery.Transport transport = (notification, _) -> {
            if (withoutUplink.contains(name)) {
                throw new DeliveryFailed("no uplink");
            }
            if (isRejected.test(notification)) {
                throw new DeliveryFailed(400);
            }
            received.add(notification);
        };
        running.put(name, new Server(coordinator, new Delivery(receiver, coordinator, transport, run.uptime())));
    }

    void stop(String name) {
        disks.put(name, running.remove(name).coordinator().saved(true));
    }

    void powerOff(String name) {
        disks.put(name, running.remove(name).coordinator().saved(false));
    }

    void runFor(int seconds) {
        Instant end = now.plusSeconds(seconds);
        while (now.isBefore(end)) {
            now = now.plus(Coordinator.CHECK_INTERVAL);
            running.keySet().stream()
                    .filter(name -> !withoutFlag.contains(name))
                    .forEach(this::step);
        }
    }

    /** Returns one line for each received notification. */
    List<String> changes() {
        return received.stream()
                .map(each -> Stream.concat(
                                each.started().stream().map(problem -> "+" + problem.id()),
                                each.resolved().stream().map(problem -> "-" + problem.id()))
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    private void step(String name) {
        Server server = running.get(name);
        List<String> reachable = running.keySet().stream()
                .filter(other -> isolated.contains(other) == isolated.contains(name))
                .toList();
        List<Coordinator> peers = reachable.stream()
                .filter(other -> !other.equals(name))
                .map(other -> running.get(other).coordinator())
                .toList();
        do {
            server.coordinator()
                    .check(
                            status(name, reachable),
                            peers.stream().map(Coordinator::state).toList());
            peers.forEach(peer -> peer.merge(server.coordinator().state()));
        } while (deliver(server));
    }

    Delivery delivery(String name) {
        return running.get(name).delivery();
    }

    private static boolean deliver(Server server) {
        try {
            return server.delivery().deliverNext();
        } catch (DeliveryFailed _) {
            return false;
        }
    }

    private ClusterStatus status(String name, List<String> reachable) {
        List<HealthProblem> all = new ArrayList<>(problems);
        SERVERS.stream()
                .filter(other -> !reachable.contains(other))
                .forEach(other -> all.add(ProblemKind.SERVER_UNREACHABLE.of(other, "Unreachable.")));
        if (reachable.size() < 2) {
            all.add(ProblemKind.QUORUM_LOST.of("", "No quorum."));
        }
        return new ClusterStatus(
                now,
                name,
                all.isEmpty() ? ClusterStatus.Health.HEALTHY : ClusterStatus.Health.DEGRADED,
                all,
                new ClusterStatus.Quorum(reachable.size() >= 2, null, 3, reachable.size(), 0),
                SERVERS.stream()
                        .map(each -> new ClusterStatus.Server(
                                each,
                                each,
                                witnesses.contains(each) ? "witness" : "follower",
                                reachable.contains(each),
                                null,
                                null,
                                null))
                        .toList(),
                List.of(),
                new ClusterStatus.Datastore("etcd", null, null),
                new ClusterStatus.Snapshots(null, null, null),
                null,
                null,
                "",
                List.of(),
                List.of(),
                List.of(),
                Map.of(PlannedChange.FIELD, StatusJson.write(planned)));
    }
}
