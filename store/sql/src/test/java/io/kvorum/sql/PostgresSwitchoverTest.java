package io.kvorum.sql;

import io.kvorum.sql.endpoint.Datastore;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class PostgresSwitchoverTest extends Switchover {
    PostgresServer primary;
    PostgresServer replica;
    private Switch address;

    @Override
    Datastore startDatabases() throws Exception {
        primary = closedLater(PostgresServer.started());
        primary.query("CREATE DATABASE k3s");
        replica = closedLater(primary.replica());
        return PostgresServer.at(listen(), "k3s");
    }

    /** Returns the port of the address. */
    int listen() throws Exception {
        address = closedLater(new Switch(primary.port()));
        return address.port();
    }

    @Override
    void awaitReplication() throws Exception {
        replica.awaitReplicationFrom(primary);
    }

    @Override
    void stopReplication() throws Exception {
        replica.query("ALTER SYSTEM SET primary_conninfo = ''");
        replica.query("SELECT pg_reload_conf()");
        await(() -> replica.query("SELECT COUNT(*) FROM pg_stat_wal_receiver").equals("0"));
    }

    @Override
    void demotePrimary() throws SQLException {
        primary.query("ALTER SYSTEM SET default_transaction_read_only = on");
        primary.query("SELECT pg_reload_conf()");
    }

    @Override
    void leadToReplica() throws Exception {
        address.leadTo(replica.port());
    }

    @Override
    void promoteReplica() {
        replica.promote();
    }
}
