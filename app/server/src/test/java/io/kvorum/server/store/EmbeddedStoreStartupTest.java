package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.Operation.Put;
import io.kvorum.mvcc.Operation.Txn;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedStoreStartupTest {
    @TempDir
    private Path directory;

    @Test
    void dataAndRevisionsSurviveARestart() throws InterruptedException {
        Revision written;
        try (Store store = open()) {
            written = put(store, "a", "1");
        }
        try (Store store = open()) {
            var found = store.range(new Operation.Range(KeyRange.single(Key.of("a"))), Consistency.LINEARIZABLE);

            assertThat(found.answer().items()).singleElement().satisfies(item -> {
                assertThat(item.value()).isEqualTo(Bytes.utf8("1"));
                assertThat(item.modified()).isEqualTo(written);
            });
            assertThat(put(store, "b", "2")).isGreaterThan(written);
        }
    }

    @Test
    void resetServerReportsTheClusterIdOfItsLog() throws InterruptedException {
        try (Store store = open()) {
            put(store, "a", "1");
        }
        Path etcd = directory.resolve("server/db/etcd");
        long before = MemberIdentity.ensure(etcd, "box", null).clusterId();

        EtcdMembershipReset.run(config(), InstantSource.system());

        MemberIdentity member = MemberIdentity.ensure(etcd, "box", null);
        assertThat(member.clusterId()).isNotEqualTo(before);
        var certificates = ServerCertificates.open(directory.resolve("server/tls"), InstantSource.system());
        EmbeddedStoreStartup.Opened opened = EmbeddedStoreStartup.open(
                config().controlPlane(),
                certificates,
                SubjectAltNames.of(config(), member),
                member,
                StoreOrigin.DISK,
                InstantSource.system());
        try (EmbeddedStore _ = opened.store()) {
            assertThat(opened.log().clusterId()).isEqualTo(member.clusterId());
        }
    }

    private static Revision put(Store store, String key, String value) {
        var put = new Put(Key.of(key), Bytes.utf8(value));
        return store.txn(new Txn(List.of(), List.of(put), List.of())).revision();
    }

    private ServerConfig config() {
        return ServerConfigReader.read(
                Settings.merge(
                        OptionTable.server(),
                        List.of("--data-dir", directory.toString(), "--node-ip", "127.0.0.1"),
                        Map.of(),
                        new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo("box", () -> "127.0.0.1", () -> "0123abcd"));
    }

    private Store open() throws InterruptedException {
        ServerConfig config = config();
        InstantSource clock = InstantSource.system();
        ServerCertificates certificates = ServerCertificates.open(directory.resolve("server/tls"), clock);
        MemberIdentity member = MemberIdentity.ensure(directory.resolve("server/db/etcd"), "box", null);
        var names = new ServerCertificates.Names(
                "box",
                List.of("127.0.0.1"),
                List.of("127.0.0.1"),
                io.kvorum.jraft.wire.PeerIdentity.uriOf(member.id()));
        EmbeddedStore store = EmbeddedStoreStartup.open(
                        config.controlPlane(),
                        certificates,
                        names,
                        member,
                        StoreOrigin.of(config.serverDirectory(), false),
                        clock)
                .store();
        assertThat(EmbeddedStoreStartup.awaitLeader(store, Duration.ofSeconds(30)))
                .isTrue();
        return store;
    }
}
