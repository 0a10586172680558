package io.kvorum.network;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the node's CNI configuration: a bridge with the node's pod CIDR, host ports and bandwidth limits. Not thread-safe. */
public final class BridgeNetwork {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeNetwork.class);

    private final Path cniDirectory;
    private final Path plugins;
    private final int mtuBytes;

    /**
     * @param plugins containerd's CNI plugin directory
     * @param mtuBytes the MTU for traffic to pods of other nodes
     */
    public BridgeNetwork(Path cniDirectory, Path plugins, int mtuBytes) {
        this.cniDirectory = cniDirectory;
        this.plugins = plugins;
        this.mtuBytes = mtuBytes;
    }

    /** Configures the network for a pod CIDR such as {@code 10.42.0.0/24}. Idempotent. */
    public void setUp(String podCidr) {
        writeConfiguration(podCidr);
        LOG.atInfo().addKeyValue("podCidr", podCidr).log("pod network is configured");
    }

    private void writeConfiguration(String podCidr) {
        Path file = cniDirectory.resolve("10-kvorum.conflist");
        String wanted = configuration(podCidr, mtuBytes, Files.isExecutable(plugins.resolve("bandwidth")));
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
    static String configuration(String podCidr, int mtuBytes, boolean canLimit) {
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
                        "type": "host-local",
                        "ranges": [[{"subnet": "%s"}]]
                      }
                    },
                    {
                      "type": "portmap",
                      "capabilities": {"portMappings": true}
                    }%s
                  ]
                }
                """.formatted(mtuBytes, podCidr, limits);
    }
}
