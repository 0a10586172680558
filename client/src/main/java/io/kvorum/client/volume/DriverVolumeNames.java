package io.kvorum.client.volume;

import io.kvorum.model.Sha256;

/** The unique volume names that controllers and kubelets exchange; those of CSI volumes match upstream's. Pure functions. */
public final class DriverVolumeNames {
    private DriverVolumeNames() {}

    /** The VolumeAttachment of a volume on a node. */
    public static String attachment(String driver, String handle, String node) {
        return "csi-" + Sha256.hex(handle + driver + node);
    }

    /** In a Node's {@code volumesInUse} and {@code volumesAttached}. */
    public static String onNode(String driver, String handle) {
        return "kubernetes.io/csi/%s^%s".formatted(driver, handle);
    }

    /** In a Node's {@code volumesInUse}: a disk, by whichever portal it is reached. */
    public static String iscsi(String target, String lun) {
        return "kubernetes.io/iscsi/%s:%s".formatted(target, lun);
    }

    /**
     * In a Node's {@code volumesInUse}.
     *
     * @param disk one of its {@link FibreChannelNames}
     */
    public static String fibreChannel(String disk) {
        return "kubernetes.io/fc/" + disk;
    }
}
