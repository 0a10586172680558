package io.kvorum.volumes;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.replication.NodeStorage;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.status.ServerAvailability;
import io.kvorum.status.workload.ObjectSource;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** The status and metrics of replicated volumes, from this server's watch cache, which needs no quorum. Thread-safe. */
final class VolumeHealth {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeHealth.class);
    private static final Duration CREATION_TIME = Duration.ofMinutes(5);
    private static final int MAX_PROBLEMS = 20;

    private record Entry(String name, String claim, Instant created, Optional<ReplicatedVolume> volume) {}

    private record Host(String name, boolean isReady, Optional<NodeStorage> storage) {
        String problem() {
            return isReady ? storage.map(NodeStorage::problem).orElse("") : "the node is not ready";
        }
    }

    private final Callable<List<Optional<Entry>>> volumes;
    private final Callable<List<Host>> nodes;
    private final InstantSource clock;
    private final Supplier<ServerAvailability> servers;

    VolumeHealth(ObjectSource objects, VolumeStore store, Supplier<ServerAvailability> servers, InstantSource clock) {
        this.servers = servers;
        this.volumes = objects.summaries("", "persistentvolumes", "", object -> entry(object, store));
        this.nodes = objects.summaries("", "nodes", "", VolumeHealth::host);
        this.clock = clock;
    }

    VolumeStatus.Report report() throws IOException {
        Map<String, String> nodeProblems = new HashMap<>();
        List<HealthProblem> problems = new ArrayList<>();
        List<Entry> entries = list(volumes).stream()
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(Entry::claim))
                .toList();
        // The Ready condition of a server that is down can be a minute old.
        Set<String> unreachable = entries.isEmpty() ? Set.of() : servers.get().unreachable();
        for (Host host : list(nodes)) {
            nodeProblems.put(
                    host.name(),
                    host.isReady() && unreachable.contains(host.name()) ? "the server is unreachable" : host.problem());
            host.storage()
                    .map(NodeStorage::kernelWithoutModule)
                    .ifPresent(kernel -> problems.add(ProblemKind.VOLUME_MODULE_MISSING.of(
                            host.name(),
                            "Node %s cannot use its replicated volumes after its next boot, because its newest kernel, %s, has no module drbd."
                                    .formatted(host.name(), kernel))));
            host.storage()
                    .map(NodeStorage::untestedModule)
                    .ifPresent(version -> problems.add(ProblemKind.VOLUME_MODULE_UNTESTED.of(
                            host.name(),
                            "The module drbd of node %s is version %s in its 8.4 compatibility mode, with which failovers are untested. Hung requests are not detected there, and the host is never rebooted automatically."
                                    .formatted(host.name(), version))));
            host.storage()
                    .map(NodeStorage::orphans)
                    .filter(orphans -> !orphans.isEmpty())
                    .ifPresent(orphans -> problems.add(ProblemKind.VOLUME_COPY_ORPHANED.of(
                            host.name(),
                            "Node %s has copies that belong to no volume: %s."
                                    .formatted(host.name(), String.join(", ", orphans)))));
        }
        List<VolumeStatus> all = new ArrayList<>();
        for (Entry entry : entries) {
            boolean isYoung =
                    Duration.between(entry.created(), clock.instant()).abs().compareTo(CREATION_TIME) < 0;
            if (entry.volume().isPresent()) {
                var assessment = new VolumeAssessment(
                        entry.volume().get(),
                        entry.claim(),
                        node -> nodeProblems.getOrDefault(node, "the node is deleted"),
                        isYoung);
                all.add(assessment.status());
                problems.addAll(assessment.problems());
            } else {
                all.add(new VolumeStatus(
                        entry.name(),
                        entry.claim(),
                        0,
                        VolumeAssessment.UNAVAILABLE,
                        "it has no valid record",
                        List.of()));
                problems.add(ProblemKind.VOLUME_UNAVAILABLE.of(
                        entry.name(),
                        "Replicated volume %s has no valid record; see its events.".formatted(entry.name())));
            }
        }
        return new VolumeStatus.Report(
                all,
                problems.stream()
                        .sorted(Comparator.comparing(HealthProblem::severity).reversed())
                        .limit(MAX_PROBLEMS)
                        .toList());
    }

    void export(PrometheusRegistry registry) {
        gauge(
                registry,
                "kvorum_volume_current_copies",
                "Number of copies of a replicated volume that have every acknowledged write.",
                VolumeStatus::currentCopies);
        gauge(
                registry,
                "kvorum_volume_available",
                "1 unless a replicated volume is unavailable to its pods.",
                volume -> volume.state().equals(VolumeAssessment.UNAVAILABLE) ? 0 : 1);
        gauge(
                registry,
                "kvorum_volume_resync_percent",
                "Progress of a replicated volume's second copy; 100 if it is current.",
                volume -> volume.copies().stream()
                        .skip(1)
                        .mapToLong(copy -> copy.current() ? 100 : copy.percent())
                        .sum());
    }

    private void gauge(PrometheusRegistry registry, String name, String help, ToLongFunction<VolumeStatus> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("claim", "volume")
                .callback(gauge -> {
                    try {
                        report().volumes()
                                .forEach(volume ->
                                        gauge.call((double) value.applyAsLong(volume), volume.claim(), volume.name()));
                    } catch (IOException e) {
                        LOG.atDebug().setCause(e).log("failed to read the replicated volumes for the metrics");
                    }
                })
                .register(registry);
    }

    private static Optional<Entry> entry(JsonNode object, VolumeStore store) {
        if (!object.at("/metadata/labels").has(ReplicatedVolume.PROVISIONER)) {
            return Optional.empty();
        }
        JsonNode claim = object.at("/spec/claimRef");
        return Optional.of(new Entry(
                object.at("/metadata/name").asString(),
                claim.isObject()
                        ? claim.path("namespace").asString("") + "/"
                                + claim.path("name").asString("")
                        : "",
                object.at("/metadata/creationTimestamp")
                        .stringValueOpt()
                        .map(Instant::parse)
                        .orElse(Instant.EPOCH),
                store.read(object)));
    }

    private static Host host(JsonNode node) {
        return new Host(
                node.at("/metadata/name").asString(),
                node.at("/status/conditions")
                        .valueStream()
                        .anyMatch(each -> each.path("type").asString("").equals("Ready")
                                && each.path("status").asString("").equals("True")),
                node.at("/metadata/annotations")
                        .path(NodeStorage.ANNOTATION)
                        .stringValueOpt()
                        .flatMap(NodeStorage::parse));
    }

    private static <T> List<T> list(Callable<List<T>> source) throws IOException {
        try {
            return source.call();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IOException("failed to list the nodes and volumes: " + e.getMessage(), e);
        }
    }
}
