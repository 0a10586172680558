package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.linux.CgroupDriver;

/**
 * The properties of the host that containerd's configuration depends on.
 *
 * @param canLowerOomScore false without CAP_SYS_RESOURCE, where every pod would fail to start if containerd tried
 */
public record HostFeatures(
        boolean canLowerOomScore, boolean hasAppArmor, boolean hasHugePageController, CgroupDriver cgroupDriver) {
    boolean usesSystemd() {
        return cgroupDriver == CgroupDriver.SYSTEMD;
    }
}
