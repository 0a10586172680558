package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoleFlagsTest {
    private static final String ETCD_ONLY =
            "--cluster-init --disable-apiserver --disable-scheduler --disable-controller-manager --node-external-ip=192.0.2.1";

    @TempDir
    Path dataDir;

    @Test
    void flagsApplyToAServerThatIsAMemberAlready() throws IOException {
        createMember();

        assertApplied(read(ETCD_ONLY));
    }

    @Test
    void aMemberIgnoresDisableEtcd() throws IOException {
        String flags = "--disable-etcd --server=https://10.0.0.2:6443 --token=t";
        assertThat(read(flags).roles().usesRemoteEtcd()).isTrue();

        createMember();
        assertThat(read(flags).roles().usesRemoteEtcd()).isFalse();
    }

    @Test
    void aWitnessMustJoinEmbeddedEtcd() {
        assertThatThrownBy(() -> read("--witness --disable-etcd --datastore-endpoint=postgres://db/k3s"))
                .hasMessageContainingAll("needs --server", "needs embedded etcd", "cannot be combined");
    }

    private static void assertApplied(ServerConfig config) {
        assertThat(config.roles()).isEqualTo(new ServerRoles(false, false, false, Set.of()));
        assertThat(config.listener().advertiseAddress()).isEqualTo("192.0.2.1");
    }

    private void createMember() throws IOException {
        for (String name : List.of("tls/serving-kube-apiserver.crt", "db/etcd/member-id", "db/etcd/member/data.mdb")) {
            Path file = dataDir.resolve("server").resolve(name);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
    }

    private ServerConfig read(String flags) {
        return ConfigFixture.read(dataDir, flags);
    }
}
