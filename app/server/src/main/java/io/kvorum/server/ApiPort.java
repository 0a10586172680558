package io.kvorum.server;

import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.model.ShutdownStack;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.ServerPorts;
import io.kvorum.server.store.ServerStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A server's HTTPS port, which a temporary listener may hold until the server listens. Used by one thread. */
final class ApiPort {
    /** Time for in-flight requests to finish when the server stops. */
    private static final Duration DRAIN = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final ShutdownStack parts;
    private final TrafficHandover handover;
    private final ShutdownStack temporaryListener = new ShutdownStack();

    ApiPort(ServerConfig config, @Nullable HttpsServer holder, ShutdownStack parts, TrafficHandover handover) {
        this.config = config;
        this.parts = parts;
        this.handover = handover;
        if (holder != null) {
            temporaryListener.started("temporary listener", () -> holder.stop(Duration.ZERO));
        }
    }

    HttpsServer listen(
            ServerStore store, ServerCertificates certificates, ReloadableKeyManager keys, Endpoint endpoint) {
        release();
        var server = new HttpsServer(
                HttpConfig.listeningOn(ServerPorts.listen(config.listener())),
                new Tls(
                        keys,
                        Trust.in(certificates.clientAuthorities()),
                        ClientCertificates.WANTED,
                        config.controlPlane().apiTls()),
                endpoint);
        server.start();
        handover.add(server);
        store.onMemberStop(server::rejectNew);
        parts.started("HTTPS listener", () -> server.stop(DRAIN));
        return server;
    }

    /** Stops the temporary listener, if it still runs. */
    void release() {
        temporaryListener.close();
    }
}
