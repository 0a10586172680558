package io.kvorum.kubelet.containerd;

/** containerd is missing or does not start. The message says what to install or check. */
public final class ContainerdUnavailable extends RuntimeException {
    ContainerdUnavailable(String what) {
        super(what);
    }

    ContainerdUnavailable(String what, Throwable cause) {
        super(what, cause);
    }
}
