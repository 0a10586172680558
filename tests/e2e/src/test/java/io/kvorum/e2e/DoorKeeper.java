package io.kvorum.e2e;

import java.time.Duration;

/**
 * An operator for Doors, written as the pages of a client library say. It notes in a Door's status who keeps it, and holds on to it by
 * a finalizer until it has been told of its end. Of several copies the one that leads works.
 */
interface DoorKeeper extends AutoCloseable {
    String GROUP = "example.com";
    String VERSION = "v1";
    String PLURAL = "doors";
    String NAMESPACE = "default";
    String FINALIZER = "example.com/keeper";
    String LEASE = "door-keeper";

    Duration LEASE_DURATION = Duration.ofSeconds(6);
    Duration RENEW_DEADLINE = Duration.ofSeconds(4);
    Duration RETRY_PERIOD = Duration.ofSeconds(1);

    boolean leads();

    @Override
    void close();
}
