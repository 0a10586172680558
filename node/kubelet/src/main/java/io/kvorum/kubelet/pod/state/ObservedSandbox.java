package io.kvorum.kubelet.pod.state;

import java.util.List;

/** A pod's sandbox as the runtime reports it. */
public record ObservedSandbox(String id, int attempt, boolean ready, List<String> addresses) {
    public ObservedSandbox {
        addresses = List.copyOf(addresses);
    }
}
