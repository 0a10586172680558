package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import java.util.zip.CRC32;

/** Hashes the fields of a container that may change while it runs. A different hash requires a restart. Pure. */
public final class ContainerHash {
    private ContainerHash() {}

    public static String of(Container container) {
        CRC32 sum = new CRC32();
        sum.update(
                (container.getName() + "\n" + container.getImage()).getBytes(java.nio.charset.StandardCharsets.UTF_8));
        return Long.toHexString(sum.getValue());
    }
}
