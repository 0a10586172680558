package io.kvorum.pki;

import io.kvorum.model.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The token with which a node joins: {@code K10<hash of the CA>::<user>:<password>}, {@code K10<hash>::<id>.<secret>} for a bootstrap
 * token, or the short form, which is only the part after {@code ::}.
 *
 * @param caHash 64 hex digits; null in the short form, which trusts any server
 * @param user {@code server} or {@code node}; empty for a bootstrap token
 * @param password for a bootstrap token the whole {@code <id>.<secret>}
 */
public record ServerToken(@Nullable String caHash, String user, String password) {
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final Pattern SECURE = Pattern.compile("K10([0-9a-fA-F]{64})::([^:]*):(.+)");
    private static final Pattern SECURE_BOOTSTRAP =
            Pattern.compile("K10([0-9a-fA-F]{64})::([a-z0-9]{6}\\.[a-z0-9]{16})");
    private static final Pattern BOOTSTRAP = Pattern.compile("[a-z0-9]{6}\\.[a-z0-9]{16}");

    public static ServerToken parse(String text) {
        String stripped = text.strip();
        var secure = SECURE.matcher(stripped);
        if (secure.matches()) {
            return new ServerToken(secure.group(1), secure.group(2), secure.group(3));
        }
        var bootstrap = SECURE_BOOTSTRAP.matcher(stripped);
        if (bootstrap.matches()) {
            return new ServerToken(bootstrap.group(1), "", bootstrap.group(2));
        }
        if (stripped.startsWith("K10")) {
            throw new PkiException(
                    "the token starts with K10 but is not K10<64 hex digits>::<user>:<password>; copy the complete "
                            + "token from server/token of a running server");
        }
        if (stripped.isBlank() || stripped.contains("::")) {
            throw new PkiException("the token is neither a password nor K10<64 hex digits>::<user>:<password>");
        }
        return new ServerToken(null, BOOTSTRAP.matcher(stripped).matches() ? "" : "server", stripped);
    }

    /** Generates a random password of 32 hex digits. */
    public static String newPassword() {
        byte[] random = new byte[16];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /**
     * Returns the hash that pins a CA: the SHA-256 of its PEM file or, for a bundle, of the DER-encoded root that the first certificate
     * chains to.
     */
    public static String hash(String caPem) {
        byte[] hashed = caPem.getBytes(StandardCharsets.UTF_8);
        if (caPem.indexOf(BEGIN) != caPem.lastIndexOf(BEGIN)) {
            hashed = rootOf(Pem.certificatesIn(caPem)).orElse(hashed);
        }
        return Sha256.hex(hashed);
    }

    private static Optional<byte[]> rootOf(List<X509Certificate> bundle) {
        X509Certificate current = bundle.getFirst();
        for (int steps = 0; steps < bundle.size(); steps++) {
            X509Certificate child = current;
            Optional<X509Certificate> issuer = bundle.stream()
                    .skip(1)
                    .filter(candidate -> Trust.isSignedBy(child, candidate))
                    .findFirst();
            if (issuer.isEmpty()) {
                return Optional.empty();
            }
            current = issuer.get();
            if (Trust.isSignedBy(current, current)) {
                return Optional.of(der(current));
            }
        }
        return Optional.empty();
    }

    private static byte[] der(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new PkiException("cannot encode " + certificate.getSubjectX500Principal(), e);
        }
    }

    /** Returns true if this is a bootstrap token, which is sent as a bearer token. */
    public boolean isBootstrap() {
        return user.isEmpty();
    }

    /** Returns the same secret with another user name: K3s servers join as {@code server} and fetch node files as {@code node}. */
    public ServerToken as(String otherUser) {
        return isBootstrap() ? this : new ServerToken(caHash, otherUser, password);
    }

    /** Returns the value for the HTTP Authorization header. */
    public String authorization() {
        if (isBootstrap()) {
            return "Bearer " + password;
        }
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    /** Returns the secure token format, which is written to files and shown to users. */
    public String secureForm() {
        if (caHash == null) {
            throw new IllegalStateException("a token without the CA's hash has no secure form");
        }
        return "K10" + caHash + "::" + (isBootstrap() ? password : user + ":" + password);
    }

    /** Compares the passwords in constant time. */
    public boolean hasPassword(String other) {
        return MessageDigest.isEqual(password.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    /** Hides the password. */
    @Override
    public String toString() {
        return "ServerToken[user=" + user + "]";
    }
}
