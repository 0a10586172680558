package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.raft.MemberId;
import io.kvorum.store.Consistency;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiServerRecordsTest {
    private static final MemberIdentity FIRST = new MemberIdentity(new MemberId(-1), "shop-a-01234567", 1);
    private static final MemberIdentity SECOND = new MemberIdentity(new MemberId(2), "shop-b-89abcdef", 1);

    @TempDir
    private Path directory;

    private EmbeddedStore store;
    private ApiServerRecords first;
    private ApiServerRecords second;

    @BeforeEach
    void twoServersOfOneDatastore() {
        store = EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system());
        first = new ApiServerRecords(store, "10.0.0.1", FIRST);
        second = new ApiServerRecords(store, "10.0.0.2", SECOND);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void serversOfOneDatastoreFindEachOther() {
        second.renew();
        first.renew();

        assertThat(first.all()).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(first.others()).extracting(ClusterMember::id).containsExactly(SECOND.id());
        assertThat(first.others()).extracting(ClusterMember::name).containsExactly(SECOND.name());
    }

    @Test
    void otherServersHaveTheConfiguredApiPort() {
        second.renew();
        var membership = new DatastoreMembership(store, FIRST, 7443, null);
        try (var records = (ApiServerRecords) membership.announce("10.0.0.1")) {
            records.renew();
            assertThat(membership.otherServers()).containsExactly("https://10.0.0.2:7443");
        }
    }

    @Test
    void aStoppedServerIsRemovedAtOnceAndACrashedOneAfterADelay() {
        second.renew();
        first.renew();
        second.close();
        first.renew();
        assertThat(first.all()).containsExactly("10.0.0.1");

        second.renew();
        for (int look = 0; look < 4; look++) {
            first.renew();
            assertThat(first.all()).as("look %d", look).contains("10.0.0.2");
        }
        first.renew();
        assertThat(first.all()).containsExactly("10.0.0.1");
        assertThat(store.range(
                                new Operation.Range(KeyRange.prefix(Key.of("/registry/masterleases/"))),
                                Consistency.LINEARIZABLE)
                        .answer()
                        .items())
                .hasSize(1);
    }
}
