package io.kvorum.e2e.datastore;

import io.kvorum.e2e.fixture.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The etcd data of a one-server K3s, created without Kvorum's code: CAs from OpenSSL in K3s's formats, and bootstrap data encrypted with
 * the token. Not thread-safe.
 */
final class K3sCluster {
    static final String PASSWORD = "a-password-of-k3s";

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int ROUNDS = 4096;
    private static final int NONCE_BYTES = 12;
    private static final int KEY_BYTES = 32;

    private final Shell shell = new Shell();
    private final Path directory;
    /** Keyed by K3s's names. */
    private final Map<String, Path> files = new TreeMap<>();

    K3sCluster(Path directory) {
        this.directory = directory;
        authority("Server");
        authority("Client");
        authority("RequestHeader");
        authority("ETCDServer");
        authority("ETCDPeer");
        files.put("ServiceKey", directory.resolve("service.key"));
        openssl("genrsa", "-traditional", "-out", file("ServiceKey"), "2048");
        files.put("IPSECKey", write("ipsec.psk", "0123456789abcdef"));
        files.put(
                "PasswdFile",
                write("passwd", PASSWORD + ",node,node,k3s:agent\n" + PASSWORD + ",server,server,k3s:server\n"));
    }

    private void authority(String name) {
        files.put(name + "CA", directory.resolve(name + ".crt"));
        files.put(name + "CAKey", directory.resolve(name + ".key"));
        openssl("ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", file(name + "CAKey"));
        openssl(
                "req",
                "-x509",
                "-new",
                "-key",
                file(name + "CAKey"),
                "-out",
                file(name + "CA"),
                "-days",
                "3650",
                "-subj",
                "/CN=k3s-" + name.toLowerCase(Locale.ROOT) + "-ca@1700000000",
                "-addext",
                "keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign");
    }

    private String openssl(String... arguments) {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments));
        return shell.run(LIMIT, command).expectSuccess();
    }

    private Path write(String name, String text) {
        try {
            return Files.writeString(directory.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The path of what K3s calls so. */
    String file(String name) {
        return Objects.requireNonNull(files.get(name), name).toString();
    }

    String content(String name) throws IOException {
        return Files.readString(Path.of(file(name)));
    }

    /** The token in its secure format, with the hash of the CA. */
    String token() throws IOException {
        return "K10%s::server:%s".formatted(sha256(Files.readAllBytes(Path.of(file("ServerCA")))), PASSWORD);
    }

    /** The etcd key of the bootstrap data, which is derived from the token's password. */
    static String bootstrapKey(String password) {
        return "/bootstrap/" + sha256(password.getBytes(StandardCharsets.UTF_8)).substring(0, 12);
    }

    /** All files in one encrypted document: a salt, and the AES-GCM ciphertext under a key derived from the password and the salt. */
    String bootstrapData() throws IOException, GeneralSecurityException {
        var document = new StringBuilder();
        for (Map.Entry<String, Path> each : files.entrySet()) {
            document.append(document.isEmpty() ? "{" : ",")
                    .append("\"%s\":{\"Timestamp\":\"2026-01-01T00:00:00.123456789Z\",\"Content\":\"%s\"}"
                            .formatted(
                                    each.getKey(),
                                    Base64.getEncoder().encodeToString(Files.readAllBytes(each.getValue()))));
        }
        byte[] nonce = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12};
        String salt = "00112233aabbccdd";
        byte[] sealed = gcm(Cipher.ENCRYPT_MODE, key(PASSWORD, salt), nonce)
                .doFinal(document.append('}').toString().getBytes(StandardCharsets.UTF_8));
        byte[] whole = ByteBuffer.allocate(nonce.length + sealed.length)
                .put(nonce)
                .put(sealed)
                .array();
        return salt + ":" + Base64.getEncoder().encodeToString(whole);
    }

    /** Decrypts bootstrap data. */
    static String opened(String sealed, String password) throws GeneralSecurityException {
        String[] parts = sealed.strip().split(":", 2);
        byte[] whole = Base64.getDecoder().decode(parts[1]);
        byte[] nonce = Arrays.copyOf(whole, NONCE_BYTES);
        byte[] plain = gcm(Cipher.DECRYPT_MODE, key(password, parts[0]), nonce)
                .doFinal(whole, NONCE_BYTES, whole.length - NONCE_BYTES);
        return new String(plain, StandardCharsets.UTF_8);
    }

    private static Cipher gcm(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
        return cipher;
    }

    /** PBKDF2 with HMAC-SHA1, written out after RFC 8018. */
    private static byte[] key(String password, String salt) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(password.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        var key = new ByteArrayOutputStream();
        for (int block = 1; key.size() < KEY_BYTES; block++) {
            mac.update(salt.getBytes(StandardCharsets.UTF_8));
            byte[] last =
                    mac.doFinal(ByteBuffer.allocate(Integer.BYTES).putInt(block).array());
            byte[] sum = last.clone();
            for (int round = 1; round < ROUNDS; round++) {
                last = mac.doFinal(last);
                for (int i = 0; i < sum.length; i++) {
                    sum[i] ^= last[i];
                }
            }
            key.writeBytes(sum);
        }
        return Arrays.copyOf(key.toByteArray(), KEY_BYTES);
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
