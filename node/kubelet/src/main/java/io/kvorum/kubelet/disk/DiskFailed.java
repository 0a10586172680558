package io.kvorum.kubelet.disk;

import io.kvorum.model.EnvironmentFailed;

/** A disk is missing or unusable. */
public class DiskFailed extends EnvironmentFailed {
    private static final long serialVersionUID = 1L;

    public DiskFailed(String message) {
        super(message);
    }
}
