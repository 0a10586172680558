package io.kvorum.client.volume;

import io.kvorum.model.Sha256;

/** The unique volume names that controllers and kubelets exchange; those of CSI volumes match upstream's. Pure functions. */
public final class DriverVolumeNames {
    private DriverVolumeNames() {}

    /** Returns the name of the VolumeAttachment for a volume on a node. */
    public static String attachment(String driver, String handle, String node) {
        return "csi-" + Sha256.hex(handle + driver + node);
    }

    /** Returns a CSI volume's name in a Node's {@code volumesInUse} and {@code volumesAttached}. */
    public static String onNode(String driver, String handle) {
        return "kubernetes.io/csi/%s^%s".formatted(driver, handle);
    }

    /** Returns an iSCSI disk's name in a Node's {@code volumesInUse}, which does not depend on the portal. */
    public static String iscsi(String target, String lun) {
        return "kubernetes.io/iscsi/%s:%s".formatted(target, lun);
    }

    /**
     * Returns a Fibre Channel disk's name in a Node's {@code volumesInUse}.
     *
     * @param disk one of the disk's {@link FibreChannelNames}
     */
    public static String fibreChannel(String disk) {
        return "kubernetes.io/fc/" + disk;
    }
}
