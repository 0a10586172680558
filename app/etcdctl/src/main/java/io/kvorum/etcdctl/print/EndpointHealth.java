package io.kvorum.etcdctl.print;

import java.time.Duration;

/** The result of one endpoint's health check. The error is empty if it is healthy. */
public record EndpointHealth(String endpoint, boolean healthy, Duration took, String error) {}
