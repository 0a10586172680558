package io.kvorum.etcdserver.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.http.Tls;
import io.kvorum.model.TlsRules;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the TLS behaviour of the etcd port with each TLS library, in memory. */
@Tag("slow")
class ServerTlsTest {
    private static final int MAX_STEPS = 1000;

    @TempDir
    private Path directory;

    private CertificateAuthority authority;
    private Identity expired;
    private ReloadableKeyManager serving;

    @BeforeEach
    void makeKeys() {
        Instant longAgo = Instant.now().minus(Duration.ofDays(3000));
        expired = identity(authority("ca", longAgo), "expired");
        authority = authority("ca", Instant.now());
        serving = new ReloadableKeyManager(identity(authority, "first"));
    }

    private CertificateAuthority authority(String name, Instant at) {
        return CertificateAuthority.openOrCreate(directory, name, name, InstantSource.fixed(at));
    }

    private static Identity identity(CertificateAuthority by, String name) {
        return by.issue(LeafProfile.peer(name, List.of("127.0.0.1")));
    }

    private SslContext server(SslProvider provider) {
        return server(provider, TlsRules.STANDARD);
    }

    private SslContext server(SslProvider provider, TlsRules rules) {
        Tls tls = new Tls(serving, Trust.in(authority.chain()), Tls.ClientCertificates.NEEDED, rules);
        return ServerTls.context(tls, provider);
    }

    /** The peer identities and protocols that a handshake negotiated. */
    private record Met(String server, Optional<String> client, String version, String application) {}

    private SSLContext client(@Nullable KeyManager keys) {
        return Trust.clientContext(Trust.in(authority.chain()), keys);
    }

    private Met meet(SslContext context, @Nullable Identity identity, String... versions) throws SSLException {
        return connect(context, client(identity == null ? null : new ReloadableKeyManager(identity)), versions);
    }

    private static Met connect(SslContext context, SSLContext client, String... versions) throws SSLException {
        SSLEngine theirs = client.createSSLEngine("127.0.0.1", 2379);
        theirs.setUseClientMode(true);
        SSLParameters wants = theirs.getSSLParameters();
        wants.setApplicationProtocols(new String[] {"h2"});
        if (versions.length > 0) {
            wants.setProtocols(versions);
        }
        theirs.setSSLParameters(wants);
        SSLEngine ours = context.newEngine(UnpooledByteBufAllocator.DEFAULT);
        try {
            shakeHands(theirs, ours);
            return new Met(
                    name(theirs).orElseThrow(),
                    name(ours),
                    ours.getSession().getProtocol(),
                    theirs.getApplicationProtocol());
        } finally {
            ReferenceCountUtil.release(ours);
        }
    }

    private static Optional<String> name(SSLEngine engine) {
        try {
            X509Certificate leaf = (X509Certificate) engine.getSession().getPeerCertificates()[0];
            return Optional.of(leaf.getSubjectX500Principal().getName());
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    /** Also exchanges one byte, because only then does a TLS 1.3 client learn that its certificate was accepted. */
    private static void shakeHands(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
        ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
        ByteBuffer heard = ByteBuffer.allocate(1 << 16);
        client.beginHandshake();
        server.beginHandshake();
        for (int step = 0; step < MAX_STEPS && heard.position() < 2; step++) {
            speak(client, toServer);
            hear(server, toServer, heard);
            speak(server, toClient);
            hear(client, toClient, heard);
        }
        assertThat(heard.position()).as("bytes that arrived").isGreaterThanOrEqualTo(2);
    }

    private static void speak(SSLEngine engine, ByteBuffer out) throws SSLException {
        runTasks(engine);
        SSLEngineResult.HandshakeStatus status = engine.getHandshakeStatus();
        if (status != SSLEngineResult.HandshakeStatus.NEED_UNWRAP) {
            boolean isDone = status == SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING;
            var _ = engine.wrap(ByteBuffer.wrap(new byte[isDone ? 1 : 0]), out);
        }
    }

    private static void hear(SSLEngine engine, ByteBuffer in, ByteBuffer heard) throws SSLException {
        in.flip();
        int before;
        do {
            before = in.remaining();
            var _ = engine.unwrap(in, heard);
            runTasks(engine);
        } while (in.remaining() < before);
        in.compact();
    }

    private static void runTasks(SSLEngine engine) {
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    @Test
    void nativeLibraryIsAvailableOnSupportedPlatforms() {
        assertThat(OpenSsl.isAvailable())
                .as("%s", OpenSsl.unavailabilityCause())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void clientCertificateIsOptional(SslProvider provider) throws SSLException {
        SslContext context = server(provider);

        assertThat(meet(context, null)).isEqualTo(new Met("CN=first", Optional.empty(), "TLSv1.3", "h2"));
        assertThat(meet(context, identity(authority, "client")))
                .isEqualTo(new Met("CN=first", Optional.of("CN=client"), "TLSv1.3", "h2"));
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void resumedSessionKeepsTheClientIdentity(SslProvider provider) throws SSLException {
        SslContext context = server(provider);

        for (String version : List.of("TLSv1.3", "TLSv1.2")) {
            SSLContext client = client(new ReloadableKeyManager(identity(authority, "client")));
            for (int visit = 1; visit <= 3; visit++) {
                assertThat(connect(context, client, version).client())
                        .as("visit %d by %s", visit, version)
                        .contains("CN=client");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void aClientMayHaveAnRsaKey(SslProvider provider) throws Exception {
        SslContext context = server(provider);
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair keys = generator.generateKeyPair();
        var client =
                new Identity(keys.getPrivate(), authority.certify(LeafProfile.client("with RSA"), keys.getPublic()));

        assertThat(meet(context, client, "TLSv1.3").client()).contains("CN=with RSA");
        assertThat(meet(context, client, "TLSv1.2").client()).contains("CN=with RSA");
    }

    /** Like etcd's clients, these present a certificate only if the server lists its CA. */
    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void bothCasAreTrustedDuringRotation(SslProvider provider) throws Exception {
        KeyManager early = choosy(identity(authority, "early"));
        SSLContext trustsOldAlone = client(early);
        CertificateAuthority.Successor successor = authority.successor("next");
        Path key = Files.writeString(directory.resolve("next.key"), successor.keyPem());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(directory.resolve("next.crt"), successor.certificatesPem());
        authority = authority("next", Instant.now());
        serving.replace(identity(authority, "renewed"));
        SslContext context = server(provider);

        assertThat(connect(context, trustsOldAlone).client()).contains("CN=early");
        assertThat(connect(context, client(early)).client()).contains("CN=early");
        assertThat(connect(context, client(choosy(identity(authority, "late")))).client())
                .contains("CN=late");
    }

    private static KeyManager choosy(Identity identity) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "client", identity.key(), new char[0], identity.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, new char[0]);
        return factory.getKeyManagers()[0];
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void renewedCertificateIsServedToTheNextClient(SslProvider provider) throws SSLException {
        SslContext context = server(provider);
        assertThat(meet(context, null).server()).isEqualTo("CN=first");

        serving.replace(identity(authority, "second"));

        assertThat(meet(context, null).server()).isEqualTo("CN=second");
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void expiredOrUntrustedCertificateIsRejected(SslProvider provider) {
        SslContext context = server(provider);
        Identity foreign = identity(authority("others", Instant.now()), "foreign");

        assertThatThrownBy(() -> meet(context, expired)).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> meet(context, foreign)).isInstanceOf(SSLException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void clientsOfTls12AreServedAndOlderOnesAreNot(SslProvider provider) throws SSLException {
        SslContext context = server(provider);
        Identity client = identity(authority, "client");

        assertThat(meet(context, client, "TLSv1.2").version()).isEqualTo("TLSv1.2");
        SSLEngine engine = context.newEngine(UnpooledByteBufAllocator.DEFAULT);
        assertThat(engine.getEnabledProtocols()).doesNotContain("SSLv3", "TLSv1", "TLSv1.1");
        ReferenceCountUtil.release(engine);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDK", "OPENSSL_REFCNT"})
    void serverCanBeRestrictedToTls13AndSelectedCipherSuites(SslProvider provider) throws SSLException {
        Identity client = identity(authority, "client");
        String suite = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
        // the second one is unknown to BoringSSL
        SslContext choosy = server(provider, TlsRules.of(false, suite + ",TLS_DHE_RSA_WITH_AES_128_GCM_SHA256"));
        SslContext modern = server(provider, TlsRules.of(true, ""));

        assertThat(choosy.cipherSuites()).contains(suite).noneMatch(each -> each.contains("ECDHE_RSA"));
        assertThat(meet(choosy, client, "TLSv1.2").version()).isEqualTo("TLSv1.2");
        assertThat(meet(choosy, client).version()).isEqualTo("TLSv1.3");
        assertThat(meet(modern, client).version()).isEqualTo("TLSv1.3");
        assertThatThrownBy(() -> meet(modern, client, "TLSv1.2")).isInstanceOf(SSLException.class);
    }
}
