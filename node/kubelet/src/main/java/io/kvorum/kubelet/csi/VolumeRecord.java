package io.kvorum.kubelet.csi;

import io.kvorum.client.volume.DriverVolumeNames;
import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The state needed to release a pod's CSI volume: upstream's {@code vol_data.json} in the volume's directory. It is written before the
 * first driver call and kept until the driver has released the volume.
 *
 * @param volume the name of the PersistentVolume, or of the pod's volume if it is inline
 * @param attachment the name of the VolumeAttachment; empty for none
 */
record VolumeRecord(String driver, String handle, String volume, String node, String attachment, boolean isInline) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FILE = "vol_data.json";

    /** @throws CorruptVolumeRecord if the record is corrupt */
    static Optional<VolumeRecord> in(Path directory) throws IOException {
        try {
            JsonNode data = JSON.readTree(Files.readString(directory.resolve(FILE)));
            String driver = data.path("driverName").asString("");
            if (driver.isEmpty()) {
                throw new CorruptVolumeRecord(directory.resolve(FILE));
            }
            return Optional.of(new VolumeRecord(
                    driver,
                    data.path("volumeHandle").asString(""),
                    data.path("specVolID").asString(""),
                    data.path("nodeName").asString(""),
                    data.path("attachmentID").asString(""),
                    data.path("volumeLifecycleMode").asString("").equals("Ephemeral")));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (JacksonException | CharacterCodingException malformed) {
            throw new CorruptVolumeRecord(directory.resolve(FILE));
        }
    }

    void write(Path directory) {
        AtomicFile.write(
                directory.resolve(FILE),
                JSON.createObjectNode()
                        .put("attachmentID", attachment)
                        .put("driverName", driver)
                        .put("nodeName", node)
                        .put("specVolID", volume)
                        .put("volumeHandle", handle)
                        .put("volumeLifecycleMode", isInline ? "Ephemeral" : "Persistent")
                        .toString(),
                "rw-------");
    }

    static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE));
    }

    /** The volume's unique name, as in a Node's status. */
    String uniqueName() {
        return DriverVolumeNames.onNode(driver, handle);
    }
}
