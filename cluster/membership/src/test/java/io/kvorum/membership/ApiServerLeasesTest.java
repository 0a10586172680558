package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class ApiServerLeasesTest {
    @TempDir
    private Path directory;

    private static void announce(EmbeddedStore store, String address, LeaseId lease) {
        var key = Key.of("/registry/masterleases/" + address);
        var put = new Operation.Put(key, Bytes.utf8("{}"), lease, false, false, false);
        assertThat(store.txn(new Operation.Txn(List.of(), List.of(put), List.of()))
                        .answer()
                        .succeeded())
                .isTrue();
    }

    @Test
    void aMigratedRecordWithoutALeaseIsNotARunningServer() {
        LeaseId lease = new LeaseId(7);
        try (var store =
                EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system())) {
            assertThat(store.leases().grant(lease, 600, AuthCheck.ANYONE)).isPositive();
            announce(store, "10.0.0.2", lease);
            announce(store, "10.0.0.3", LeaseId.NONE);

            try (var servers = new ApiServerLeases(
                    store,
                    new LeaseClient.Local(store),
                    "10.0.0.1",
                    JsonMapper.shared().createObjectNode(),
                    new Random(1))) {
                assertThat(servers.all()).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");
            }
        }
    }
}
