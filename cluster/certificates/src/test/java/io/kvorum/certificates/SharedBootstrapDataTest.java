package io.kvorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.store.testing.SingleMemberLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedBootstrapDataTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final String AUTHORITY = "tls/server-ca.crt";

    @TempDir
    private Path directory;

    private EmbeddedStore store;
    private Path first;
    private Path second;

    @BeforeEach
    void anEmptyDatastore() {
        store = EmbeddedStore.open(EngineConfig.in(directory.resolve("store")), new SingleMemberLog(), () -> NOW);
        first = directory.resolve("first");
        second = directory.resolve("second");
    }

    @AfterEach
    void close() {
        store.close();
    }

    private SharedBootstrapData keysAt(Path server) {
        return new SharedBootstrapData(store, server, server.resolve("agent"));
    }

    private static void makeKeys(Path server) {
        ServerCertificates.open(server.resolve("tls"), InstantSource.fixed(NOW));
    }

    private void beginAtFirst() {
        assertThat(keysAt(first).take("secret", NOW)).isFalse();
        makeKeys(first);
        assertThat(keysAt(first).put("secret")).isTrue();
    }

    @Test
    void theSecondServerStartsWithTheKeysOfTheFirst() throws IOException {
        beginAtFirst();

        assertThat(keysAt(second).take("secret", NOW)).isTrue();

        assertThat(second.resolve(AUTHORITY)).hasSameTextualContentAs(first.resolve(AUTHORITY));
        assertThat(second.resolve("tls/service.key")).hasSameTextualContentAs(first.resolve("tls/service.key"));
    }

    @Test
    void aWrongOrMissingTokenIsRejectedAndTheDiskIsUnchanged() {
        beginAtFirst();

        assertThatThrownBy(() -> keysAt(second).take("wrong", NOW))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("a different token");
        assertThatThrownBy(() -> keysAt(second).take(null, NOW))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("already contains a cluster");
        assertThat(second).doesNotExist();
    }

    @Test
    void ofTwoConcurrentServersOneWritesItsKeysAndTheOtherReadsThem() throws IOException {
        assertThat(keysAt(second).take("secret", NOW)).isFalse();
        makeKeys(second);
        beginAtFirst();

        assertThat(keysAt(second).put("secret")).isFalse();
        assertThat(keysAt(second).take("secret", NOW)).isTrue();

        assertThat(second.resolve(AUTHORITY)).hasSameTextualContentAs(first.resolve(AUTHORITY));
        assertThat(second.resolve("tls-" + NOW.getEpochSecond())).isDirectory();
    }

    @Test
    void ofTwoConcurrentServersWithDifferentTokensOneIsRejected() {
        assertThat(keysAt(second).take(null, NOW)).isFalse();
        makeKeys(second);
        beginAtFirst();

        assertThat(keysAt(second).put("another")).isFalse();
        assertThatThrownBy(() -> keysAt(second).take("another", NOW))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("a different token");
    }

    @Test
    void aServerWithTheSameKeysKeepsItsFiles() throws IOException {
        beginAtFirst();
        var before = Files.getLastModifiedTime(first.resolve(AUTHORITY));

        assertThat(keysAt(first).take("secret", NOW)).isTrue();

        assertThat(Files.getLastModifiedTime(first.resolve(AUTHORITY))).isEqualTo(before);
        assertThat(first.resolve("tls-" + NOW.getEpochSecond())).doesNotExist();
    }

    @Test
    void configuredTokenReplacesTheStoredOneAfterARotationWhileTheServerWasDown() throws IOException {
        beginAtFirst();
        Files.createDirectories(second);
        Files.writeString(second.resolve("token"), "old\n");

        assertThat(keysAt(second).take("secret", NOW)).isTrue();

        assertThat(second.resolve("token")).doesNotExist();
    }

    @Test
    void casMissingFromTheDatastoreAreUnchanged() throws IOException {
        Files.createDirectories(first);
        makeKeys(first);
        Files.delete(first.resolve("tls/etcd/server-ca.crt"));
        Files.delete(first.resolve("tls/etcd/server-ca.key"));
        assertThat(keysAt(first).put("secret")).isTrue();
        makeKeys(first);
        String made = Files.readString(first.resolve("tls/etcd/server-ca.crt"));

        assertThat(keysAt(first).take("secret", NOW)).isTrue();

        assertThat(first.resolve("tls/etcd/server-ca.crt")).hasContent(made);
        assertThat(first.resolve("tls-" + NOW.getEpochSecond())).doesNotExist();
    }
}
