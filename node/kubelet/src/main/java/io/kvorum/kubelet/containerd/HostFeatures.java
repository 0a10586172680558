package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.linux.CgroupDriver;

/**
 * The properties of the host that containerd's configuration depends on.
 *
 * @param canLowerOomScore false without CAP_SYS_RESOURCE; every pod would then fail to start if containerd tried to lower the OOM score
 */
public record HostFeatures(
        boolean canLowerOomScore, boolean hasAppArmor, boolean hasHugePageController, CgroupDriver cgroupDriver) {
    boolean usesSystemd() {
        return cgroupDriver == CgroupDriver.SYSTEMD;
    }
}
