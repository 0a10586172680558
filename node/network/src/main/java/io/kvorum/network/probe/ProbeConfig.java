package io.kvorum.network.probe;

import io.kvorum.model.IpFamily;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/**
 * The settings of the probe, for the cluster's primary IP family.
 *
 * @param version this node's release
 * @param apiService the cluster IP of the Service {@code kubernetes}
 * @param hasServiceProxy false if another program implements Services
 * @param virtualIps the virtual IPs of the API with their port; none on an agent
 */
public record ProbeConfig(
        String nodeName,
        String version,
        String apiService,
        boolean hasServiceProxy,
        List<InetSocketAddress> virtualIps,
        Directories directories) {
    /**
     * @param cniPlugins has the plugins {@code bridge} and {@code host-local}
     * @param addresses the reservations of the pods' addresses, one file each
     * @param run for state that need not survive a reboot
     */
    public record Directories(Path cniPlugins, Path addresses, Path run) {}

    public ProbeConfig {
        virtualIps = List.copyOf(virtualIps);
    }

    IpFamily family() {
        return IpFamily.of(apiService);
    }
}
