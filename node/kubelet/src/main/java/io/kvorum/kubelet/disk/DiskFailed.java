package io.kvorum.kubelet.disk;

/** A disk is not there, or cannot be used as it is. */
public class DiskFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DiskFailed(String message) {
        super(message);
    }
}
