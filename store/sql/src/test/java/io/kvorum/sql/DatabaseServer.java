package io.kvorum.sql;

/** A database server that a test starts, kills and restarts. */
interface DatabaseServer extends AutoCloseable {
    /** Returns when it answers. */
    void start();

    /** As {@code kill -9} does it. */
    void kill();

    /** It answers nothing and closes nothing until it goes on. */
    void pause();

    void resume();

    /** One that is not there yet. */
    Datastore nextDatabase();

    @Override
    void close();
}
