package io.kvorum.status.doctor.probe;

import io.kvorum.model.linux.HostResources;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.snapshots.restore.LocalSnapshots;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.HostPlan;
import io.kvorum.status.node.HostMeasurements;
import io.kvorum.status.rule.FsyncTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures this host's disks, memory and network interface. Stateless. */
public final class HostProbe {
    /** The start of the reason why the uplink is unknown on a host that has lost its address. */
    public static final String MISSING_ADDRESS = "no network interface has the node IP ";

    private static final Duration LIMIT = Duration.ofSeconds(8);
    private static final Duration FIRST_SNAPSHOT_GRACE = Duration.ofMinutes(10);
    private static final Pattern SNAPSHOT_NAME = Pattern.compile("[^.].*-(\\d{9,11})(\\.zip)?");

    private HostProbe() {}

    public static HostFacts measure(HostPlan plan) {
        HostPlan.Datastore datastore = plan.datastore();
        var disks = BoundedCall.start(LIMIT, () -> disks(plan));
        var memory = BoundedCall.start(LIMIT, HostProbe::memory);
        var uplink = BoundedCall.start(LIMIT, () -> uplink(plan.address()));
        if (datastore == null) {
            return new HostFacts(Fact.await(disks), Fact.await(memory), Fact.await(uplink), null, null);
        }
        var fsync = BoundedCall.start(LIMIT, () -> fsync(NodeFile.DB.in(plan.dataDir())));
        var snapshots = BoundedCall.start(LIMIT, () -> snapshots(plan.dataDir(), datastore));
        return new HostFacts(
                Fact.await(disks), Fact.await(memory), Fact.await(uplink), Fact.await(fsync), Fact.await(snapshots));
    }

    private static List<HostFacts.Disk> disks(HostPlan plan) throws IOException {
        Path data = plan.dataDir();
        List<Path> directories = new ArrayList<>(HostMeasurements.directories(data));
        if (plan.datastore() != null) {
            directories.add(plan.datastore().snapshotDirectory());
        }
        Set<Object> devices = new HashSet<>();
        List<HostFacts.Disk> disks = new ArrayList<>();
        for (Path directory : directories) {
            if ((directory.equals(data) || Files.exists(directory))
                    && devices.add(Files.getAttribute(directory, "unix:dev"))) {
                FileStore store = Files.getFileStore(directory);
                disks.add(new HostFacts.Disk(directory.toString(), store.getUsableSpace(), store.getTotalSpace()));
            }
        }
        return disks;
    }

    private static HostFacts.Memory memory() throws IOException {
        HostResources host = HostResources.LOCAL;
        return new HostFacts.Memory(
                host.availableBytes().orElseThrow(() -> new IOException("cannot read /proc/meminfo")),
                host.memoryBytes());
    }

    static HostFacts.Uplink uplink(String address) throws IOException {
        NetworkInterface device = NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address));
        if (device == null) {
            throw new IOException(MISSING_ADDRESS + address);
        }
        return new HostFacts.Uplink(device.getName(), device.getMTU());
    }

    private static HostFacts.Fsync fsync(Path directory) throws IOException {
        return new HostFacts.Fsync(directory.toString(), FsyncTime.median(directory));
    }

    static HostFacts.Snapshots snapshots(Path dataDir, HostPlan.Datastore datastore) throws IOException {
        Path directory = datastore.snapshotDirectory();
        Instant joined =
                Files.getLastModifiedTime(NodeFile.SERVER_CA.in(dataDir)).toInstant();
        try (Stream<Path> files = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
            Instant newest = files.filter(file -> !LocalSnapshots.isStale(file))
                    .map(file -> SNAPSHOT_NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> Instant.ofEpochSecond(Long.parseLong(name.group(1))))
                    .max(Comparator.naturalOrder())
                    .orElse(null);
            Instant due = newest == null && datastore.isScheduled()
                    ? InstantSource.system().instant().minus(FIRST_SNAPSHOT_GRACE)
                    : datastore.snapshotDue();
            return new HostFacts.Snapshots(directory.toString(), datastore.isScheduled(), newest, due, joined);
        }
    }
}
