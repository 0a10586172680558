package io.kvorum.manifests;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import tools.jackson.databind.JsonNode;

/**
 * The times for which a file that may be incomplete must stay unchanged before it deletes or shortens an object. They count the time that
 * a server has run, so a wrong clock cannot end them. Not thread-safe.
 */
final class GracePeriods {
    /** For objects that the complete file would restore. It outlasts a copy that is retried at once. */
    static final Duration BRIEF = Duration.ofSeconds(30);

    static final Duration FOR_DATA = Duration.ofDays(7);

    private static final Set<String> DATA_KINDS = Set.of(
            "CustomResourceDefinition",
            "Namespace",
            "PersistentVolume",
            "PersistentVolumeClaim",
            "Secret",
            "StatefulSet",
            "VolumeSnapshot",
            "VolumeSnapshotContent");

    private record Start(String checksum, long nanos) {}

    private final LongSupplier nanoTime;
    private final Map<Path, Start> starts = new HashMap<>();

    GracePeriods(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns true if deleting the object may destroy data. That includes custom resources, such as a HelmChart or a database. */
    static boolean holdsData(String apiVersion, String kind) {
        String group = apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
        return DATA_KINDS.contains(kind)
                || (group.contains(".") && !group.endsWith(".k8s.io") && !group.equals("traefik.io"));
    }

    /** Returns true if the change may destroy data, or would make a workload write beside its volume. */
    static boolean endangersData(JsonNode live, JsonNode next) {
        return holdsData(next.path("apiVersion").asString(""), next.path("kind").asString(""))
                || next.findValues("mountPath").size()
                        < live.findValues("mountPath").size();
    }

    /**
     * Returns how long this version of the file has waited.
     *
     * @param recorded the time that it had waited before this server started, or on another server
     */
    Duration waited(ManifestFile file, Duration recorded) {
        long now = nanoTime.getAsLong();
        Start start = starts.compute(
                file.path(),
                (_, known) -> known != null && known.checksum.equals(file.checksum())
                        ? known
                        : new Start(file.checksum(), now - recorded.toNanos()));
        return Duration.ofNanos(now - start.nanos);
    }

    void end(Path file) {
        starts.remove(file);
    }
}
