package io.kvorum.kubelet.disk;

/** A disk is missing or unusable. */
public class DiskFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DiskFailed(String message) {
        super(message);
    }
}
