package io.kvorum.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets listeners bind an address that the host does not have yet, for the seconds that a server needs to open them. Not thread-safe. */
final class NonLocalBinding implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NonLocalBinding.class);
    private static final List<Path> SETTINGS =
            List.of(Path.of("/proc/sys/net/ipv4/ip_nonlocal_bind"), Path.of("/proc/sys/net/ipv6/ip_nonlocal_bind"));

    private final List<Path> changed = new ArrayList<>();

    /** Returns false if the kernel's settings cannot be changed. */
    boolean allow() {
        try {
            for (Path setting : SETTINGS) {
                if (Files.exists(setting) && Files.readString(setting).startsWith("0")) {
                    Files.writeString(setting, "1");
                    changed.add(setting);
                }
            }
            return true;
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to allow listeners without an address");
            return false;
        }
    }

    /** Restores the settings. Bound sockets are not affected. */
    @Override
    public void close() {
        for (Path setting : changed) {
            try {
                Files.writeString(setting, "0");
            } catch (IOException failure) {
                LOG.atWarn().addKeyValue("file", setting).setCause(failure).log("failed to restore a kernel setting");
            }
        }
        changed.clear();
    }
}
