package io.kvorum.kubelet.server;

import io.kvorum.client.ObjectKey;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.kubelet.pod.runtime.LogFiles;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rotates the logs of running containers, and reopens those that were deleted or replaced. One thread calls it periodically. */
public final class LogRotation {
    private static final Logger LOG = LoggerFactory.getLogger(LogRotation.class);
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private static final long FLOOD_BYTES_PER_SECOND = 2 << 20;
    private static final Duration URGENCY = Duration.ofMinutes(1);

    /** @param begun the time of the last rotation, or of the container's creation */
    private record ContainerLog(String path, ObjectKey pod, Instant begun) {}

    private final CriClient cri;
    private final long maxBytes;
    private final int maxFiles;
    private final InstantSource clock;
    private final Consumer<ObjectKey> onFlood;
    /** The log of each running container, by ID. */
    private final Map<String, ContainerLog> logs = new HashMap<>();

    /** The file that the runtime writes to, by container ID. An open file keeps its inode, so a replacement has another. */
    private final Map<String, Object> inodes = new HashMap<>();

    /** False until the first pass, because a file may have been replaced while this process was not running. */
    private boolean knowsInodes;

    private long urgentUntilNanos = System.nanoTime();

    /** @param onFlood receives the pod of a log that grows very fast */
    public LogRotation(CriClient cri, long maxBytes, int maxFiles, InstantSource clock, Consumer<ObjectKey> onFlood) {
        this.onFlood = onFlood;
        this.cri = cri;
        this.maxBytes = maxBytes;
        this.maxFiles = maxFiles;
        this.clock = clock;
    }

    public void rotate() {
        try {
            Map<String, ContainerLog> running = new HashMap<>();
            for (Container container : cri.listContainers(Map.of())) {
                if (container.getState() == ContainerState.CONTAINER_RUNNING) {
                    Optional.ofNullable(logs.get(container.getId()))
                            .or(() -> logOf(container))
                            .ifPresent(log -> running.put(container.getId(), log));
                }
            }
            logs.clear();
            logs.putAll(running);
            inodes.keySet().retainAll(running.keySet());
            running.forEach(this::rotate);
            knowsInodes = true;
        } catch (CriException down) {
            LOG.atDebug().addKeyValue("why", down.getMessage()).log("failed to rotate container logs");
        }
    }

    /** Returns true if a log has recently grown so fast that it needs frequent checks. */
    public boolean isUrgent() {
        return System.nanoTime() - urgentUntilNanos < 0;
    }

    private Optional<ContainerLog> logOf(Container container) {
        var pod = new ObjectKey(
                container.getLabelsOrDefault(PodLabels.POD_NAMESPACE, ""),
                container.getLabelsOrDefault(PodLabels.POD_NAME, ""));
        return cri.containerStatus(container.getId())
                .map(status ->
                        new ContainerLog(status.getLogPath(), pod, Instant.EPOCH.plusNanos(container.getCreatedAt())));
    }

    private void noteRotation(String id, ContainerLog known, long bytes) {
        Instant now = clock.instant();
        long seconds = Math.max(1, Duration.between(known.begun(), now).abs().toSeconds());
        if (bytes / seconds >= FLOOD_BYTES_PER_SECOND) {
            urgentUntilNanos = System.nanoTime() + URGENCY.toNanos();
            onFlood.accept(known.pod());
        }
        logs.put(id, new ContainerLog(known.path(), known.pod(), now));
    }

    private void rotate(String id, ContainerLog known) {
        if (known.path().isEmpty()) {
            return;
        }
        Path log = Path.of(known.path());
        try {
            if (Files.notExists(log) || isReplaced(id, log)) {
                Files.createDirectories(log.getParent());
                reopen(id, log);
            }
            long bytes = Files.size(log);
            if (bytes >= maxBytes) {
                noteRotation(id, known, bytes);
                Files.move(log, LogFiles.aside(log, STAMP.format(clock.instant())));
                reopen(id, log);
                dropOldest(log);
            }
        } catch (CriException exited) {
            LOG.atDebug().addKeyValue("log", log).setCause(exited).log("failed to reopen a container log");
        } catch (IOException failure) {
            LOG.atWarn().addKeyValue("log", log).setCause(failure).log("failed to rotate a container log");
        }
    }

    private boolean isReplaced(String id, Path log) throws IOException {
        Object inode = inode(log);
        Object known = knowsInodes ? inodes.computeIfAbsent(id, _ -> inode) : null;
        return !inode.equals(known);
    }

    private void reopen(String id, Path log) throws IOException {
        cri.reopenContainerLog(id);
        inodes.put(id, inode(log));
    }

    private static Object inode(Path log) throws IOException {
        return Files.getAttribute(log, "unix:ino");
    }

    /** A file can be far larger than its limit, so their total is bounded too. The newest one stays, because a reader may be in it. */
    private void dropOldest(Path log) throws IOException {
        long bytes = 0;
        int files = 1;
        for (Path old : LogFiles.rotated(log)) {
            bytes += Files.size(old);
            files++;
            if (files > maxFiles || (files > 2 && bytes / maxFiles / 2 > maxBytes)) {
                Files.deleteIfExists(old);
            }
        }
    }
}
