package io.kvorum.sql;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class MySqlConformanceTest extends ServerConformance {
    @Override
    MySqlServer startServer() {
        return MySqlServer.started();
    }

    /** etcd's limit, because each operation is a separate statement. */
    @Override
    int maxOperations() {
        return 128;
    }
}
