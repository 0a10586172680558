package io.kvorum.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.pki.InsecureTrustManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;

class PeerClientTest {
    @Test
    void requestKeepsTheDefaultSocketFactoryOfTheProcess() throws IOException {
        SSLSocketFactory before = HttpsURLConnection.getDefaultSSLSocketFactory();
        try (var closedPort = new Socket()) {
            closedPort.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            var client = new PeerClient(
                    () -> Trust.clientContext(new InsecureTrustManager(), null), closedPort.getLocalPort());

            assertThatThrownBy(() -> client.report("127.0.0.1")).isInstanceOf(IOException.class);
        }

        assertThat(HttpsURLConnection.getDefaultSSLSocketFactory()).isSameAs(before);
    }
}
