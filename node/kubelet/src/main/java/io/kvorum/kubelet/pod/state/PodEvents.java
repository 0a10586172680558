package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;

/** Records events about pods. Never blocks. */
public interface PodEvents {
    /** {@code container} is the name of the container it is about. */
    void normal(Pod pod, Optional<String> container, String reason, String message);

    void warning(Pod pod, Optional<String> container, String reason, String message);
}
