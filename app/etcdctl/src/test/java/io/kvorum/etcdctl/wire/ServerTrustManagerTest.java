package io.kvorum.etcdctl.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.ReloadableKeyManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerTrustManagerTest {
    private static final List<String> NAMES = List.of("127.0.0.1", "etcd.example", "*.shop.example", "etcd1");

    @TempDir
    private Path directory;

    private CertificateAuthority authority;

    @BeforeEach
    void makeAuthority() {
        authority = CertificateAuthority.openOrCreate(directory, "ca", "etcd-server-ca", InstantSource.system());
    }

    @Test
    void aServerIsTrustedForEachNameAndWildcardOfItsCertificate() {
        Identity server = authority.issue(LeafProfile.server("etcd", NAMES));

        for (String dialled : List.of("127.0.0.1", "etcd.example", "ETCD.example", "till.shop.example", "etcd1")) {
            assertThatCode(() -> connect(dialled, server)).as(dialled).doesNotThrowAnyException();
        }
    }

    @Test
    void aServerWithAnotherNameOrCaIsRejected() {
        Identity server = authority.issue(LeafProfile.server("etcd", NAMES));
        Identity foreign = CertificateAuthority.openOrCreate(directory, "other", "other-ca", InstantSource.system())
                .issue(LeafProfile.server("etcd", NAMES));

        for (String dialled : List.of("127.0.0.2", "example", "etcd2")) {
            assertThatThrownBy(() -> connect(dialled, server)).as(dialled).isInstanceOf(SSLException.class);
        }
        assertThatThrownBy(() -> connect("etcd.example", foreign)).isInstanceOf(SSLException.class);
    }

    @Test
    void onlyAnExactNameSkipsTheJdkHostNameCheck() throws Exception {
        var server = authority.issue(LeafProfile.server("etcd", NAMES)).certificate();

        assertThat(ServerTrustManager.holds(server, "127.0.0.1")).isTrue();
        assertThat(ServerTrustManager.holds(server, "etcd.example")).isTrue();
        assertThat(ServerTrustManager.holds(server, "till.shop.example")).isFalse();
        assertThat(ServerTrustManager.holds(server, "")).isFalse();
    }

    /** Runs a TLS handshake with a loopback server as if the name resolved to it. */
    private void connect(String dialled, Identity identity) throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {new ReloadableKeyManager(identity)}, null, null);
        try (ServerSocket listener =
                context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> answer(listener));
            var plain = new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort());
            try (var socket = (SSLSocket) TlsFiles.read(settings())
                    .context()
                    .getSocketFactory()
                    .createSocket(plain, dialled, listener.getLocalPort(), true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.startHandshake();
            }
        }
    }

    private static void answer(ServerSocket listener) {
        try (var socket = (SSLSocket) listener.accept()) {
            socket.startHandshake();
        } catch (IOException rejected) {
            // the client reports it too
        }
    }

    private ConnectionSettings settings() {
        Duration timeout = Duration.ofMinutes(1);
        String authorities = directory.resolve("ca.crt").toString();
        return new ConnectionSettings(
                List.of(), authorities, "", "", false, true, timeout, timeout, timeout, timeout, Credentials.NONE);
    }
}
