package io.kvorum.kinds.core.volume;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.pod.volume.Paths;
import io.kvorum.kinds.pod.volume.SourceRules;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates the source of a PersistentVolume. Most sources have the same rules as in a pod. */
public final class VolumeSourceRules {
    /** The volume source fields. The first source that is present is validated, and the others are forbidden. */
    private static final List<String> SOURCES = List.of(
            "hostPath",
            "gcePersistentDisk",
            "awsElasticBlockStore",
            "glusterfs",
            "flocker",
            "nfs",
            "rbd",
            "quobyte",
            "cephfs",
            "iscsi",
            "cinder",
            "fc",
            "flexVolume",
            "azureFile",
            "vsphereVolume",
            "photonPersistentDisk",
            "portworxVolume",
            "azureDisk",
            "scaleIO",
            "local",
            "storageos",
            "csi");

    private static final Map<String, String> REMOVED = Map.of(
            "cephfs", "deprecated in v1.28, non-functional in v1.31+",
            "glusterfs", "deprecated in v1.25, non-functional in v1.26+",
            "photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+",
            "rbd", "deprecated in v1.28, non-functional in v1.31+",
            "scaleIO", "deprecated in v1.16, non-functional in v1.22+",
            "storageos", "deprecated in v1.22, non-functional in v1.25+");
    private static final List<String> CSI_SECRETS = List.of(
            "controllerPublishSecretRef", "controllerExpandSecretRef", "nodePublishSecretRef", "nodeExpandSecretRef");
    private static final List<String> WITH_MOUNT_OPTIONS_ANNOTATION = List.of(
            "gcePersistentDisk",
            "awsElasticBlockStore",
            "glusterfs",
            "nfs",
            "rbd",
            "quobyte",
            "cephfs",
            "iscsi",
            "cinder",
            "azureFile",
            "vsphereVolume",
            "azureDisk",
            "photonPersistentDisk");
    private static final int MAX_DRIVER_BYTES = 63;
    private static final int MAX_INITIATOR_TARGET_LENGTH = 64;

    private VolumeSourceRules() {}

    static List<String> present(JsonNode spec) {
        return SOURCES.stream().filter(name -> Tree.has(spec, name)).toList();
    }

    static boolean takesMountOptionsAnnotation(JsonNode spec) {
        return present(spec).stream().anyMatch(WITH_MOUNT_OPTIONS_ANNOTATION::contains);
    }

    static void check(Field spec, String volumeName) {
        List<String> sources = present(spec.value());
        if (sources.isEmpty()) {
            spec.required("must specify a volume type");
            return;
        }
        source(sources.getFirst(), spec, volumeName);
        sources.stream().skip(1).forEach(name -> spec.get(name).forbidden("may not specify more than 1 volume type"));
    }

    private static void source(String name, Field spec, String volumeName) {
        Field source = spec.get(name);
        switch (name) {
            case "csi" -> csi(source);
            case "local" -> {
                source.get("path").require();
                Paths.noBacksteps(source.get("path"));
            }
            case "gcePersistentDisk" -> SourceRules.check(name, source.reportedAt(spec.get("persistentDisk")));
            default -> {
                SourceRules.check(name, source);
                persistentFields(name, source, volumeName);
            }
        }
    }

    /** Validates what the source has in addition to its counterpart in a pod. */
    private static void persistentFields(String name, Field source, String volumeName) {
        switch (name) {
            case "glusterfs" -> source.get("endpointsNamespace").checkIfPresent(Names::dns1123Label);
            case "azureFile" -> source.get("secretNamespace").ifPresent(Field::require);
            case "cinder", "storageos" ->
                source.get("secretRef")
                        .ifPresent(secret -> secret.get("namespace").require());
            case "iscsi" -> {
                source.get("secretRef").ifPresent(secret -> secret.get("name").require());
                Field portal = source.get("targetPortal").reportedAt(source.get("targetportal"));
                if (source.get("initiatorName").isPresent()
                        && (volumeName + ":" + portal.text()).length() > MAX_INITIATOR_TARGET_LENGTH) {
                    portal.invalid(
                            "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.");
                }
            }
            default -> {}
        }
    }

    private static void csi(Field csi) {
        driverName(csi.get("driver"));
        csi.get("volumeHandle").require();
        for (String name : CSI_SECRETS) {
            csi.get(name).ifPresent(secret -> {
                secret.get("name").requireAndCheck(Names::dns1123Subdomain);
                secret.get("namespace").requireAndCheck(Names::dns1123Label);
            });
        }
    }

    /** Validates the name of a CSI driver, which may contain capitals. */
    public static void driverName(Field name) {
        name.require();
        name.maxBytes(MAX_DRIVER_BYTES);
        name.check(text -> Names.dns1123Subdomain(text.toLowerCase(Locale.ROOT)));
    }

    /** Returns true if the update changes the volume source. Adding the Secret for expansion to a CSI source does not count as a change. */
    static boolean isChanged(JsonNode spec, JsonNode before) {
        return SOURCES.stream().anyMatch(name -> {
            JsonNode source = Tree.at(spec, name);
            if (name.equals("csi")
                    && source instanceof ObjectNode csi
                    && !Tree.has(before, name, "controllerExpandSecretRef")) {
                source = csi.deepCopy().without("controllerExpandSecretRef");
            }
            return !source.equals(Tree.at(before, name));
        });
    }

    static void warn(JsonNode spec, List<String> warnings) {
        present(spec).stream()
                .filter(REMOVED::containsKey)
                .forEach(name -> warnings.add("spec." + name + ": " + REMOVED.get(name)));
    }
}
