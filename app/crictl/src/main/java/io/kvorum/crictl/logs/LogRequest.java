package io.kvorum.crictl.logs;

import io.kvorum.cri.logs.LogSource;
import java.time.Instant;
import java.util.Optional;

/** The options for reading a log. An empty value means no limit. */
public record LogRequest(
        boolean follow,
        boolean timestamps,
        Optional<Long> tailLines,
        Optional<Long> limitBytes,
        Optional<Instant> since,
        Optional<LogSource> only) {}
