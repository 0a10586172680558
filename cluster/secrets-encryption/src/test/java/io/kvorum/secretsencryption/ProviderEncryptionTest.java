package io.kvorum.secretsencryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.http.client.ServerJson;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.OperatorError;
import io.kvorum.secretsencryption.EncryptedCluster.RunningServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProviderEncryptionTest {
    private static final String SECRET = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    private static final String OLD = provider("aesgcm", "old");
    private static final String NEW = provider("secretbox", "new");
    private static final Key KEY = EncryptedCluster.key("a");
    private static final Bytes VALUE = EncryptedCluster.content("a");

    @TempDir
    private Path directory;

    @AutoClose
    private EncryptedCluster cluster;

    @BeforeEach
    void open() {
        cluster = new EncryptedCluster(directory, "aescbc");
    }

    @Test
    void keyEncryptsOnlyAfterAllServersHaveIt() throws IOException {
        cluster.put(Key.of("/kvorum/secrets-encryption-servers/2"), Bytes.utf8("{\"node\":\"h2\",\"hash\":\"\"}"));
        RunningServer first = start("h1", OLD);
        Bytes before = write(first);
        assertThat(before.utf8()).startsWith("k8s:enc:aescbc:v1:aescbckey:");
        assertThatThrownBy(first.providers()::reconcile)
                .hasMessageContaining("not used yet, because it is missing on h2");

        start("h2", OLD.replace("MDEy", "AAAA"));
        assertThat(write(first).utf8()).startsWith("k8s:enc:aescbc:");

        RunningServer second = start("h2", OLD);
        assertThat(second.providers().open(KEY, write(first))).isEqualTo(VALUE);
        assertThat(second.providers().open(KEY, before)).isEqualTo(VALUE);
        assertThat(first.providers().isStale(KEY, () -> before)).isTrue();

        cluster.join(EncryptedCluster.member(3, "h3"));
        assertThat(write(start("h1", OLD)).utf8()).startsWith("k8s:enc:aesgcm:v1:old:");
    }

    @Test
    void reloadKeepsAKeyUntilNoObjectNeedsIt() throws IOException {
        start("h2", OLD + "," + NEW);
        RunningServer server = start("h1", OLD);
        Bytes old = write(server);

        configure("h1", secrets(NEW));
        assertThatThrownBy(server.providers()::reload)
                .hasMessageContaining("cannot decrypt /registry/secrets/default/a");
        configure("h1", secrets(NEW + "," + OLD));
        server.providers().reload();
        assertThat(write(server).utf8()).startsWith("k8s:enc:secretbox:v1:new:");

        configure("h1", secrets(NEW));
        server.providers().reload();
        server.reports().look();
        server.providers().reconcile();
        assertThat(server.providers().open(KEY, old)).isEqualTo(VALUE);
        assertThat(write(start("h2", OLD + "," + NEW)).utf8()).startsWith("k8s:enc:secretbox:");
    }

    @Test
    void serverStartsWithoutTheFileOnlyAfterDecryption() throws IOException {
        start("h2", OLD);
        Bytes encrypted = write(start("h1", OLD));
        Files.delete(directory.resolve("h2/providers.yaml"));
        assertThatThrownBy(() -> cluster.start("h2")).hasMessageContaining("encryption-provider-config is not set");

        RunningServer decrypting = start("h1", "{identity: {}}," + OLD);
        assertThat(decrypting.providers().isStale(KEY, () -> encrypted)).isTrue();
        write(decrypting);
        assertThat(cluster.readBy(cluster.start("h2"))).containsExactly(VALUE);
    }

    @Test
    void dataOfK3sNeedsItsKey() throws IOException {
        Bytes encrypted = writeAsK3s();

        assertThatThrownBy(() -> cluster.start("h1")).hasMessageContaining("encryption-provider-config is not set");
        assertThatThrownBy(() -> start("h1", OLD.replace("MDEy", "AAAA"))).hasMessageContaining("lacks its key");
        assertThat(start("h1", OLD).providers().open(KEY, encrypted)).isEqualTo(VALUE);
        assertThatThrownBy(() -> start("h2", NEW)).hasMessageContaining("lacks its key");
        Files.delete(directory.resolve("h2/providers.yaml"));
        assertThatThrownBy(() -> cluster.start("h2")).hasMessageContaining("encryption-provider-config is not set");
    }

    @Test
    void lossOfTheKeysOfK3sIsAcceptedOnce() throws IOException {
        Bytes encrypted = writeAsK3s();
        Path marker = Files.createFile(directory.resolve("h1/" + ProviderEncryption.KEYS_LOST));
        start("h1", "{identity: {}}").providers().reconcile();
        Files.delete(marker);

        assertThat(cluster.start("h1").providers().open(KEY, encrypted)).isEqualTo(encrypted);
    }

    @Test
    void joiningServerNeedsTheSharedKeys() throws IOException {
        start("h2", OLD);
        RunningServer server = start("h1", NEW + "," + OLD);
        write(server);
        EncryptionStatus status =
                ServerJson.read(ServerJson.write(server.endpoint().status()), EncryptionStatus.class);
        var check = new ProviderJoinCheck(new ProviderArguments(Optional.of(configure("h2", secrets(OLD))), false));
        check.checkStatus(status);

        configure("h2", secrets(OLD.replace("MDEy", "AAAA")));
        assertThatThrownBy(() -> check.checkStatus(status)).hasMessageContainingAll("aesgcm old", "lacks that key");
        assertThatThrownBy(() -> new ProviderJoinCheck(ProviderArguments.NONE).checkStatus(status))
                .hasMessageContaining("is not set");
    }

    @Test
    void snapshotReaderUsesTheFile() throws IOException {
        start("h2", OLD);
        Bytes encrypted = write(start("h1", OLD));
        new EncryptionFiles(directory).recordProviderFile(Optional.of(directory.resolve("h1/providers.yaml")));

        SnapshotSecrets snapshot = SnapshotSecrets.of(List.of(), "", directory);
        assertThat(snapshot.open(KEY, encrypted)).contains(VALUE);
        assertThat(snapshot.open(EncryptedCluster.key("other"), encrypted)).isEmpty();
    }

    @Test
    void aesGcmValueOfKubeApiserverIsDecrypted() {
        byte[] stored = Base64.getDecoder()
                .decode("azhzOmVuYzphZXNnY206djE6YTqcz8O202yEVVs0bNAMP2lizLYbHZnbsjJh0/nJ8yL+myT8vCY5g4t4"
                        + "SxZsW5r+0ptk+HL5VHOX6e7ZiWK47RaGgpGirBZWp4zo1M61Kbk5fISWh/1O0w5ESaPi4MqFA6Di98TK"
                        + "gsEE44QgdsTN6pgTGY/A+rOyQ+RNRI1b3w==");

        assertThat(new ProviderKey("aesgcm", "a", SECRET)
                        .decrypt(Key.of("/registry/serviceaccounts/up/s"), Bytes.wrap(stored))
                        .orElseThrow()
                        .utf8())
                .contains("ServiceAccount");
    }

    @Test
    void firstMatchingRuleSelectsTheKey() throws IOException {
        ProviderFile file = ProviderFile.read(configure("h1", """
                {resources: [events], providers: [{identity: {}}]},
                 {resources: [nodes, services, '*.apps', tills.shop.example], providers: [%s]},
                 {resources: ['*.*'], providers: [%s]}""".formatted(OLD, NEW)));
        Function<String, String> writers =
                key -> file.writers(Key.of("/registry/" + key)).toString();

        assertThat(Stream.of("events/a/b", "namespaces/kube-system").map(writers))
                .containsOnly("[]");
        assertThat(Stream.of("minions/a", "services/specs/a/b", "deployments/a/b", "shop.example/tills/a")
                        .map(writers))
                .containsOnly("[aesgcm old]");
        assertThat(Stream.of("services/endpoints/a/b", "shop.example/carts/a/b").map(writers))
                .containsOnly("[secretbox new]");
    }

    @Test
    void invalidFileIsRejectedWithoutQuotingSecrets() {
        for (String rules : List.of(
                "",
                secrets(""),
                secrets("{kms: {}}"),
                secrets(OLD.replace("MDEy", "")),
                secrets(OLD + "}"),
                secrets(OLD).replace("secrets", "Secrets"),
                secrets(OLD).replace("secrets", "'*.'") + "," + secrets(NEW))) {
            assertThatThrownBy(() -> ProviderFile.read(configure("h1", rules)))
                    .isInstanceOf(OperatorError.class)
                    .hasMessageNotContaining("NkZWY");
        }
    }

    private static String provider(String type, String name) {
        return "{%s: {keys: [{name: %s, secret: '%s'}]}}".formatted(type, name, SECRET);
    }

    private static String secrets(String providers) {
        return "{resources: [secrets], providers: [%s]}".formatted(providers);
    }

    private Path configure(String server, String rules) throws IOException {
        return Files.writeString(
                directory.resolve(server + "/providers.yaml"),
                "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: [%s]"
                        .formatted(rules));
    }

    private RunningServer start(String server, String providers) throws IOException {
        configure(server, secrets(providers));
        return cluster.start(server);
    }

    private Bytes writeAsK3s() {
        Bytes stored = new ProviderKey("aesgcm", "old", SECRET).encrypt(KEY, VALUE, new Random(1));
        cluster.put(KEY, stored);
        return stored;
    }

    private Bytes write(RunningServer server) {
        Bytes stored = server.providers().seal(KEY, VALUE).value();
        cluster.put(KEY, stored);
        return stored;
    }
}
