package io.kvorum.bench;

import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Writes 1 KB ConfigMaps through a server's API, with one persistent connection per caller. Thread-safe. */
final class ConfigMapWrites {
    private static final int BYTES = 1024;
    private static final int MILLIS = 30_000;

    private final URI all;
    private final SSLSocketFactory tls;
    private final AtomicInteger created = new AtomicInteger();

    /**
     * @param server such as {@code https://10.96.0.11:6443}
     * @param certificates the server's certificate directory, with the admin's certificate
     */
    ConfigMapWrites(URI server, Path certificates) {
        var admin = new Identity(
                Pem.keyPair(certificates.resolve("client-admin.key")).getPrivate(),
                Pem.certificates(certificates.resolve("client-admin.crt")));
        this.all = server.resolve("/api/v1/namespaces/default/configmaps");
        this.tls = Trust.clientContext(
                        Pem.certificates(certificates.resolve("server-ca.crt")), new ReloadableKeyManager(admin))
                .getSocketFactory();
    }

    void create(RandomGenerator random) {
        String name = name(created.getAndIncrement());
        send("POST", all, content(name, random));
    }

    /** Updates a random existing ConfigMap with new content, because an unchanged object is not written. */
    void update(RandomGenerator random) {
        String name = name(random.nextInt(created.get()));
        send("PUT", URI.create(all + "/" + name), content(name, random));
    }

    private static String name(int number) {
        return "object-" + number;
    }

    private static byte[] content(String name, RandomGenerator random) {
        String start = String.format(
                Locale.ROOT,
                "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"%s\"},\"data\":{\"text\":\"%016x",
                name,
                random.nextLong());
        String end = "\"}}";
        return (start + "x".repeat(BYTES - start.length() - end.length()) + end).getBytes(StandardCharsets.UTF_8);
    }

    private void send(String method, URI address, byte[] content) {
        try {
            var connection = (HttpsURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(tls);
            connection.setConnectTimeout(MILLIS);
            connection.setReadTimeout(MILLIS);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(content.length);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(content);
            }
            // an error status throws; reading the whole response lets the connection be reused
            try (InputStream answer = connection.getInputStream()) {
                answer.readAllBytes();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + address + " failed", e);
        }
    }
}
