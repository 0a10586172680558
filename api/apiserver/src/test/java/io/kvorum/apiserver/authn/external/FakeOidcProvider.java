package io.kvorum.apiserver.authn.external;

import io.kvorum.http.Exchange;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A small OpenID Connect provider on loopback, with its own CA. It signs with the JDK and shares no code with Kvorum. */
public final class FakeOidcProvider implements AutoCloseable {
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    /** The number of key fetches. */
    public final AtomicInteger fetched = new AtomicInteger();

    private final Path authorities;
    private final CertificateAuthority authority;
    private final int port;
    private HttpsServer server;
    private volatile KeyPair key;
    private volatile String keyId;

    public FakeOidcProvider(Path directory) throws Exception {
        authority = CertificateAuthority.openOrCreate(directory, "issuer-ca", "issuer-ca", InstantSource.system());
        authorities = Files.writeString(directory.resolve("issuer-authorities.pem"), Pem.encode(authority.chain()));
        changeKey();
        server = start(0);
        port = server.addresses().getFirst().getPort();
    }

    private HttpsServer start(int at) {
        HttpsServer https = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", at)),
                new Tls(
                        new ReloadableKeyManager(authority.issue(LeafProfile.server("issuer", List.of("127.0.0.1")))),
                        Trust.in(authority.chain()),
                        ClientCertificates.WANTED),
                this::handle);
        https.start();
        return https;
    }

    public String url() {
        return "https://127.0.0.1:" + port;
    }

    /** The file for {@code oidc-ca-file}. */
    public Path authorities() {
        return authorities;
    }

    /** From now on it signs with another key, and publishes no other. */
    public void changeKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        key = generator.generateKeyPair();
        keyId = "key-" + Long.toHexString(key.getPublic().hashCode());
    }

    public void stop() {
        server.stop(Duration.ZERO);
    }

    public void restart() {
        server = start(port);
    }

    private void handle(Exchange exchange) throws IOException {
        String answer;
        if (exchange.path().equals("/.well-known/openid-configuration")) {
            answer = "{'issuer':'%1$s','jwks_uri':'%1$s/keys'}".formatted(url());
        } else {
            fetched.incrementAndGet();
            RSAPublicKey published = (RSAPublicKey) key.getPublic();
            answer = "{'keys':[{'kty':'OKP','crv':'Ed25519','x':'AA'},{'kty':'RSA','kid':'%s','n':'%s','e':'%s'}]}"
                    .formatted(keyId, number(published.getModulus()), number(published.getPublicExponent()));
        }
        exchange.respond(200, "application/json", answer.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static String number(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return BASE64.encodeToString(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    /**
     * A token for the client {@code kube} that is good for an hour.
     *
     * @param claims further ones; single quotes stand for double ones
     */
    public String token(String claims) throws GeneralSecurityException {
        return token("kube", Instant.now().plusSeconds(3600), claims);
    }

    public String token(String audience, Instant expiry, String claims) throws GeneralSecurityException {
        String header = "{'alg':'RS256','kid':'%s'}".formatted(keyId);
        String payload = "{'iss':'%s','aud':'%s','exp':%d%s}"
                .formatted(url(), audience, expiry.getEpochSecond(), claims.isEmpty() ? "" : "," + claims);
        String signed = encoded(header) + "." + encoded(payload);
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(key.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.US_ASCII));
        return signed + "." + BASE64.encodeToString(signature.sign());
    }

    private static String encoded(String json) {
        return BASE64.encodeToString(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        stop();
    }
}
