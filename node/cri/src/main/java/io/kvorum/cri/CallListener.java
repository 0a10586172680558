package io.kvorum.cri;

import java.time.Duration;

/** Receives the result of each call to the container runtime, on the caller's thread. Implementations are thread-safe and do not block. */
@FunctionalInterface
public interface CallListener {
    CallListener NONE = (_, _, _) -> {};

    /** @param method the CRI method, such as {@code RunPodSandbox} */
    void called(String method, Duration duration, boolean isFailure);
}
