package io.kvorum.kubelet.iscsi;

import io.kvorum.kubelet.disk.DiskFailed;

/** An iSCSI target or open-iscsi rejected an operation. */
final class IscsiFailed extends DiskFailed {
    private static final long serialVersionUID = 1L;

    IscsiFailed(String message) {
        super(message);
    }

    IscsiFailed(Portal portal, String iqn, String why) {
        this("failed to log in to target %s at %s: %s".formatted(iqn, portal, why));
    }
}
