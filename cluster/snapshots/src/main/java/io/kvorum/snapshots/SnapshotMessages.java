package io.kvorum.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages of {@link SnapshotEndpoint}. An empty or null field of a request selects the server's setting. */
public final class SnapshotMessages {
    private SnapshotMessages() {}

    /** @param name the snapshots to delete, or the prefix to save or prune */
    @JsonInclude(Include.NON_EMPTY)
    public record Request(
            String operation,
            String dir,
            @Nullable S3 s3,
            List<String> name,
            @Nullable Boolean compress,
            @Nullable Integer retention) {}

    @JsonInclude(Include.NON_NULL)
    public record S3(@Nullable Boolean enabled, Map<String, String> options) {
        @Override
        public String toString() {
            return "S3 " + options.keySet();
        }
    }

    /** The request for the operation {@code restore-namespace}. */
    public record RestoreRequest(String operation, String file, String namespace, boolean dryRun) {}

    /** The result of saving, deleting or pruning. */
    public record Result(
            List<String> created,
            List<String> deleted,
            @JsonInclude(Include.NON_EMPTY) String file,
            @JsonInclude(Include.NON_EMPTY) String warning,
            @JsonInclude(Include.NON_EMPTY) String bucketFailure) {}

    /** The objects of a restored namespace, as {@code <plural>/<name>}. Those present are unchanged; those failed include the reason. */
    public record RestoreResult(List<String> created, List<String> present, List<String> failed) {}
}
