package io.kvorum.kubelet.iscsi;

import io.kvorum.files.AtomicFile;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.disk.DiskLock;
import io.kvorum.kubelet.disk.Disks;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Mounts iSCSI disks for pods. It records on disk the sessions that it opens, by target name, and closes each when nothing of its target
 * is mounted. It never closes other sessions. Thread-safe.
 */
public final class IscsiVolumes {
    private static final String SESSIONS = "sessions";
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int LOOK_MILLIS = 100;

    private final IscsiSessions sessions;
    private final Disks disks;
    private final Mounts mounts;
    private final Path records;
    /** The time allowed for a disk to appear after a login, and to be flushed after an unmount. */
    private final Duration timeout;

    /** Locks logins and logouts, and each disk. */
    private final DiskLock turns = new DiskLock();

    /** The number of pods that are mounting each disk, keyed by {@link #name}. */
    private final Map<String, Integer> mounting = new ConcurrentHashMap<>();

    /** @param records the directory that records the targets that the kubelet has logged in to */
    public IscsiVolumes(Path records, Mounts mounts) {
        this(
                new IscsiSessions(
                        Path.of("/sys/class"),
                        Path.of("/sbin/iscsiadm"),
                        new TargetSettings(List.of(Path.of("/etc/iscsi/nodes"), Path.of("/var/lib/iscsi/nodes")))),
                new Disks(),
                mounts,
                records,
                TIMEOUT);
    }

    IscsiVolumes(IscsiSessions sessions, Disks disks, Mounts mounts, Path records, Duration timeout) {
        this.sessions = sessions;
        this.disks = disks;
        this.mounts = mounts;
        this.records = records;
        this.timeout = timeout;
    }

    /**
     * @param secret the data of the disk's Secret
     * @param place an empty directory
     */
    public void mount(IscsiDisk disk, Map<String, String> secret, Path place) throws IOException {
        if (!sessions.isInstalled()) {
            throw new SetupFailed(
                    "FailedMount", "open-iscsi is not installed on this node; install the open-iscsi package");
        }
        String name = name(disk.iqn(), disk.lun());
        mounting.merge(name, 1, Integer::sum);
        try {
            turns.take(SESSIONS, () -> login(disk, secret));
            turns.take(name, () -> disks.mount(await(disk), disk.fileSystem(), place, mounts));
        } finally {
            mounting.computeIfPresent(name, (_, pods) -> pods == 1 ? null : pods - 1);
        }
    }

    private static String name(String iqn, int lun) {
        return iqn + " " + lun;
    }

    /** Logs in through every reachable portal; multipathd joins the resulting paths. */
    private void login(IscsiDisk disk, Map<String, String> secret) throws IOException {
        Path record = recordOf(disk.iqn());
        boolean isOurs = Files.exists(record);
        Files.createDirectories(records);
        // Write the record before the login, or the session would leak if the kubelet stopped right after the login.
        AtomicFile.write(record, disk.iqn(), "rw-------");
        Optional<IscsiFailed> failure = Optional.empty();
        boolean isIn = false;
        for (Portal portal : disk.portals()) {
            try {
                isOurs |= sessions.login(disk, portal, secret);
                isIn = true;
            } catch (IscsiFailed rejected) {
                failure = Optional.of(rejected);
            }
        }
        if (!isIn) { // The record stays, because open-iscsi has stored the target and the secret.
            throw failure.orElseThrow();
        }
        if (!isOurs) {
            Files.delete(record);
        }
    }

    private Path recordOf(String iqn) {
        return records.resolve(Sha256.hex(iqn));
    }

    private Path await(IscsiDisk disk) throws IOException, InterruptedException {
        long until = System.nanoTime() + timeout.toNanos();
        List<String> found = sessions.devices(disk.iqn(), Optional.of(disk.lun()));
        while (found.isEmpty() && System.nanoTime() < until) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            found = sessions.devices(disk.iqn(), Optional.of(disk.lun()));
        }
        return disks.disk(found)
                .orElseThrow(
                        () -> new IscsiFailed("target %s has no disk with lun %d".formatted(disk.iqn(), disk.lun())));
    }

    /**
     * Closes the sessions that the kubelet opened to a target, unless another pod needs them. Idempotent.
     *
     * @param luns the pod's disks, which other nodes may mount afterwards even if the sessions stay open
     */
    public void letGo(String iqn, List<Integer> luns) throws IOException {
        turns.take(SESSIONS, () -> {
            for (int lun : luns) {
                List<String> disk = sessions.devices(iqn, Optional.of(lun));
                if (!mounting.containsKey(name(iqn, lun)) && !disks.isAnyMounted(disk)) {
                    awaitWritten(iqn, disk);
                }
            }
            Path record = recordOf(iqn);
            List<String> devices = sessions.devices(iqn, Optional.empty());
            boolean isNeeded = mounting.keySet().stream().anyMatch(disk -> disk.startsWith(iqn + " "))
                    || disks.isAnyMounted(devices);
            if (Files.exists(record) && !isNeeded) {
                awaitWritten(iqn, devices);
                sessions.logout(iqn);
                Files.delete(record);
            }
        });
    }

    private void awaitWritten(String iqn, List<String> devices) throws IOException, InterruptedException {
        if (!disks.awaitWritten(devices, timeout)) {
            throw new IscsiFailed(
                    "a disk of target %s is unmounted, but a process on this node still has files open on it"
                            .formatted(iqn));
        }
    }
}
