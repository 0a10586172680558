package io.kvorum.engine.watch;

/** Receives the signal that a watch has something to read. Called with the hub's lock held; must not block. */
interface WatchSignal {
    void ring();

    /** Returns true if one more event may be queued. Otherwise the watch must read it from the history. */
    boolean hasSpace();

    /** Adjusts the number of queued events; the argument may be negative. */
    void grew(int events);
}
