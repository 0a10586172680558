package io.kvorum.kubelet.server;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.Container;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.cri.runtime.ContainerStatus;
import io.kvorum.kubelet.pod.runtime.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rotates the logs of running containers, and reopens those that were deleted or replaced. One thread calls it periodically. */
public final class LogRotation {
    private static final Logger LOG = LoggerFactory.getLogger(LogRotation.class);
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final CriClient cri;
    private final long maxBytes;
    private final int maxFiles;
    private final InstantSource clock;
    /** The log path of each running container, by ID. It never changes. */
    private Map<String, String> paths = Map.of();

    /** The file that the runtime writes to, by container ID. An open file keeps its inode, so a replacement has another. */
    private final Map<String, Object> inodes = new HashMap<>();

    /** False until the first pass, because a file may have been replaced while this process was not running. */
    private boolean knowsInodes;

    public LogRotation(CriClient cri, long maxBytes, int maxFiles, InstantSource clock) {
        this.cri = cri;
        this.maxBytes = maxBytes;
        this.maxFiles = maxFiles;
        this.clock = clock;
    }

    public void rotate() {
        try {
            Map<String, String> running = new HashMap<>();
            for (Container container : cri.listContainers(Map.of())) {
                String id = container.getId();
                if (container.getState() == ContainerState.CONTAINER_RUNNING) {
                    Optional.ofNullable(paths.get(id))
                            .or(() -> cri.containerStatus(id).map(ContainerStatus::getLogPath))
                            .ifPresent(path -> running.put(id, path));
                }
            }
            paths = running;
            inodes.keySet().retainAll(running.keySet());
            running.forEach(this::rotate);
            knowsInodes = true;
        } catch (CriException down) {
            LOG.atDebug().addKeyValue("why", down.getMessage()).log("failed to rotate container logs");
        }
    }

    private void rotate(String id, String path) {
        if (path.isEmpty()) {
            return;
        }
        Path log = Path.of(path);
        try {
            if (Files.notExists(log) || isReplaced(id, log)) {
                Files.createDirectories(log.getParent());
                reopen(id, log);
            }
            if (Files.size(log) >= maxBytes) {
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

    private void dropOldest(Path log) throws IOException {
        for (Path old :
                LogFiles.rotated(log).stream().skip(Math.max(0, maxFiles - 1)).toList()) {
            Files.deleteIfExists(old);
        }
    }
}
