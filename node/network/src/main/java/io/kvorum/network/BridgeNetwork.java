package io.kvorum.network;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.IpNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the node's CNI configuration: a bridge with the node's pod CIDR, host ports and bandwidth limits. Not thread-safe. */
public final class BridgeNetwork {
    public static final String CONFIGURATION_FILE = "10-kvorum.conflist";

    /** The directory below {@code /var/lib/cni} in which the host-local plugin has one file per reserved address. */
    public static final String RESERVATIONS = "networks/cbr0";

    private static final Logger LOG = LoggerFactory.getLogger(BridgeNetwork.class);

    private final Path cniDirectory;
    private final Path plugins;
    private final int mtuBytes;
    private final AddressRequests requests;

    /**
     * @param plugins containerd's CNI plugin directory
     * @param mtuBytes the MTU for traffic to pods of other nodes
     */
    public BridgeNetwork(Path cniDirectory, Path plugins, int mtuBytes, AddressRequests requests) {
        this.cniDirectory = cniDirectory;
        this.plugins = plugins;
        this.mtuBytes = mtuBytes;
        this.requests = requests;
    }

    /** Configures the network for one pod CIDR per IP family, such as {@code 10.42.0.0/24}. Idempotent. */
    public void setUp(List<String> podCidrs) {
        writeConfiguration(podCidrs, installIpam());
        podCidrs.forEach(cidr -> requests.setPodCidr(IpNetwork.parse(cidr)));
        LOG.atInfo().addKeyValue("podCidr", String.join(",", podCidrs)).log("pod network is configured");
    }

    /** Returns true if the bridge exists, which the first pod since boot creates. */
    public static boolean exists() {
        return Files.exists(Path.of("/proc/sys/net/ipv4/conf/cni0"));
    }

    /** Returns the content of the file that reserves an address for a sandbox. */
    public static String reservation(String sandboxId) {
        return sandboxId + "\r\neth0";
    }

    /** Returns the name of the IPAM plugin. A full disk or a mount with noexec must not keep pods from starting. */
    private String installIpam() {
        Path file = plugins.resolve(AddressRequests.PLUGIN);
        try {
            AtomicFile.write(file, requests.plugin(), "rwxr-xr-x");
        } catch (UncheckedIOException failure) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .setCause(failure)
                    .log("failed to install the IPAM plugin; pods may get new addresses after a reboot");
        }
        return Files.isExecutable(file) ? AddressRequests.PLUGIN : "host-local";
    }

    private void writeConfiguration(List<String> podCidrs, String ipam) {
        Path file = cniDirectory.resolve(CONFIGURATION_FILE);
        String wanted = configuration(podCidrs, ipam, mtuBytes, Files.isExecutable(plugins.resolve("bandwidth")));
        try {
            Files.createDirectories(cniDirectory);
            if (!Files.exists(file)
                    || !Files.readString(file, StandardCharsets.ISO_8859_1).equals(wanted)) {
                AtomicFile.write(file, wanted, "rw-r--r--");
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("network configuration " + file + " cannot be written", failure);
        }
    }

    /** @param canLimit true if the plugin for {@code kubernetes.io/ingress-bandwidth} is installed */
    static String configuration(List<String> podCidrs, String ipam, int mtuBytes, boolean canLimit) {
        String ranges =
                podCidrs.stream().map("[{\"subnet\": \"%s\"}]"::formatted).collect(Collectors.joining(", "));
        String limits = canLimit ? """
                ,
                    {
                      "type": "bandwidth",
                      "capabilities": {"bandwidth": true}
                    }""" : "";
        return """
                {
                  "cniVersion": "0.4.0",
                  "name": "cbr0",
                  "plugins": [
                    {
                      "type": "bridge",
                      "bridge": "cni0",
                      "isGateway": true,
                      "isDefaultGateway": true,
                      "hairpinMode": true,
                      "forceAddress": true,
                      "mtu": %d,
                      "ipam": {
                        "type": "%s",
                        "ranges": [%s]
                      }
                    },
                    {
                      "type": "portmap",
                      "capabilities": {"portMappings": true}
                    }%s
                  ]
                }
                """.formatted(mtuBytes, ipam, ranges, limits);
    }
}
