package io.kvorum.controllers;

/** A controller. It is created before the informers start, started after they have synced, and closed once. */
public interface Controller extends AutoCloseable {
    void start();

    @Override
    void close();
}
