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

/** Rotates the logs of running containers. One thread calls it periodically. */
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
            running.forEach(this::rotate);
        } catch (CriException down) {
            LOG.atDebug().addKeyValue("why", down.getMessage()).log("failed to rotate container logs");
        }
    }

    private void rotate(String id, String path) {
        Path log = Path.of(path);
        try {
            if (path.isEmpty() || !Files.exists(log) || Files.size(log) < maxBytes) {
                return;
            }
            Files.move(log, LogFiles.aside(log, STAMP.format(clock.instant())));
            cri.reopenContainerLog(id);
            dropOldest(log);
        } catch (IOException failure) {
            LOG.atWarn().addKeyValue("log", log).setCause(failure).log("failed to rotate a container log");
        }
    }

    private void dropOldest(Path log) throws IOException {
        for (Path old :
                LogFiles.rotated(log).stream().skip(Math.max(0, maxFiles - 1)).toList()) {
            Files.deleteIfExists(old);
        }
    }
}
