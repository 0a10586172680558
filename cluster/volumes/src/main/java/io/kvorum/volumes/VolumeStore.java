package io.kvorum.volumes;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads volumes, and changes their records by compare-and-swap on the PersistentVolume's resourceVersion. Thread-safe. */
record VolumeStore(ClusterApi api, Supplier<History> history) {
    static final String VOLUMES = "/api/v1/persistentvolumes";

    private static final int MAX_CONFLICTS = 10;

    /**
     * A volume as it was read, and as it is now.
     *
     * @param description see {@link Arbiter.Response#description}
     */
    record Change(ReplicatedVolume before, ReplicatedVolume after, String description) {}

    List<ReplicatedVolume> list() throws IOException {
        return api.find(VOLUMES + "?labelSelector=" + ReplicatedVolume.PROVISIONER).stream()
                .flatMap(list -> list.path("items").valueStream())
                .flatMap(object -> read(object).stream())
                .toList();
    }

    /** Returns empty if the volume does not exist. */
    Optional<Change> change(String name, UnaryOperator<ReplicatedVolume> change) throws IOException {
        for (int attempt = 0; attempt < MAX_CONFLICTS; attempt++) {
            Optional<ObjectNode> object = api.find(VOLUMES + "/" + name);
            Optional<Change> result = object.flatMap(this::read)
                    .map(before -> new Change(before, change.apply(before), describe(object.orElseThrow())));
            if (result.isEmpty()
                    || result.get().after().equals(result.get().before())
                    || write(object.orElseThrow(), result.get().after())) {
                return result;
            }
        }
        throw new IOException("the volume %s keeps changing".formatted(name));
    }

    Optional<ReplicatedVolume> read(JsonNode object) {
        return ReplicatedVolume.of(object)
                .map(volume -> stamp(object)
                                .map(stamp -> history.get().continues(stamp, uid(object)))
                                .orElse(volume.record().epoch() == 1)
                        ? volume
                        : volume.with(volume.record().restored()));
    }

    private static String describe(ObjectNode object) {
        ObjectNode copy = object.deepCopy();
        copy.remove("status");
        copy.withObject("/metadata")
                .remove(List.of(
                        "managedFields",
                        "resourceVersion",
                        "finalizers",
                        "deletionTimestamp",
                        "deletionGracePeriodSeconds"));
        copy.withObject("/metadata/annotations")
                .remove(List.of(
                        ReplicatedVolume.RECORD,
                        ReplicatedVolume.SPEC,
                        ReplicatedVolume.REPORTS,
                        ReplicatedVolume.STAMP,
                        ReplicatedVolume.VERIFY,
                        "kubectl.kubernetes.io/last-applied-configuration"));
        return copy.toString();
    }

    private boolean write(ObjectNode object, ReplicatedVolume volume) throws IOException {
        object.withObject("/metadata/annotations")
                .put(ReplicatedVolume.RECORD, ReplicationJson.write(volume.record()))
                .put(ReplicatedVolume.REPORTS, ReplicationJson.write(volume.reports()))
                .put(ReplicatedVolume.STAMP, ReplicationJson.write(history.get().stamp(uid(object), stamp(object))));
        return api.replace(VOLUMES + "/" + volume.name(), object);
    }

    private static Optional<History.Stamp> stamp(JsonNode object) {
        return ReplicationJson.read(
                object.at("/metadata/annotations").path(ReplicatedVolume.STAMP).asString(""), History.Stamp.class);
    }

    private static String uid(JsonNode object) {
        return object.at("/metadata/uid").asString("");
    }
}
