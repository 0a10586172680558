package io.kvorum.kubelet.containerd;

import java.util.regex.Pattern;

/**
 * The default runtime and snapshotter of containers.
 *
 * @param runtime the handler of pods without a RuntimeClass
 * @param snapshotter stores the file systems of images and containers
 * @param hasNonrootDevices true if a container's user owns its devices
 * @param hasSeLinux true if containers and their volumes get SELinux labels
 */
public record ContainerDefaults(String runtime, String snapshotter, boolean hasNonrootDevices, boolean hasSeLinux) {
    public static final ContainerDefaults USUAL = new ContainerDefaults("runc", "overlayfs");

    public ContainerDefaults(String runtime, String snapshotter) {
        this(runtime, snapshotter, false, false);
    }

    /** Replaces stargz, which is built only into K3s's containerd, unless the template defines it. Its images also work with overlayfs. */
    public ContainerDefaults withFallback(ContainerdTemplate template) {
        return snapshotter.equals("stargz") && !isProxyPlugin(template.text())
                ? new ContainerDefaults(runtime, USUAL.snapshotter(), hasNonrootDevices, hasSeLinux)
                : this;
    }

    boolean isProxyPlugin(String configuration) {
        return Pattern.compile("proxy_plugins\\.[\"']?" + Pattern.quote(snapshotter) + "[\"']?\\s*]")
                .matcher(configuration)
                .find();
    }
}
