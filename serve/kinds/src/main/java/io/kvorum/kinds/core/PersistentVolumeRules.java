package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.kinds.pod.ResourceRules;
import io.kvorum.kinds.pod.VolumeRules;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** PersistentVolumes: what they hold and where it lies stays. */
final class PersistentVolumeRules implements KindRules {
    private static final Place SPEC = Place.of("spec");

    /** The fields of the spec that say where the data is. */
    private static final List<String> SOURCES = List.of(
            "awsElasticBlockStore",
            "azureDisk",
            "azureFile",
            "cephfs",
            "cinder",
            "csi",
            "fc",
            "flexVolume",
            "flocker",
            "gcePersistentDisk",
            "glusterfs",
            "hostPath",
            "iscsi",
            "local",
            "nfs",
            "photonPersistentDisk",
            "portworxVolume",
            "quobyte",
            "rbd",
            "scaleIO",
            "storageos",
            "vsphereVolume");

    /** What a driver may need once the volume shall grow, and which is added then. */
    private static final List<String> EXPANSION_SECRETS = List.of("controllerExpandSecretRef", "nodeExpandSecretRef");

    @Override
    public void check(ObjectNode object, Problems problems) {
        JsonNode spec = Tree.at(object, "spec");
        List<String> modes = Tree.texts(spec, "accessModes");
        if (modes.isEmpty()) {
            problems.required(SPEC.field("accessModes"));
        } else if (modes.size() > 1 && modes.contains("ReadWriteOncePod")) {
            problems.forbidden(SPEC.field("accessModes"), "may not use ReadWriteOncePod with other access modes");
        }
        capacity(spec, problems);
        List<String> sources =
                SOURCES.stream().filter(each -> Tree.has(spec, each)).toList();
        if (sources.isEmpty()) {
            problems.required(SPEC, "must specify a volume type");
        }
        sources.stream()
                .skip(1)
                .forEach(each -> problems.forbidden(SPEC.field(each), "may not specify more than 1 volume type"));
        for (String source : List.of("hostPath", "local")) {
            String path = Tree.text(spec, source, "path");
            if (VolumeRules.hasBacksteps(path)) {
                problems.invalid(SPEC.fields(source, "path"), path, "must not contain '..'");
            }
        }
        placement(spec, problems);
        String storageClass = Tree.text(spec, "storageClassName");
        if (!storageClass.isEmpty()) {
            problems.invalid(SPEC.field("storageClassName"), storageClass, Names.dns1123Subdomain(storageClass));
        }
    }

    private static void capacity(JsonNode spec, Problems problems) {
        Place at = SPEC.field("capacity");
        JsonNode capacity = Tree.at(spec, "capacity");
        if (capacity.isEmpty()) {
            problems.required(at);
            return;
        }
        if (!Set.copyOf(capacity.propertyNames()).equals(Set.of("storage"))) {
            problems.unsupported(at, capacity.toString(), List.of("storage"));
        }
        Tree.textMap(capacity)
                .forEach((name, text) ->
                        ResourceRules.positive(at.key(name), text, "must be greater than zero", problems));
    }

    private static void placement(JsonNode spec, Problems problems) {
        Place at = SPEC.field("nodeAffinity");
        if (Tree.has(spec, "nodeAffinity")) {
            List<ObjectNode> terms = Tree.objects(spec, "nodeAffinity", "required", "nodeSelectorTerms");
            if (!Tree.has(spec, "nodeAffinity", "required")) {
                problems.required(at.field("required"), "must specify required node constraints");
            } else if (terms.isEmpty()) {
                problems.required(
                        at.fields("required", "nodeSelectorTerms"), "must have at least one node selector term");
            }
            for (int i = 0; i < terms.size(); i++) {
                SelectorRules.nodes(
                        terms.get(i), at.fields("required", "nodeSelectorTerms").index(i), problems);
            }
        } else if (Tree.has(spec, "local")) {
            problems.required(at, "Local volume requires node affinity");
        }
        boolean recyclesAll = Tree.text(spec, "persistentVolumeReclaimPolicy").equals("Recycle")
                && Tree.text(spec, "hostPath", "path").matches("/+");
        if (recyclesAll) {
            problems.forbidden(
                    SPEC.field("persistentVolumeReclaimPolicy"), "may not be 'recycle' for a hostPath mount of '/'");
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, Problems problems) {
        ObjectNode now = object.deepCopy();
        Tree.objectAt(now, "spec", "csi")
                .ifPresent(csi -> EXPANSION_SECRETS.stream()
                        .filter(secret -> !Tree.has(before, "spec", "csi", secret))
                        .forEach(csi::remove));
        boolean hasMoved =
                SOURCES.stream().anyMatch(each -> !Tree.at(now, "spec", each).equals(Tree.at(before, "spec", each)));
        if (hasMoved) {
            problems.forbidden(
                    SPEC.field("persistentvolumesource"), "spec.persistentvolumesource is immutable after creation");
        }
        problems.unchanged(
                SPEC.field("volumeMode"), Tree.at(object, "spec", "volumeMode"), Tree.at(before, "spec", "volumeMode"));
        if (Tree.has(before, "spec", "nodeAffinity")) {
            problems.unchanged(
                    SPEC.field("nodeAffinity"),
                    Tree.at(object, "spec", "nodeAffinity"),
                    Tree.at(before, "spec", "nodeAffinity"));
        }
    }
}
