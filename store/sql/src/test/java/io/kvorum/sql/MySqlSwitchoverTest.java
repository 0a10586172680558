package io.kvorum.sql;

import io.kvorum.sql.endpoint.Datastore;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

/** The account is root, which may write to a read-only server. The driver's own resolver does not know the host name. */
@Tag("slow")
class MySqlSwitchoverTest extends Switchover {
    private MySqlServer primary;
    private MySqlServer replica;
    private Switch address;

    @Override
    Datastore startDatabases() throws SQLException {
        primary = closedLater(MySqlServer.started("--server-id=1", "--log-bin=log"));
        replica = closedLater(MySqlServer.started("--server-id=2", "--read-only"));
        replica.query(
                "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'root', MASTER_PORT = %d, MASTER_USE_GTID = slave_pos"
                        .formatted(primary.port()));
        replica.query("SET GLOBAL gtid_slave_pos = '%s'".formatted(position()));
        replica.query("START SLAVE");
        address = closedLater(new Switch(primary.port()));
        return MySqlServer.at("root@tcp(127.1:%d)/k3s".formatted(address.port()));
    }

    private String position() throws SQLException {
        return primary.query("SELECT @@gtid_binlog_pos");
    }

    @Override
    void awaitReplication() throws Exception {
        String wait = "SELECT CONCAT(MASTER_GTID_WAIT('%s', 1))".formatted(position());
        await(() -> replica.query(wait).equals("0"));
    }

    @Override
    void stopReplication() throws SQLException {
        replica.query("STOP SLAVE");
    }

    @Override
    void demotePrimary() throws SQLException {
        primary.query("SET GLOBAL read_only = 1");
    }

    @Override
    void leadToReplica() {
        address.leadTo(replica.port());
    }

    @Override
    void promoteReplica() throws SQLException {
        stopReplication();
        replica.query("SET GLOBAL read_only = 0");
    }
}
