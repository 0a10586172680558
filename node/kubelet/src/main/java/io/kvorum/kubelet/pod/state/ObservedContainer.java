package io.kvorum.kubelet.pod.state;

import io.kvorum.cri.runtime.LinuxContainerUser;
import java.time.Instant;
import java.util.Optional;

/** A container as the runtime reports it. Runtimes before containerd 2.0 report no {@code user}. */
public record ObservedContainer(
        String id,
        String sandboxId,
        String name,
        int attempt,
        State state,
        Instant createdAt,
        Instant startedAt,
        Instant finishedAt,
        int exitCode,
        String reason,
        String message,
        String image,
        String imageRef,
        String definition,
        String logPath,
        Optional<LinuxContainerUser> user) {

    /** The lifecycle state of a container. */
    public enum State {
        CREATED,
        RUNNING,
        EXITED,
        UNKNOWN
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    public boolean isExited() {
        return state == State.EXITED;
    }

    public ObservedContainer withReason(String exitReason) {
        return new ObservedContainer(
                id,
                sandboxId,
                name,
                attempt,
                state,
                createdAt,
                startedAt,
                finishedAt,
                exitCode,
                exitReason,
                message,
                image,
                imageRef,
                definition,
                logPath,
                user);
    }

    boolean succeeded() {
        return isExited() && exitCode == 0;
    }

    /** Returns true if the container has, or may have, a running process. */
    public boolean mayRun() {
        return state == State.RUNNING || state == State.UNKNOWN;
    }
}
