package io.kvorum.kubelet.containerd;

import io.kvorum.files.AtomicFile;
import io.kvorum.network.BridgeNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/**
 * Cleans up the per-pod CNI state under {@code /var/lib/cni}. The CNI library and plugins do not sync these files, so a power failure
 * leaves some of them empty. Thread-safe.
 */
final class CniStateCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(CniStateCleanup.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    /**
     * The pattern of address file names. The directory has one file per address, and also a lock file and a file with the last allocated
     * address.
     */
    private static final String ADDRESS = "[0-9.]+|[0-9a-f:]*:[0-9a-f:]*";

    private final Path directory;

    CniStateCleanup(Path directory) {
        this.directory = directory;
    }

    /**
     * Removes cached CNI results that are not valid JSON, because they keep containerd from removing their sandbox. containerd does not
     * need these results.
     */
    void removeUnreadableResults() {
        remove("results", file -> !isJson(file));
    }

    /** Frees the addresses of this node's pods. Call only when no pod is running, as after a reboot. */
    void freeAddresses() {
        remove(BridgeNetwork.RESERVATIONS, file -> file.getFileName().toString().matches(ADDRESS));
    }

    /** Restores the reservation of a sandbox's address. Without it, the host-local plugin gives the address to a second pod. */
    void reserve(String address, String sandboxId) throws IOException {
        if (!address.matches(ADDRESS)) {
            return;
        }
        Path file = directory.resolve(BridgeNetwork.RESERVATIONS).resolve(address);
        String owner = BridgeNetwork.reservation(sandboxId);
        if (Files.notExists(file)
                || !Files.readString(file, StandardCharsets.ISO_8859_1).equals(owner)) {
            AtomicFile.write(file, owner, "rw-------");
            LOG.atWarn().addKeyValue("file", file).log("restored the reservation of a pod's address");
        }
    }

    private void remove(String part, Predicate<Path> which) {
        Path place = directory.resolve(part);
        if (!Files.isDirectory(place)) {
            return;
        }
        try (Stream<Path> files = Files.list(place)) {
            List<Path> unwanted =
                    files.filter(Files::isRegularFile).filter(which).toList();
            for (Path each : unwanted) {
                Files.deleteIfExists(each);
            }
            if (!unwanted.isEmpty()) {
                LOG.atInfo()
                        .addKeyValue("folder", place)
                        .addKeyValue("files", unwanted.size())
                        .log("removed the CNI state of deleted pods");
            }
        } catch (IOException failure) {
            LOG.atWarn().addKeyValue("folder", place).setCause(failure).log("failed to clean up the CNI state");
        }
    }

    private static boolean isJson(Path file) {
        try {
            return JSON.readTree(Files.readAllBytes(file)).isObject();
        } catch (IOException | JacksonException unreadable) {
            return false;
        }
    }
}
