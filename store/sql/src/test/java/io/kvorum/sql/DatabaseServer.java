package io.kvorum.sql;

import io.kvorum.sql.endpoint.Datastore;

/** A database server that a test starts, kills and restarts. */
interface DatabaseServer extends AutoCloseable {
    /** Returns when the server responds. */
    void start();

    /** Sends SIGKILL. */
    void kill();

    /** Suspends the server without closing its connections. */
    void pause();

    void resume();

    /** One that is not there yet. */
    Datastore nextDatabase();

    @Override
    void close();
}
