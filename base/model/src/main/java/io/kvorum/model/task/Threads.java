package io.kvorum.model.task;

import java.util.concurrent.ThreadFactory;

/**
 * Creates threads for work that ends with one request, connection or operation. Work that repeats, or that lasts as long as its
 * component, is a {@link BackgroundTask}. The {@link TaskRegistry} logs an exception that ends one of these threads. Thread-safe.
 */
public final class Threads {
    private Threads() {}

    /** Runs the work on a new virtual thread. */
    public static Thread start(String name, Runnable work) {
        return Thread.ofVirtual().name(name).start(work);
    }

    /** Runs the work on a new daemon thread of the operating system, for work that blocks in native code or on a disk. */
    public static Thread startPlatform(String name, Runnable work) {
        return Thread.ofPlatform().daemon().name(name).start(work);
    }

    /** Returns a factory of virtual threads with this name. */
    public static ThreadFactory virtual(String name) {
        return Thread.ofVirtual().name(name).factory();
    }

    /** Returns a factory of daemon threads of the operating system with this name. */
    public static ThreadFactory platform(String name) {
        return Thread.ofPlatform().daemon().name(name).factory();
    }
}
