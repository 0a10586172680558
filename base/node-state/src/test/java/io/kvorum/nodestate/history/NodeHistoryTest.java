package io.kvorum.nodestate.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.revocation.NodeBinding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeHistoryTest {
    @TempDir
    Path dataDir;

    @ParameterizedTest
    @CsvSource({
        "New,      server/manifests/a.yaml server/tls/server-ca.crt agent/images/a.tar",
        "Agent,    agent/client-kubelet.crt",
        "Agent,    agent/containerd/io.containerd.metadata.v1.bolt/meta.db",
        "Unbound,  server/token agent/client-kubelet.crt",
        "Unbound,  server/db/state.db",
        "Unbound,  server/db/etcd/member/wal/log",
        "Unbound,  server/token server/served=etcd server/tls/serving-kube-apiserver.crt",
        "Unbound,  server/token server/served=endpoint server/db/server/cluster-id",
        "Served,   server/served=sqlite server/db/state.db",
        "Served,   server/served=damaged server/db/state.db",
        "Served,   server/tls/serving-kube-apiserver.crt server/db/state.db",
        "Served,   server/db/etcd/has-voted server/db/etcd/member/wal/log",
        "Served,   server/db/server/datastore",
        "DataLost, server/served=sqlite",
        "DataLost, server/served=endpoint",
        "DataLost, server/served",
        "DataLost, server/cluster",
        "DataLost, server/cluster server/db/server/datastore",
        "DataLost, server/db/etcd/has-voted server/db/etcd/member/state/current",
        "DataLost, server/tls/serving-kube-apiserver.crt"
    })
    void filesDetermineTheHistory(String expected, String files) throws IOException {
        for (String entry : files.split(" ", -1)) {
            String[] pathAndText = (entry + "=").split("=", -1);
            write(pathAndText[0], pathAndText[1]);
        }

        assertThat(NodeHistory.ofServer(dataDir).getClass().getSimpleName()).isEqualTo(expected);
    }

    @Test
    void readingWritesNothing() {
        assertThat(NodeHistory.ofAgent(dataDir))
                .isEqualTo(new NodeHistory.New(new NodeIdentity(Optional.empty(), Optional.empty(), false)));
        assertThat(dataDir).isEmptyDirectory();
    }

    @Test
    void onlyTheSelectedSqliteFileIsLocalData() throws IOException {
        write("server/db/state.db", "");
        write("other.db", "");

        assertThat(NodeHistory.ofServer(dataDir, Optional.empty()).data().holdsCluster())
                .isFalse();
        assertThat(NodeHistory.ofServer(dataDir, Optional.of(dataDir.resolve("other.db")))
                        .data()
                        .holdsCluster())
                .isTrue();
    }

    @Test
    void clusterIsThatOfTheRoleInWhichTheNodeStarts() throws IOException {
        write("server/tls/server-ca.crt", "served");
        assertThat(NodeHistory.ofAgent(dataDir).identity().serverCa()).contains("served");

        write("agent/server-ca.crt", "joined");
        assertThat(NodeHistory.ofAgent(dataDir).identity().serverCa()).contains("joined");
        assertThat(NodeHistory.ofServer(dataDir).identity().serverCa()).contains("served");
    }

    @Test
    void nodeWithoutARecordHasTheNameOfAnIntactCertificate() throws IOException {
        var certificates = ServerCertificates.open(NodeFile.TLS.in(dataDir), InstantSource.system());
        var _ = certificates.kubelet(new NodeBinding("till", ""), NodeFile.AGENT.in(dataDir));
        assertThat(name()).contains("till");

        var _ = certificates.kubeletServing("till", List.of("10.0.0.1"), NodeFile.AGENT.in(dataDir));
        damageName(NodeFile.KUBELET_CLIENT_CERTIFICATE);
        assertThat(name()).contains("till");

        damageName(NodeFile.KUBELET_SERVING_CERTIFICATE);
        assertThat(name()).isEmpty();
    }

    @Test
    void copyLosesTheNameUnderWhichItWasRefused() throws IOException {
        NodeRecord.in(dataDir, NodeFile.NODE_NAME).write("till");
        write("agent/is-copy", "00000000000000aa\n");
        assertThat(name()).contains("till");

        write("agent/is-copy", "till\n");
        assertThat(name()).isEmpty();
    }

    private Optional<String> name() {
        return NodeHistory.ofServer(dataDir).identity().name();
    }

    /** Flips a bit of the name, and leaves a certificate that still parses. */
    private void damageName(NodeFile certificate) throws IOException {
        String pem = Files.readString(certificate.in(dataDir));
        String body = pem.split("-----", -1)[2];
        String der = new String(Base64.getMimeDecoder().decode(body), StandardCharsets.ISO_8859_1);
        String damaged = Base64.getMimeEncoder()
                .encodeToString(der.replace("till", "tilm").getBytes(StandardCharsets.ISO_8859_1));
        Files.writeString(certificate.in(dataDir), pem.replace(body, "\n" + damaged + "\n"));
    }

    private void write(String path, String text) throws IOException {
        Path file = dataDir.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
