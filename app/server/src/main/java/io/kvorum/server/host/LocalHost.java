package io.kvorum.server.host;

import io.kvorum.model.IpFamily;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.BackedUpFile;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Reads this host's name, IP addresses and node ID. */
public final class LocalHost {
    private static final Path NODE_ID = NodeFile.NODE_ID.path();
    private static final int NODE_ID_BYTES = 4;

    private LocalHost() {}

    /** Returns the host as a node with these settings would find it, for commands that do not start the node. */
    public static HostInfo read(Settings settings) {
        return with(NodeAddresses.of(settings)::expected);
    }

    static HostInfo with(Function<IpFamily, Optional<String>> address) {
        return new HostInfo(hostName(), address, () -> nodeId(NODE_ID, new SecureRandom()));
    }

    public static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname"))
                    .strip()
                    .toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            throw new OperatorError("cannot read the hostname; set --node-name", e);
        }
    }

    /** Returns the node ID. Uses the same file as K3s, so that a host keeps its ID and therefore its node name. */
    static String nodeId(Path file, RandomGenerator random) {
        try {
            // Administrators delete the file to give a cloned host its own name.
            BackedUpFile stored = new BackedUpFile(file, "rw-------").acceptDeletion();
            String present = stored.repair().orElse("").strip();
            if (!present.isEmpty()) {
                return present;
            }
            byte[] id = new byte[NODE_ID_BYTES];
            random.nextBytes(id);
            String text = HexFormat.of().formatHex(id);
            stored.write(text + "\n");
            return text;
        } catch (UncheckedIOException e) {
            throw new OperatorError(
                    "cannot store the node ID in %s (%s); start without --with-node-id".formatted(file, e), e);
        }
    }
}
