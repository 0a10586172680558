package io.kvorum.kubelet.claims;

import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.Device;
import io.kvorum.cri.runtime.KeyValue;
import io.kvorum.cri.runtime.Mount;
import io.kvorum.cri.runtime.MountPropagation;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Reads Container Device Interface (CDI) spec files. The kubelet does this itself because containerd supports CDI only from 1.7.
 * Thread-safe.
 *
 * @param directories in ascending order of priority
 */
record CdiFiles(List<Path> directories) {
    private static final Logger LOG = LoggerFactory.getLogger(CdiFiles.class);
    /** The container edits that CRI cannot express. */
    private static final List<String> BEYOND_REACH = List.of("hooks", "netDevices", "intelRdt");
    /** The supported mount types. Only bind mounts are supported, because the runtime creates no file systems for a container. */
    private static final List<String> MOUNTABLE = List.of("", "none", "bind", "rbind");

    /** @throws IOException if a device has no CDI spec, or needs an unsupported container edit */
    ContainerConfig addTo(ContainerConfig config, List<String> names) throws IOException {
        if (names.isEmpty()) {
            return config;
        }
        List<JsonNode> all = read();
        Set<JsonNode> edits = new LinkedHashSet<>();
        for (String name : names) {
            int equals = name.indexOf('=');
            String kind = name.substring(0, Math.max(0, equals));
            Optional<JsonNode> file = Optional.empty();
            Optional<JsonNode> device = Optional.empty();
            for (JsonNode each : all) {
                Optional<JsonNode> found = each.path("kind").asString("").equals(kind)
                        ? each.path("devices")
                                .valueStream()
                                .filter(one -> one.path("name").asString("").equals(name.substring(equals + 1)))
                                .findFirst()
                        : Optional.empty();
                if (found.isPresent()) {
                    file = Optional.of(each);
                    device = found;
                }
            }
            if (file.isEmpty() || device.isEmpty()) {
                throw new IOException("device %s is not in any CDI spec file in %s".formatted(name, directories));
            }
            edits.add(checked(name, file.get().path("containerEdits")));
            edits.add(checked(name, device.get().path("containerEdits")));
        }
        ContainerConfig.Builder complete = config.toBuilder();
        edits.forEach(each -> apply(each, complete));
        return complete.build();
    }

    private List<JsonNode> read() throws IOException {
        List<JsonNode> all = new ArrayList<>();
        for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.sorted().toList()) {
                    if (file.toString().matches(".*\\.(json|ya?ml)") && Files.isRegularFile(file)) {
                        all.add(read(file));
                    }
                }
            }
        }
        return all;
    }

    /**
     * Reads a CDI spec with the YAML parser, which also reads JSON. Another driver's invalid file must not prevent a container from
     * starting.
     */
    private static JsonNode read(Path file) throws IOException {
        try {
            return YamlDocuments.readSettings(Files.readString(file));
        } catch (IllegalArgumentException | CharacterCodingException malformed) {
            LOG.atWarn().addKeyValue("file", file).setCause(malformed).log("failed to read a CDI spec file");
            return MissingNode.getInstance();
        } catch (NoSuchFileException gone) {
            return MissingNode.getInstance();
        }
    }

    private static JsonNode checked(String name, JsonNode edits) throws IOException {
        for (String field : BEYOND_REACH) {
            if (!edits.path(field).isEmpty()) {
                throw new IOException("device %s requires %s in its container, which this node does not support"
                        .formatted(name, field));
            }
        }
        for (JsonNode mount : edits.path("mounts").valueStream().toList()) {
            String type = mount.path("type").asString("");
            if (!MOUNTABLE.contains(type)) {
                throw new IOException(
                        "device %s requires a mount of type %s in its container, which this node does not support"
                                .formatted(name, type));
            }
        }
        return edits;
    }

    private static void apply(JsonNode edits, ContainerConfig.Builder config) {
        edits.path("env").valueStream().map(JsonNode::asString).forEach(variable -> {
            int equals = variable.indexOf('=');
            config.addEnvs(KeyValue.newBuilder()
                    .setKey(equals < 0 ? variable : variable.substring(0, equals))
                    .setValue(variable.substring(equals + 1)));
        });
        edits.path("deviceNodes").valueStream().forEach(device -> {
            String path = device.path("path").asString("");
            config.addDevices(Device.newBuilder()
                    .setContainerPath(path)
                    .setHostPath(device.path("hostPath").asString(path))
                    .setPermissions(device.path("permissions").asString("rwm")));
        });
        edits.path("mounts").valueStream().forEach(mount -> config.addMounts(mount(mount)));
        edits.path("additionalGids")
                .valueStream()
                .forEach(group ->
                        config.getLinuxBuilder().getSecurityContextBuilder().addSupplementalGroups(group.asLong()));
    }

    private static Mount mount(JsonNode mount) {
        List<String> options =
                mount.path("options").valueStream().map(JsonNode::asString).toList();
        MountPropagation propagation = options.contains("rshared") || options.contains("shared")
                ? MountPropagation.PROPAGATION_BIDIRECTIONAL
                : options.contains("rslave") || options.contains("slave")
                        ? MountPropagation.PROPAGATION_HOST_TO_CONTAINER
                        : MountPropagation.PROPAGATION_PRIVATE;
        return Mount.newBuilder()
                .setContainerPath(mount.path("containerPath").asString(""))
                .setHostPath(mount.path("hostPath").asString(""))
                .setReadonly(options.contains("ro"))
                .setPropagation(propagation)
                .build();
    }
}
