package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;

/** Records events about pods. Never blocks. */
public interface PodEvents {
    /** Records a Normal event. {@code container} names the container that the event is about. */
    void normal(Pod pod, Optional<String> container, String reason, String message);

    void warning(Pod pod, Optional<String> container, String reason, String message);
}
