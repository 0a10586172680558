package io.kvorum.server;

import java.util.concurrent.CountDownLatch;

/** A server or an agent that has started. Closing it leaves the containers running. */
public interface RunningNode extends AutoCloseable {
    /** Blocks until a stop is requested. */
    void awaitStop(CountDownLatch stopRequest) throws InterruptedException;

    @Override
    void close();
}
