package io.kvorum.certificates;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** A single-server cluster: its data directory, certificates and store. */
final class SingleServer implements AutoCloseable {
    private static final String CA = "-----BEGIN CERTIFICATE-----\n";

    final Path directory;
    final EmbeddedStore store;

    SingleServer(Path directory) {
        this.directory = directory;
        var clock = InstantSource.fixed(Instant.parse("2026-03-01T12:00:00Z"));
        store = EmbeddedStore.open(EngineConfig.in(directory.resolve("store")), new SingleMemberLog(), clock);
        ServerCertificates.open(directory.resolve("tls"), clock);
    }

    /** Starts the server with this password configured, and returns the token that it uses. */
    ServerToken startWith(String password) {
        return TokenFiles.ensure(directory, password, CA);
    }

    /** The token with this password, regardless of the server's files. */
    static ServerToken token(String password) {
        return new ServerToken(ServerToken.hash(CA), "server", password);
    }

    TokenRotation rotation(ServerToken token) {
        return new TokenRotation(directory, store, List::of, token);
    }

    @Override
    public void close() {
        store.close();
    }
}
