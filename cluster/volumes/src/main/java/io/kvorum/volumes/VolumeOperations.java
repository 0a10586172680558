package io.kvorum.volumes;

import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport.Activity;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** The administrator's operations on a volume, which is named by its claim as NAMESPACE/NAME or by its own name. Thread-safe. */
record VolumeOperations(VolumeStore store, VolumeHealth health) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeOperations.class);

    String promote(String target, String node, boolean acceptsLoss) throws IOException {
        String name = name(replicated(target));
        if (health.report().volumes().stream()
                .anyMatch(
                        volume -> volume.name().equals(name) && !volume.state().equals(VolumeAssessment.UNAVAILABLE))) {
            throw new RequestRejected(
                    409, "%s is available; to move it, drain its node or reschedule its pod".formatted(target));
        }
        store.change(name, volume -> {
            Copy copy = volume.record()
                    .allCopies()
                    .filter(each -> each.node().equals(node) && each.state() != Copy.State.NEW)
                    .findFirst()
                    .orElseThrow(() -> new RequestRejected(
                            409, "%s has no copy on node %s; see k3s volume list".formatted(target, node)));
            if (EnumSet.of(Activity.MISSING, Activity.INCOMPLETE, Activity.RESYNCHRONIZING)
                    .contains(volume.report(copy.id()).activity())) {
                throw new RequestRejected(
                        409, "the copy on %s is missing or incomplete; use k3s backup restore".formatted(node));
            }
            if (!acceptsLoss) {
                throw new RequestRejected(
                        409,
                        "the copy on %s %s. The other copy will be deleted. Make sure that its node is off, and add --accept-data-loss"
                                .formatted(node, loss(volume.record(), copy)));
            }
            return volume.with(volume.record().forcedTo(copy));
        });
        LOG.atWarn()
                .addKeyValue("volume", name)
                .addKeyValue("node", node)
                .log("an administrator promoted a copy of a replicated volume");
        return "The copy on %s is now the only current copy of %s.".formatted(node, target);
    }

    private static String loss(VolumeRecord record, Copy copy) {
        if (record.isRecovering()) {
            return "may lack every write since the restored snapshot";
        }
        if (copy.equals(record.owner())) {
            return "was the last one in use, and lacks writes only if its disk failed before the outage";
        }
        return "lacks every write since it was last connected, and possibly the last ones before that";
    }

    String verify(String target) throws IOException {
        annotate(replicated(target), ReplicatedVolume.VERIFY, "now");
        return "The copies of %s will be compared. Follow the progress with k3s volume list.".formatted(target);
    }

    /** Returns the name of the local-path volume, for {@link #isMigrated}. */
    String migrate(String target, String storageClass) throws IOException {
        ObjectNode volume = find(target);
        if (!annotation(volume, "pv.kubernetes.io/provisioned-by").equals("rancher.io/local-path")
                || !volume.at("/spec/nodeAffinity").isObject()) {
            throw new RequestRejected(409, "%s is not a local-path volume on one node".formatted(target));
        }
        if (!ReplicatedVolume.isValidName(storageClass)
                || store.api()
                        .find("/apis/storage.k8s.io/v1/storageclasses/" + storageClass)
                        .filter(found -> found.path("provisioner").asString("").equals(ReplicatedVolume.PROVISIONER))
                        .isEmpty()) {
            throw new RequestRejected(
                    409,
                    "%s is not a StorageClass with the provisioner %s"
                            .formatted(storageClass, ReplicatedVolume.PROVISIONER));
        }
        annotate(volume, ReplicatedVolume.MIGRATE_TO, storageClass);
        return name(volume);
    }

    boolean isMigrated(String name) throws IOException {
        ObjectNode volume = find(name);
        if (!annotation(volume, ReplicatedVolume.MIGRATE_TO).isEmpty()) {
            return false;
        }
        String error = annotation(volume, ReplicatedVolume.MIGRATION_ERROR);
        if (!error.isEmpty()) {
            throw new RequestRejected(409, "the claim keeps its local-path volume: " + error);
        }
        return true;
    }

    private ObjectNode replicated(String target) throws IOException {
        ObjectNode volume = find(target);
        if (ReplicatedVolume.of(volume).isEmpty()) {
            throw new RequestRejected(409, "%s is not a replicated volume".formatted(target));
        }
        return volume;
    }

    private ObjectNode find(String target) throws IOException {
        String[] key = target.split("/", 2);
        if (!Stream.of(key).allMatch(ReplicatedVolume::isValidName)) {
            throw new RequestRejected(400, "name a claim as NAMESPACE/NAME, or a PersistentVolume");
        }
        if (key.length == 1) {
            return store.api()
                    .find(VolumeStore.VOLUMES + "/" + target)
                    .orElseThrow(() -> new RequestRejected(
                            404, "there is no PersistentVolume %s; name a claim as NAMESPACE/NAME".formatted(target)));
        }
        ObjectNode claim = store.api()
                .find("/api/v1/namespaces/%s/persistentvolumeclaims/%s".formatted(key[0], key[1]))
                .orElseThrow(() -> new RequestRejected(404, "there is no claim " + target));
        String name = claim.at("/spec/volumeName").asString("");
        // A claim's owner can name any volume.
        return (ReplicatedVolume.isValidName(name)
                        ? store.api().find(VolumeStore.VOLUMES + "/" + name)
                        : Optional.<ObjectNode>empty())
                .filter(volume -> volume.at("/spec/claimRef/uid").equals(claim.at("/metadata/uid")))
                .orElseThrow(() -> new RequestRejected(409, "the claim %s is not bound".formatted(target)));
    }

    private void annotate(ObjectNode volume, String key, String value) throws IOException {
        ObjectNode patch = volume.objectNode();
        patch.withObject("/metadata/annotations").put(key, value);
        store.api().patch(VolumeStore.VOLUMES + "/" + name(volume), patch);
    }

    private static String annotation(ObjectNode volume, String key) {
        return volume.at("/metadata/annotations").path(key).asString("");
    }

    private static String name(ObjectNode volume) {
        return volume.at("/metadata/name").asString();
    }
}
