package io.kvorum.server;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.ServerPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Responds with 503 on the API port while this server migrates to embedded etcd, so that clients such as kubectl retry. Thread-safe. */
final class UnavailableApi implements Endpoint {
    private static final byte[] STATUS = """
            {"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","reason":"ServiceUnavailable","code":503,\
            "message":"this server is migrating from SQLite to embedded etcd; retry shortly"}
            """.getBytes(StandardCharsets.UTF_8);

    /**
     * Listens on the API port until it is closed.
     *
     * @throws io.kvorum.http.BindFailed if the port is in use
     */
    static HttpsServer open(ServerConfig config) {
        Path directory = NodeFile.TLS.inServer(config.serverDirectory());
        var identity = new Identity(
                Pem.privateKey(directory.resolve("serving-kube-apiserver.key")),
                Pem.certificates(directory.resolve("serving-kube-apiserver.crt")));
        var server = new HttpsServer(
                HttpConfig.listeningOn(ServerPorts.listen(config.listener())),
                new Tls(
                        new ReloadableKeyManager(identity),
                        Trust.in(identity.chain()),
                        ClientCertificates.NONE,
                        config.controlPlane().apiTls()),
                new UnavailableApi());
        server.start();
        return server;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        exchange.responseHeaders().set("Retry-After", "1");
        exchange.respond(503, "application/json", STATUS);
    }
}
