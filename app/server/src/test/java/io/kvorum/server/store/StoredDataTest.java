package io.kvorum.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.client.Json;
import io.kvorum.client.objects.NodeState;
import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.datastore.RestoreDirectories;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.datastore.StorageVersion;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.model.ShutdownStack;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.StoredValue;
import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.server.host.HostRecord;
import io.kvorum.site.Rollout;
import io.kvorum.site.SettingsCipher;
import io.kvorum.site.SiteRecord;
import io.kvorum.site.SiteState;
import io.kvorum.snapshots.restore.RestoredNodes;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Opens the data directories and snapshots of every data format. The README in {@code stored-data} describes the samples. */
@Tag("slow")
class StoredDataTest {
    /** An address on which etcd's ports are free. */
    private static final String ADDRESS = "127.0.0.63";
    /** Starts shortly after the newest sample was written, so that the samples' CAs never expire. */
    private final InstantSource clock = InstantSource.offset(
            InstantSource.system(), Duration.between(Instant.now(), Instant.parse("2027-01-10T00:00:00Z")));

    private static final Key SECRET = Key.of("/registry/secrets/shop/db");
    private static final Key SETTINGS = Key.of("/registry/configmaps/shop/settings");
    private static final Bytes CHANGED = Bytes.utf8("changed");

    @TempDir
    private Path directory;

    private final Instant started = clock.instant();

    private record OpenStore(Store store, ServerFiles files) {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1-etcd",
                "2-etcd",
                "2-sqlite",
                "3-etcd",
                "3-sqlite",
                "3-1.0.0-etcd",
                "3-1.0.0-sqlite",
                "3-1.1.0-etcd",
                "3-1.1.0-sqlite",
                "3-1.1.0-site"
            })
    void dataDirectoryOpensIntactAndKeepsNewWrites(String sample) throws Exception {
        unpack(sample);
        List<String> expected = Files.readAllLines(directory.resolve("expected.txt"));
        var stopped = new Revision(Long.parseLong(expected.removeFirst()));
        assertThat(SelectedDatastore.of(config().datastoreSettings()).isPresent())
                .isEqualTo(sample.endsWith("sqlite"));

        List<KeyValue> untouched;
        Revision written;
        try (var parts = new ShutdownStack()) {
            Store store = open(parts).store();
            // Keys with a lease may expire at any time, so the complete content is compared at the sample's revision.
            List<KeyValue> stored = read(store, KeyRange.all(), stopped);
            assertThat(stored).map(StoredDataTest::line).containsExactlyElementsOf(expected);
            untouched = stored.stream()
                    .filter(item ->
                            item.lease().equals(LeaseId.NONE) && !item.key().equals(SETTINGS))
                    .toList();
            written = changeSettings(store);
            assertThat(written).isGreaterThan(stopped);
        }

        try (var parts = new ShutdownStack()) {
            OpenStore reopened = open(parts);
            Store store = reopened.store();
            assertThat(read(store, KeyRange.all(), stopped))
                    .map(StoredDataTest::line)
                    .containsExactlyElementsOf(expected);
            assertThat(read(store, KeyRange.all(), Revision.ZERO))
                    .containsAll(untouched)
                    .hasSizeLessThanOrEqualTo(expected.size());
            assertThat(get(store, SETTINGS).value()).isEqualTo(CHANGED);
            assertThat(get(store, SETTINGS).modified()).isEqualTo(written);
            assertObjectsAreReadable(reopened);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1-etcd",
                "3-etcd",
                "3-sqlite",
                "3-1.0.0-etcd",
                "3-1.0.0-sqlite",
                "3-1.1.0-etcd",
                "3-1.1.0-sqlite"
            })
    void snapshotIsRestoredOnANewHostWithTheToken(String sample) throws Exception {
        unpack(sample);
        List<String> expected = Files.readAllLines(directory.resolve("expected-snapshot.txt"));
        var saved = new Revision(Long.parseLong(expected.removeFirst()));

        restoreOnANewHost();

        try (var parts = new ShutdownStack()) {
            OpenStore restored = open(parts);
            assertThat(read(restored.store(), KeyRange.all(), Revision.ZERO))
                    .map(StoredDataTest::line)
                    .containsExactlyElementsOf(expected);
            assertThat(changeSettings(restored.store())).isGreaterThan(saved);
            assertObjectsAreReadable(restored);
        }
    }

    @Test
    void siteRunsWithItsSettingsAndKeepsItsReplicatedVolume() throws Exception {
        unpack("3-1.1.0-site");

        ServerConfig config = config();

        assertThat(config.notifications().siteName()).isEqualTo("shop-4711");
        assertThat(config.backups().retention()).isEqualTo(BackupRetention.ofCount(30));
        assertThat(config.snapshots().retention()).isEqualTo(10);
        try (var parts = new ShutdownStack()) {
            assertSiteIsComplete(open(parts));
        }
    }

    @Test
    void snapshotOfASiteHasItsSettingsAndItsReplicatedVolume() throws Exception {
        unpack("3-1.1.0-site");

        restoreOnANewHost();

        try (var parts = new ShutdownStack()) {
            assertSiteIsComplete(open(parts));
        }
    }

    private void assertSiteIsComplete(OpenStore opened) throws IOException {
        SiteState site = new SiteRecord(opened.store()).read();
        assertThat(new SettingsCipher(opened.store(), opened.files().token()::password).decrypt(site.settings()))
                .isEqualTo(Map.of(
                        "site-name", List.of("shop-4711"),
                        "backup-retention", List.of("30"),
                        "etcd-snapshot-retention", List.of("10")));
        assertThat(site.rollout()).extracting(Rollout::phase).isEqualTo(Rollout.Phase.DONE);

        Map<Key, JsonNode> objects = objects(opened);
        JsonNode claim = objects.get(Key.of("/registry/persistentvolumeclaims/shop/receipts"));
        JsonNode volume = objects.get(Key.of(
                "/registry/persistentvolumes/" + claim.at("/spec/volumeName").asString()));
        assertThat(claim.at("/status/phase").asString()).isEqualTo("Bound");
        assertThat(volume.at("/spec/claimRef/uid")).isEqualTo(claim.at("/metadata/uid"));
        assertThat(ReplicatedVolume.of(volume).orElseThrow().record().copies())
                .containsExactly(
                        new Copy("eb32c83de487c9b7", "h1", Copy.State.CURRENT, true),
                        new Copy("408497e3e1282442", "h2", Copy.State.STALE, true));
        assertThat(objects.get(Key.of("/registry/secrets/kube-system/kvorum-replicated-volumes"))
                        .at("/data/key")
                        .asString())
                .as("the key that has signed the records of the copies")
                .isEqualTo("16FeJ05+nm1rasNT1gcgGukSzwXZrHW3ks6VuIISi54=");
    }

    @Test
    void repeatedRestoresNeverReuseARevisionEvenIfTheClockStandsStill() throws Exception {
        unpack("3-sqlite");
        String[] flags = {"--cluster-reset", "--cluster-reset-restore-path=" + directory.resolve("snapshot.db")};

        Revision first = resetAndWrite(flags);
        Revision second = resetAndWrite(flags);

        assertThat(second.value()).isGreaterThan(first.value() + 1_000_000);
    }

    @Test
    void membershipResetSkipsTheRevisionsThatOtherMembersMayHaveServed() throws Exception {
        unpack("3-etcd");

        assertThat(resetAndWrite("--cluster-reset").value()).isGreaterThan(1_000_000);
    }

    private void restoreOnANewHost() throws Exception {
        Path lost = Files.move(directory.resolve("server"), directory.resolve("lost"));
        ServerReset.run(
                config(
                        "--cluster-reset",
                        "--cluster-reset-restore-path=" + directory.resolve("snapshot.db"),
                        "--token=" + Files.readString(lost.resolve("token")).strip()),
                clock,
                _ -> {});
        assertThat(directory.resolve("server/tls/server-ca.key"))
                .hasSameBinaryContentAs(lost.resolve("tls/server-ca.key"));
    }

    private Revision resetAndWrite(String... flags) throws Exception {
        Files.deleteIfExists(directory.resolve("server/db/reset-flag"));
        ServerReset.run(config(flags), InstantSource.fixed(started), _ -> {});
        try (var parts = new ShutdownStack()) {
            OpenStore restored = open(parts);
            assertObjectsAreReadable(restored);
            assertOtherNodesAreMarked(restored.store());
            return changeSettings(restored.store());
        }
    }

    private void assertOtherNodesAreMarked(Store store) {
        var nodes = new RestoredNodes(directory.resolve("server/db/etcd"));
        Key key = Key.of("/registry/minions/h1");
        KeyValue before = get(store, key);
        assertThat(nodes.isPending()).isTrue();

        nodes.mark(store, "h1", NodeState.RESTORED, started);
        assertThat(get(store, key)).isEqualTo(before);
        nodes.mark(store, "new", NodeState.RESTORED, started);

        Node marked = Json.read(get(store, key).value().utf8(), Node.class);
        Node original = Json.read(before.value().utf8(), Node.class);
        assertThat(marked).matches(NodeState::isMissingSinceRestore);
        assertThat(marked.getMetadata()).isEqualTo(original.getMetadata());
        assertThat(marked.getSpec()).isEqualTo(original.getSpec());
        assertThat(nodes.isPending()).isFalse();
    }

    private void unpack(String sample) throws IOException {
        String resource = "stored-data/version-" + sample + ".zip";
        try (var zip = new ZipInputStream(StoredDataTest.class.getResourceAsStream(resource))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    /** Runs the steps of a server's startup that read its data directory, without the API listeners and member discovery. */
    private OpenStore open(ShutdownStack parts) throws InterruptedException {
        ServerConfig config = config();
        var version = new StorageVersion(config.serverDirectory());
        version.rejectNewer();
        new RestoreDirectories(config.serverDirectory(), config.agentDirectory()).finish(clock.instant());
        Optional<SelectedDatastore> sqlite = SelectedDatastore.of(config.datastoreSettings());
        OpenStore opened = sqlite.isPresent() ? openSqlite(config, sqlite.get(), parts) : openEtcd(config, parts);
        version.write();
        return opened;
    }

    private OpenStore openSqlite(ServerConfig config, SelectedDatastore sqlite, ShutdownStack parts)
            throws InterruptedException {
        var datastore = new ExternalDatastore(config, sqlite, config.storeGuard(clock), parts, clock);
        ServerFiles files = datastore.prepare();
        return new OpenStore(datastore.store(), files);
    }

    private OpenStore openEtcd(ServerConfig config, ShutdownStack parts) throws InterruptedException {
        assertThat(StoreOrigin.of(config.serverDirectory(), false)).isEqualTo(StoreOrigin.DISK);
        ServerFiles files = new EmbeddedEtcd(
                        config,
                        config.storeGuard(clock),
                        parts,
                        clock,
                        new StartAttempt(null, () -> {}),
                        new HostRecord(config.dataDir(), "127.0.0.1"))
                .prepare();
        EmbeddedStore store = EmbeddedStoreStartup.open(
                        config.controlPlane(),
                        files.certificates(),
                        files.names(),
                        files.member(),
                        StoreOrigin.DISK,
                        clock)
                .store();
        parts.started("store", store);
        assertThat(EmbeddedStoreStartup.awaitLeader(store, Duration.ofMinutes(1)))
                .isTrue();
        return new OpenStore(store, files);
    }

    private ServerConfig config(String... more) {
        List<String> flags = new ArrayList<>(List.of("--data-dir", directory.toString(), "--node-ip", ADDRESS));
        flags.addAll(List.of(more));
        return ServerConfigReader.read(
                Settings.merge(
                        OptionTable.server(), flags, Map.of(), new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo("h1", () -> "127.0.0.1", () -> "0123abcd"));
    }

    private void assertObjectsAreReadable(OpenStore opened) {
        assertThat(objects(opened).get(SECRET).at("/data/password").binaryValue())
                .asString(UTF_8)
                .isEqualTo("correct-horse");
    }

    /** Decrypts and decodes all API objects, as the API server does. Fails if one is unreadable. */
    private Map<Key, JsonNode> objects(OpenStore opened) {
        ServerFiles files = opened.files();
        try (var encryption = SecretsEncryption.start(
                files.secretsKeys(),
                opened.store(),
                files.token()::password,
                List::of,
                files.member().id().toString(),
                "h1",
                clock)) {
            return read(opened.store(), KeyRange.all(), Revision.ZERO).stream()
                    .filter(item -> item.key().bytes().utf8().matches("/registry/(?!masterleases/|ranges/).+")
                            && !item.value().equals(CHANGED))
                    .collect(Collectors.toMap(
                            KeyValue::key, item -> ObjectFormat.parse(StoredValue.toJson(item, encryption.seal()))));
        }
    }

    private static Revision changeSettings(Store store) {
        var put = new Operation.Put(SETTINGS, CHANGED);
        return store.txn(new Operation.Txn(List.of(), List.of(put), List.of())).revision();
    }

    private static KeyValue get(Store store, Key key) {
        return read(store, KeyRange.single(key), Revision.ZERO).getFirst();
    }

    private static List<KeyValue> read(Store store, KeyRange keys, Revision revision) {
        return store.range(new Operation.Range(keys, revision, 0), Consistency.LINEARIZABLE)
                .answer()
                .items();
    }

    /** Formats an item like a line of {@code expected.txt}. */
    private static String line(KeyValue item) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(item.value().toByteArray());
            return "%s %d %d %s"
                    .formatted(
                            item.key().bytes().utf8(),
                            item.created().value(),
                            item.modified().value(),
                            HexFormat.of().formatHex(hash, 0, 8));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
