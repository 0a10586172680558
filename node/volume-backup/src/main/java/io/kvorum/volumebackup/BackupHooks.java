package io.kvorum.volumebackup;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.kubelet.VolumeHost;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the hooks of running containers. A file in the run directory lists the pods whose post-backup hook is due, so that an
 * application does not stay locked if Kvorum is killed. Not thread-safe.
 */
final class BackupHooks {
    private static final Logger LOG = LoggerFactory.getLogger(BackupHooks.class);

    private final VolumeHost host;
    private final Path due;

    BackupHooks(VolumeHost host) {
        this.host = host;
        this.due = host.paths().run().resolve("backup-hooks");
    }

    /** Starts running the post-backup hooks of an earlier process, if there are any. */
    Optional<BackgroundTask> resume() {
        return Files.exists(due)
                ? Optional.of(BackgroundTask.named("backup-hooks")
                        .untilSuccess()
                        .deadline(Duration.ofHours(1))
                        .expecting(BackupFailed.class, IOException.class)
                        .start(this::runPost))
                : Optional.empty();
    }

    /**
     * Runs the pre-backup hooks. Call {@link #runPost} afterwards, also after a failure.
     *
     * @return the pods that no hook has prepared
     */
    List<Pod> runPre(List<Pod> pods) throws IOException {
        List<Pod> unprepared = new ArrayList<>();
        for (Pod pod : pods) {
            if (BackupHook.of(pod, BackupHook.POST).isPresent()) {
                Files.write(
                        due, List.of(pod.getMetadata().getUid()), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
            if (!run(pod, BackupHook.PRE)) {
                unprepared.add(pod);
            }
        }
        return unprepared;
    }

    /** Runs all due post-backup hooks, also on an interrupted thread. Returns the last error; empty if there is none. */
    String runPost() throws IOException {
        boolean wasInterrupted = Thread.interrupted();
        List<String> uids = Files.exists(due) ? Files.readAllLines(due) : List.of();
        String error = "";
        for (Pod pod : host.pods().get().orElseThrow(() -> new BackupFailed("the kubelet is starting"))) {
            try {
                var _ = uids.contains(pod.getMetadata().getUid()) && run(pod, BackupHook.POST);
            } catch (BackupFailed e) {
                error = BackupFailed.describe(e);
                LOG.atWarn().addKeyValue("reason", error).log("a post-backup hook failed");
            }
        }
        Files.deleteIfExists(due);
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return error;
    }

    /** Returns true if a hook has succeeded. Errors omit its output, which may contain secrets and would reach notifications. */
    private boolean run(Pod pod, String phase) {
        BackupHook hook = BackupHook.of(pod, phase).orElse(null);
        if (hook == null) {
            return false;
        }
        Optional<String> container = host
                .cri()
                .listContainers(Map.of(
                        PodLabels.POD_UID, pod.getMetadata().getUid(), PodLabels.CONTAINER_NAME, hook.container()))
                .stream()
                .filter(each -> each.getState() == ContainerState.CONTAINER_RUNNING)
                .map(each -> each.getId())
                .findFirst();
        String failure = container
                .map(id -> exec(id, hook))
                .orElse("its container %s is not running".formatted(hook.container()));
        if (!failure.isEmpty() && !hook.mayFail()) {
            throw new BackupFailed("the %s-backup hook of pod %s failed: %s"
                    .formatted(phase.equals(BackupHook.PRE) ? "pre" : "post", ObjectKey.of(pod), failure));
        }
        return failure.isEmpty();
    }

    private String exec(String container, BackupHook hook) {
        try {
            int code = host.cri()
                    .execSync(container, hook.command(), hook.timeout())
                    .getExitCode();
            return code == 0 ? "" : "exit code " + code;
        } catch (CriException _) {
            return "its command did not start, or did not finish within %d s"
                    .formatted(hook.timeout().toSeconds());
        }
    }
}
