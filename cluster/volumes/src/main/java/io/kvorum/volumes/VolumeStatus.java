package io.kvorum.volumes;

import io.kvorum.model.health.HealthProblem;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A replicated volume in the cluster's status. The components are the fields of its JSON form.
 *
 * @param claim as NAMESPACE/NAME; empty if it has none
 * @param state {@code Healthy}, {@code Creating}, {@code Degraded}, {@code Unavailable} or {@code Deleting}
 * @param message explains a state other than Healthy
 */
public record VolumeStatus(
        String name, String claim, long sizeBytes, String state, String message, List<CopyStatus> copies) {
    public static final String FIELD = "volumes";

    /** @param percent the progress of the activities {@code resynchronizing} and {@code verifying} */
    public record CopyStatus(String node, boolean owner, boolean current, String activity, int percent) {
        public String describe() {
            return "%s (%s%s%s)"
                    .formatted(node, current ? "" : "stale, ", activity, percent > 0 ? " " + percent + "%" : "");
        }
    }

    /** All volumes and their problems. */
    public record Report(List<VolumeStatus> volumes, List<HealthProblem> problems) {}

    public static List<VolumeStatus> read(JsonNode list) {
        return list.valueStream()
                .map(volume -> JsonMapper.shared().treeToValue(volume, VolumeStatus.class))
                .toList();
    }

    public long currentCopies() {
        return copies.stream().filter(CopyStatus::current).count();
    }
}
