package io.kvorum.sql;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class PostgresConformanceTest extends ServerConformance {
    @Override
    PostgresServer startServer() {
        return PostgresServer.started();
    }
}
