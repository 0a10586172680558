package io.kvorum.certificates;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.pki.CaReplacementCheck;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.secretsencryption.BootstrapData;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.BootstrapFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Rotates the cluster's CAs. K3s's {@code PUT /v1-k3s/cert/cacerts} validates the new CAs and writes them to the store. Each server
 * polls the store in the background, and stages them on disk for its next start. Thread-safe.
 */
public final class CaRotation implements Endpoint, AutoCloseable {
    static final String PATH = "/v1-k3s/cert/cacerts";
    private static final Logger LOG = LoggerFactory.getLogger(CaRotation.class);
    private static final Duration EVERY = Duration.ofSeconds(5);
    private static final int MAX_BYTES = 1 << 20;

    private final Path serverDirectory;
    private final Store store;
    private final Supplier<String> password;
    private final InstantSource clock;
    private final BackgroundTask task;
    private long lookedAt;

    CaRotation(Path serverDirectory, Store store, Supplier<String> password, InstantSource clock) {
        this.serverDirectory = serverDirectory;
        this.store = store;
        this.password = password;
        this.clock = clock;
        this.task = BackgroundTask.named("ca-rotation")
                .every(EVERY)
                .expecting(StoreException.class, IOException.class, UncheckedIOException.class)
                .uninterruptible()
                .build(this::look);
    }

    CaRotation start() {
        task.start();
        return this;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        boolean isForced =
                exchange.query().first("force").filter("true"::equals).isPresent();
        try {
            byte[] body = exchange.body().readNBytes(MAX_BYTES);
            JsonNode given = JsonMapper.shared().readTree(body);
            Optional<String> problem = problem(given, isForced);
            if (problem.isPresent()) {
                ServerJson.respondWithText(exchange, 400, problem.get());
                return;
            }
            put(given);
            ServerJson.respondWithText(exchange, 200, "saved the CA certificates to the datastore");
        } catch (JacksonException e) {
            ServerJson.respondWithText(exchange, 400, "the body is not JSON");
        } catch (StoreException e) {
            ServerJson.respondWithText(exchange, 503, "failed to save the CA certificates: " + e.getMessage());
        }
    }

    /** Validates the given CAs and returns the problem, if any. An empty set of CAs is invalid. */
    private Optional<String> problem(JsonNode given, boolean isForced) {
        int found = 0;
        for (CaFiles files : CaFiles.ALL) {
            String certificates = content(given, files.name());
            String key = content(given, files.keyName());
            if (certificates.isEmpty() && key.isEmpty()) {
                continue;
            }
            found++;
            if (certificates.isEmpty() || key.isEmpty()) {
                return Optional.of("%s: both the certificate and the key are required".formatted(files.file()));
            }
            try {
                List<X509Certificate> trusted = isForced
                        ? List.of()
                        : Pem.certificates(serverDirectory.resolve("tls/" + files.file() + ".crt"));
                Optional<String> problem = CaReplacementCheck.problem(
                        Pem.certificatesIn(certificates), Pem.keyPairIn(key), trusted, clock.instant());
                if (problem.isPresent()) {
                    return Optional.of("%s: %s".formatted(files.file(), problem.get()));
                }
            } catch (PkiException e) {
                return Optional.of("%s: %s".formatted(files.file(), e.getMessage()));
            }
        }
        String serviceKey = content(given, CaFiles.SERVICE_KEY);
        if (serviceKey.isEmpty()) {
            return found == 0 ? Optional.of("the request contains no CA certificate") : Optional.empty();
        }
        return serviceKeyProblem(serviceKey, isForced);
    }

    /**
     * Returns the problem with the new service account key, if any. Removing a key invalidates all tokens that it signed, so every pod
     * would lose API access.
     */
    private Optional<String> serviceKeyProblem(String serviceKey, boolean isForced) {
        try {
            PublicKey present = Pem.keyPair(serverDirectory.resolve("tls/" + CaFiles.SERVICE_KEY_FILE))
                    .getPublic();
            return isForced
                            || Pem.keyPairsIn(serviceKey).stream()
                                    .anyMatch(each -> each.getPublic().equals(present))
                    ? Optional.empty()
                    : Optional.of(
                            "service.key must contain the current key after the new one, so that existing tokens stay valid; "
                                    + "append it, or use --force");
        } catch (PkiException e) {
            return Optional.of("service.key: " + e.getMessage());
        }
    }

    private static String content(JsonNode document, String name) {
        String encoded = document.path(name).path("Content").asString("");
        try {
            return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /** Writes the given CAs to the store. The other CAs keep their stored value, because this server's disk may be out of date. */
    private void put(JsonNode given) throws IOException {
        String secret = password.get();
        Optional<BootstrapData> found = BootstrapData.read(store, secret, Consistency.LINEARIZABLE);
        ObjectNode all = found.isPresent()
                ? found.get().document()
                : (ObjectNode) JsonMapper.shared().readTree(new BootstrapFiles(serverDirectory).read());
        for (CaFiles files : CaFiles.ALL) {
            for (String name : List.of(files.name(), files.keyName())) {
                if (given.has(name)) {
                    all.set(name, given.get(name));
                }
            }
        }
        if (given.has(CaFiles.SERVICE_KEY)) {
            all.set(CaFiles.SERVICE_KEY, given.get(CaFiles.SERVICE_KEY));
        }
        StagedCaRotation.mark(all, clock.instant());
        byte[] document = all.toString().getBytes(StandardCharsets.UTF_8);
        Key key = Key.of(BootstrapCipher.storageKey(secret));
        var answered = store.txn(new Operation.Txn(
                found.map(BootstrapData::isUnchanged).stream().toList(),
                List.of(new Operation.Put(key, Bytes.utf8(BootstrapCipher.encrypt(secret, document)))),
                List.of()));
        if (!answered.answer().succeeded()) {
            throw new IOException("the bootstrap data was modified concurrently; try again");
        }
        LOG.atWarn().log("saved new CA certificates to the datastore; each server applies them at its next start");
        look();
    }

    /** Polls the store once, and stages CAs that another server has written. */
    synchronized void look() throws IOException {
        String secret = password.get();
        Key key = Key.of(BootstrapCipher.storageKey(secret));
        List<KeyValue> found = store.range(new Operation.Range(KeyRange.single(key)), Consistency.SERIALIZABLE)
                .answer()
                .items();
        if (found.isEmpty() || found.getFirst().modified().value() == lookedAt) {
            return;
        }
        Optional<byte[]> document =
                BootstrapCipher.decrypt(secret, found.getFirst().value().utf8());
        if (document.isPresent() && StagedCaRotation.keep(serverDirectory, document.get())) {
            LOG.atWarn().log("the cluster has new CA certificates; restart this server to apply them");
        }
        lookedAt = found.getFirst().modified().value();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
