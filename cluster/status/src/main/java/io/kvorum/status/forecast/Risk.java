package io.kvorum.status.forecast;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The reason why a workload would not survive the loss of a host. It is part of the status's JSON format.
 *
 * @param workload {@code KIND/NAMESPACE/NAME}
 * @param reason a clause
 * @param fix whole sentences
 * @param wasCovered true if it once survived the loss of any host, and its risk has lasted long enough for a warning
 */
public record Risk(
        String workload,
        String host,
        String reason,
        String fix,
        @JsonProperty("wasCovered") boolean wasCovered) {
    private static final int MAX_LENGTH = 500;

    public Risk {
        reason = reason.length() <= MAX_LENGTH ? reason : reason.substring(0, MAX_LENGTH);
    }

    Risk asWarning() {
        return new Risk(workload, host, reason, fix, true);
    }
}
