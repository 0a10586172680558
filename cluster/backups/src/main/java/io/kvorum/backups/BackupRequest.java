package io.kvorum.backups;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.kvorum.backups.restore.RestoreOrder;
import org.jspecify.annotations.Nullable;

/**
 * A request of a {@code k3s backup} command.
 *
 * @param target empty for all targets
 * @param retention null for the server's setting
 * @param order only for a restore, or for the claims whose loss is confirmed
 */
@JsonInclude(Include.NON_NULL)
public record BackupRequest(
        String operation,
        String name,
        String target,
        boolean dryRun,
        @Nullable Integer retention,
        @Nullable RestoreOrder order) {}
