package io.kvorum.status.workload;

import static io.kvorum.status.workload.ObjectFields.text;
import static io.kvorum.status.workload.ObjectFields.time;

import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.BuiltInDns;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A summary of a controller of pods.
 *
 * @param parent a ReplicaSet's controller, if it has one
 * @param desired the number of pods that it should have
 * @param belowMinimumSince the time at which a Deployment's Available condition became false
 * @param generation of its specification; 0 if it is unknown
 */
record Workload(
        String id,
        WorkloadName name,
        @Nullable Owner parent,
        int desired,
        @Nullable Instant created,
        @Nullable Instant belowMinimumSince,
        long generation) {
    static Workload of(String kind, JsonNode object) {
        JsonNode metadata = object.path("metadata");
        JsonNode available = ObjectFields.condition(object, "Available");
        return new Workload(
                ObjectFields.id(object, metadata.path("uid")),
                new WorkloadName(kind, text(metadata.path("namespace")), text(metadata.path("name"))),
                kind.equals("ReplicaSet") ? Owner.of(object) : null,
                metadata.hasNonNull("deletionTimestamp") || isBuiltInDns(object) ? 0 : desired(kind, object),
                time(metadata.path("creationTimestamp")),
                text(available.path("status")).equals("False") ? time(available.path("lastTransitionTime")) : null,
                metadata.path("generation").asLong(0));
    }

    Workload plus(Workload part) {
        return new Workload(
                id,
                name,
                parent,
                Math.clamp((long) desired + part.desired, 0, Integer.MAX_VALUE),
                created,
                belowMinimumSince,
                generation);
    }

    /** See {@link BuiltInDns#isPlaceholder}. A DNS failure is reported for its node. */
    private static boolean isBuiltInDns(JsonNode object) {
        JsonNode metadata = object.path("metadata");
        JsonNode image = metadata.path("annotations").path(BuiltInDns.ANNOTATION);
        return image.isString()
                && BuiltInDns.COREDNS.equals(
                        new ObjectKey(text(metadata.path("namespace")), text(metadata.path("name"))))
                && object.at("/spec/template/spec/containers")
                        .valueStream()
                        .allMatch(container -> container.path("image").equals(image));
    }

    /** A DaemonSet counts its pod on a failed node as misscheduled, because that node has a NoSchedule taint. */
    private static int desired(String kind, JsonNode object) {
        return kind.equals("DaemonSet")
                ? object.at("/status/desiredNumberScheduled").asInt(0)
                        + object.at("/status/numberMisscheduled").asInt(0)
                : object.at("/spec/replicas").asInt(1);
    }
}
