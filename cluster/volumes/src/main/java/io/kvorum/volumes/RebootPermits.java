package io.kvorum.volumes;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.status.ServerAvailability;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Lets one host at a time reboot because of a hung request. A Lease names that host. Thread-safe. */
record RebootPermits(
        VolumeStore store, VolumeHealth health, Supplier<ServerAvailability> servers, InstantSource clock) {
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    private static final String NAME = "kvorum-automatic-reboot";
    /** The time for a host to boot, and to report its copies. */
    private static final Duration LIMIT = Duration.ofMinutes(10);

    /** A hung owner keeps its application down, so it does not wait for the rest of the site. */
    boolean grant(String node, Arbiter.Request request) throws IOException {
        List<ReplicatedVolume> volumes = store.list();
        Optional<ReplicatedVolume> hung = volumes.stream()
                .filter(volume -> volume.name().equals(request.volume()) && isHungOn(volume, node))
                .findFirst();
        if (hung.isEmpty()) {
            return false;
        }
        return (hung.get().record().owner().isOn(node)
                        || (servers.get().hasQuorumWithout(node)
                                && volumesTolerate(node, health.report().volumes())))
                && acquire(node, volumes);
    }

    /** Each volume that is in use on this node needs a current copy elsewhere. */
    private static boolean volumesTolerate(String node, List<VolumeStatus> volumes) {
        return volumes.stream()
                .filter(volume -> volume.copies().stream()
                        .anyMatch(copy -> copy.owner() && copy.node().equals(node)))
                .allMatch(volume -> !volume.state().equals(VolumeAssessment.DEGRADED));
    }

    private boolean acquire(String node, List<ReplicatedVolume> volumes) throws IOException {
        Optional<ObjectNode> existing = store.api().find(LEASES + "/" + NAME);
        if (existing.isPresent()) {
            String holder = existing.get().at("/spec/holderIdentity").asString("");
            Instant since = existing.get()
                    .at("/spec/acquireTime")
                    .stringValueOpt()
                    .map(Instant::parse)
                    .orElse(Instant.EPOCH);
            if (Duration.between(since, clock.instant()).abs().compareTo(LIMIT) < 0
                    && volumes.stream().anyMatch(volume -> isHungOn(volume, holder))) {
                return holder.equals(node);
            }
        }
        ObjectNode lease = existing.orElseGet(JsonMapper.shared()::createObjectNode)
                .put("apiVersion", "coordination.k8s.io/v1")
                .put("kind", "Lease");
        lease.withObjectProperty("metadata").put("name", NAME);
        lease.putObject("spec")
                .put("holderIdentity", node)
                .put(
                        "acquireTime",
                        clock.instant()
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString()
                                .replace("Z", ".000000Z"));
        return existing.isPresent()
                ? store.api().replace(LEASES + "/" + NAME, lease)
                : store.api().create(LEASES, lease);
    }

    /** A host replaces this report only after its boot. */
    private static boolean isHungOn(ReplicatedVolume volume, String node) {
        return volume.record()
                .allCopies()
                .anyMatch(copy -> copy.isOn(node) && volume.report(copy.id()).activity() == CopyReport.Activity.HUNG);
    }
}
