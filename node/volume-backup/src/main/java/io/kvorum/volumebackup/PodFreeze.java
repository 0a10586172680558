package io.kvorum.volumebackup;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.VolumeHost;
import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One freeze of some pods, with the cgroup freezer. A separate process freezes them, and thaws them when the limit expires or its
 * input closes, as it does when Kvorum is killed. If that process is killed too, the next start thaws them. Thread-safe.
 */
final class PodFreeze implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodFreeze.class);
    private static final String LIMIT_ANNOTATION = "kvorum.io/backup-freeze-limit";
    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(30);
    private static final Duration MAX_LIMIT = Duration.ofMinutes(15);
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");
    private static final String RECORD = "backup-frozen";
    private static final String GUARD = """
            trap '' HUP INT TERM
            seconds=$1 frozen=$2 thawed=$3
            shift 3
            for file; do echo "$frozen" >"$file"; done
            timeout --foreground -s KILL "$seconds" cat
            for file; do echo "$thawed" >"$file"; done
            """;

    private final VolumeHost host;
    private final List<Pod> pods;
    private final boolean isUnified = new Cgroups().isUnified();
    private final List<Path> files;
    private final Duration limit;
    /** Null before and after the freeze. */
    private @Nullable Process guard;

    private boolean isClosed;
    private long startNanos;
    private Duration duration = Duration.ZERO;

    PodFreeze(VolumeHost host, List<Pod> pods) {
        this.host = host;
        this.pods = pods;
        this.files = pods.stream().map(this::controlFile).toList();
        this.limit = pods.stream()
                .map(pod -> BackupHook.duration(pod, LIMIT_ANNOTATION, DEFAULT_LIMIT, MAX_LIMIT))
                .min(Comparator.naturalOrder())
                .orElse(DEFAULT_LIMIT);
    }

    /** Thaws the pods in the record of an unfinished freeze. */
    static void thawLeftOver(Path run) {
        Path record = run.resolve(RECORD);
        try {
            for (String file : Files.exists(record) ? Files.readAllLines(record) : List.<String>of()) {
                if (Files.isRegularFile(Path.of(file))) {
                    Files.writeString(Path.of(file), file.endsWith("cgroup.freeze") ? "0" : "THAWED");
                }
            }
            Files.deleteIfExists(record);
        } catch (IOException e) {
            LOG.atError().addKeyValue("file", record).setCause(e).log("failed to thaw the pods of a backup");
        }
    }

    /** Returns a listener that keeps the pods frozen from the first volume's pass to the last one's. */
    UploadSpool.Reading during(boolean isLastVolume) {
        return new UploadSpool.Reading() {
            @Override
            public void begins() throws IOException {
                freeze();
            }

            @Override
            public void ends() throws IOException {
                if (!areAllFrozen()) {
                    throw expired();
                }
                if (isLastVolume) {
                    close();
                }
            }
        };
    }

    synchronized void requireUnexpired() {
        if (guard != null && !guard.isAlive()) {
            throw expired();
        }
    }

    synchronized Duration duration() {
        return duration;
    }

    private synchronized void freeze() throws IOException {
        if (pods.isEmpty() || guard != null || isClosed) {
            return;
        }
        if (!files.stream().allMatch(Files::exists)) {
            throw new BackupFailed("a pod has stopped, or the kernel has no cgroup freezer");
        }
        List<String> names = files.stream().map(Path::toString).toList();
        Files.write(host.paths().run().resolve(RECORD), names);
        pauseProbes(limit);
        List<String> command = new ArrayList<>(List.of(
                "setsid",
                "sh",
                "-c",
                GUARD,
                "backup-freeze",
                Double.toString(limit.toMillis() / 1000.0),
                isUnified ? "1" : "FROZEN",
                isUnified ? "0" : "THAWED"));
        command.addAll(names);
        startNanos = System.nanoTime();
        guard = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        while (!areAllFrozen()) {
            requireUnexpired();
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    private boolean areAllFrozen() throws IOException {
        for (Path file : files) {
            Path state = isUnified ? file.resolveSibling("cgroup.events") : file;
            if (!Files.exists(state) || !Files.readAllLines(state).contains(isUnified ? "frozen 1" : "FROZEN")) {
                return false;
            }
        }
        return true;
    }

    private BackupFailed expired() {
        return new BackupFailed(
                "the freeze reached its limit of %d ms; raise the pod's annotation %s, or add a pre-backup hook"
                        .formatted(limit.toMillis(), LIMIT_ANNOTATION));
    }

    private Path controlFile(Pod pod) {
        String cgroup = host.cgroupDriver()
                .path(QosClass.of(pod).cgroup(pod.getMetadata().getUid()))
                .substring(1);
        return CGROUPS.resolve(isUnified ? cgroup + "/cgroup.freeze" : "freezer/" + cgroup + "/freezer.state");
    }

    private void pauseProbes(Duration time) {
        pods.forEach(pod -> host.probes().pause(pod.getMetadata().getUid(), time));
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        if (guard != null) {
            guard.getOutputStream().close();
            guard = null;
            thawLeftOver(host.paths().run());
            duration = Duration.ofNanos(System.nanoTime() - startNanos);
            pauseProbes(Duration.ZERO);
        }
    }
}
