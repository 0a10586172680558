package io.kvorum.e2e.api;

import java.time.Duration;

/**
 * An operator for the sample custom resource Widget, written as a client library's documentation shows. Records its identity in the status
 * and holds a finalizer until it has handled the deletion. Uses leader election.
 */
interface SampleOperator extends AutoCloseable {
    String GROUP = "example.com";
    String VERSION = "v1";
    String PLURAL = "widgets";
    String NAMESPACE = "default";
    String FINALIZER = "example.com/keeper";
    String LEASE = "widget-keeper";

    Duration LEASE_DURATION = Duration.ofSeconds(6);
    Duration RENEW_DEADLINE = Duration.ofSeconds(4);
    Duration RETRY_PERIOD = Duration.ofSeconds(1);

    boolean leads();

    @Override
    void close();
}
