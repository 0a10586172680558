package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.check.Finding.Severity;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.NodeFacts;
import io.kvorum.status.rule.HostLimits;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Judges the disks, memory and snapshots of hosts. */
final class HostChecks {
    private static final long MIB = HostLimits.MIB;
    private static final String NO_DATASTORE = "this host does not store the datastore";
    private static final String PRUNE_IMAGES = "k3s crictl rmi --prune";
    private static final String LIST_PROCESSES = "ps -eo pid,rss,comm --sort=-rss | head";

    private HostChecks() {}

    static CheckResult fsync(SortedMap<String, Fact<HostFacts>> hosts) {
        var result = new ResultBuilder("fsync");
        SortedMap<String, Fact<HostFacts.Fsync>> measured = ofDatastores(hosts, HostFacts::fsync);
        if (measured.isEmpty()) {
            return CheckResult.notApplicable("fsync", NO_DATASTORE);
        }
        result.requireEach(measured).forEach((node, fsync) -> {
            if (fsync.median().compareTo(HostLimits.SLOW_FSYNC) > 0) {
                String directory = FixCommands.quote(fsync.directory());
                result.add(new Finding(
                        Severity.errorIf(fsync.median().compareTo(HostLimits.VERY_SLOW_FSYNC) > 0),
                        "fsync takes %d ms in %s on %s".formatted(fsync.median().toMillis(), fsync.directory(), node),
                        "Every write to the cluster waits for fsync, and a slow disk can cause leader elections. Stop other heavy writers, or move the datastore to an SSD. The command assumes one at /mnt/ssd.",
                        node,
                        "mkdir /mnt/ssd/k3s-db && systemctl stop k3s && cp -aT %1$s /mnt/ssd/k3s-db && echo /mnt/ssd/k3s-db %1$s none bind 0 0 >> /etc/fstab && mount %1$s && systemctl start k3s"
                                .formatted(directory)));
            }
        });
        return result.build("the median fsync takes at most %d ms".formatted(HostLimits.SLOW_FSYNC.toMillis()));
    }

    static CheckResult disk(SortedMap<String, Fact<HostFacts>> hosts, Fact<List<NodeFacts>> nodes) {
        var result = new ResultBuilder("disk");
        result.requireEach(hosts).forEach((node, host) -> {
            for (HostFacts.Disk disk : result.require(node, host.disks()).orElse(List.of())) {
                if (HostLimits.isDiskLow(disk.freeBytes(), disk.totalBytes())) {
                    result.add(new Finding(
                            Severity.errorIf(disk.freeBytes() < Math.max(256 * MIB, disk.totalBytes() / 20)),
                            "%s on %s has %d MiB free of %d MiB"
                                    .formatted(disk.directory(), node, disk.freeBytes() / MIB, disk.totalBytes() / MIB),
                            "The kubelet evicts pods below 5% free space, and a full disk stops writes and snapshots. Remove unused images, then the largest files that are not needed.",
                            node,
                            "%s; du -xh -d 2 %s | sort -h | tail"
                                    .formatted(PRUNE_IMAGES, FixCommands.quote(disk.directory()))));
                }
            }
        });
        underPressure(result, hosts, nodes, "DiskPressure", PRUNE_IMAGES);
        return result.build("at least 10% and 1 GiB are free");
    }

    static CheckResult memory(SortedMap<String, Fact<HostFacts>> hosts, Fact<List<NodeFacts>> nodes) {
        var result = new ResultBuilder("memory");
        result.requireEach(hosts)
                .forEach((node, host) -> result.require(node, host.memory())
                        .filter(memory -> memory.availableBytes() < HostLimits.MIN_MEMORY_BYTES)
                        .ifPresent(memory -> result.add(new Finding(
                                Severity.errorIf(memory.availableBytes() < 100 * MIB),
                                "%s has %d MiB of memory available of %d MiB"
                                        .formatted(node, memory.availableBytes() / MIB, memory.totalBytes() / MIB),
                                "The kernel kills processes when memory runs out. Keep new pods off the node, then stop or limit the largest processes. Afterwards, run kubectl uncordon.",
                                node,
                                "kubectl cordon %s; %s".formatted(FixCommands.quote(node), LIST_PROCESSES)))));
        underPressure(result, hosts, nodes, "MemoryPressure", LIST_PROCESSES);
        return result.build("at least 256 MiB are available");
    }

    /** Checks the nodes that were not measured, using the conditions that their kubelets report. */
    private static void underPressure(
            ResultBuilder result,
            SortedMap<String, Fact<HostFacts>> hosts,
            Fact<List<NodeFacts>> nodes,
            String condition,
            String command) {
        for (NodeFacts node : result.require("other nodes", nodes).orElse(List.of())) {
            boolean isMeasured =
                    hosts.containsKey(node.name()) && hosts.get(node.name()).value() != null;
            if (!isMeasured && node.conditions().contains(condition)) {
                result.add(new Finding(
                        Severity.ERROR,
                        "%s reports %s".formatted(node.name(), condition),
                        "Its kubelet evicts pods and rejects new ones. Run k3s doctor on it for details.",
                        node.name(),
                        command));
            }
        }
    }

    static CheckResult snapshots(SortedMap<String, Fact<HostFacts>> hosts) {
        var result = new ResultBuilder("snapshot");
        SortedMap<String, Fact<HostFacts.Snapshots>> measured = ofDatastores(hosts, HostFacts::snapshots);
        if (measured.isEmpty()) {
            return CheckResult.notApplicable("snapshot", NO_DATASTORE);
        }
        result.requireEach(measured).forEach((node, snapshots) -> {
            Instant newest = snapshots.newest();
            boolean isRecent = newest != null && !newest.isBefore(snapshots.due());
            boolean isNewServer = snapshots.isScheduled() && snapshots.joined().isAfter(snapshots.due());
            if (!isRecent && !isNewServer) {
                result.add(new Finding(
                        Severity.WARNING,
                        newest == null
                                ? "%s has no snapshot in %s".formatted(node, snapshots.directory())
                                : "the newest snapshot of %s is from %s".formatted(node, newest),
                        "A restore loses all changes since the last snapshot. Snapshots saved without a quorum do not count. "
                                + (snapshots.isScheduled()
                                        ? "One was due at %s; the server's log has the reason if it failed."
                                                .formatted(snapshots.due())
                                        : "Remove --etcd-disable-snapshots to save them on a schedule."),
                        node,
                        "k3s etcd-snapshot save"));
            }
        });
        return result.build("no snapshot is overdue");
    }

    /** Omits the hosts that are known to store no datastore. */
    private static <T> SortedMap<String, Fact<T>> ofDatastores(
            SortedMap<String, Fact<HostFacts>> hosts, Function<HostFacts, @Nullable Fact<T>> part) {
        SortedMap<String, Fact<T>> facts = new TreeMap<>();
        hosts.forEach((node, host) -> {
            HostFacts known = host.value();
            Fact<T> fact = known == null ? Fact.unknown(host.reason()) : part.apply(known);
            if (fact != null) {
                facts.put(node, fact);
            }
        });
        return facts;
    }
}
