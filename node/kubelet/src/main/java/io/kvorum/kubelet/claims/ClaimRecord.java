package io.kvorum.kubelet.claims;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The state needed to restart a container with a claim's devices and to unprepare them. It is stored in the pod's directory before the
 * first driver call and kept until all drivers have unprepared the claim.
 *
 * @param devices as prepared by the drivers; empty before that
 */
record ClaimRecord(String namespace, String name, String uid, List<String> drivers, List<PreparedDevice> devices) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FILE = "resource-claims.json";

    ClaimRecord {
        drivers = List.copyOf(drivers);
        devices = List.copyOf(devices);
    }

    ClaimRecord with(List<PreparedDevice> ready) {
        return new ClaimRecord(namespace, name, uid, drivers, ready);
    }

    /** Reads the pod's claim records; empty if the pod has no records. */
    static List<ClaimRecord> in(Path pod) throws IOException {
        try {
            return JSON.readTree(Files.readString(pod.resolve(FILE)))
                    .valueStream()
                    .map(ClaimRecord::of)
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (JacksonException | CharacterCodingException malformed) {
            throw new IOException(
                    "%s cannot be read; delete it once no driver holds devices for the pod"
                            .formatted(pod.resolve(FILE)),
                    malformed);
        }
    }

    private static ClaimRecord of(JsonNode claim) {
        return new ClaimRecord(
                claim.path("namespace").asString(""),
                claim.path("name").asString(""),
                claim.path("uid").asString(""),
                texts(claim, "drivers"),
                claim.path("devices")
                        .valueStream()
                        .map(device -> new PreparedDevice(texts(device, "requests"), texts(device, "names")))
                        .toList());
    }

    private static List<String> texts(JsonNode holder, String field) {
        return holder.path(field).valueStream().map(JsonNode::asString).toList();
    }

    static void write(Path pod, List<ClaimRecord> claims) throws IOException {
        ArrayNode all = JSON.createArrayNode();
        for (ClaimRecord claim : claims) {
            ObjectNode one = all.addObject()
                    .put("namespace", claim.namespace)
                    .put("name", claim.name)
                    .put("uid", claim.uid);
            claim.drivers.forEach(one.putArray("drivers")::add);
            ArrayNode devices = one.putArray("devices");
            for (PreparedDevice each : claim.devices) {
                ObjectNode device = devices.addObject();
                each.requests().forEach(device.putArray("requests")::add);
                each.names().forEach(device.putArray("names")::add);
            }
        }
        Files.createDirectories(pod);
        AtomicFile.write(pod.resolve(FILE), all.toString(), "rw-------");
    }

    static void delete(Path pod) throws IOException {
        Files.deleteIfExists(pod.resolve(FILE));
    }
}
