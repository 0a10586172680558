package io.kvorum.secretsencryption;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.secretsencryption.EncryptionConfiguration.NamedKey;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.Route.Access;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * K3s's {@code GET /v1-k3s/encrypt/status} and {@code PUT /v1-k3s/encrypt/config}, for holders of the server
 * token. Thread-safe.
 */
final class EncryptionEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(EncryptionEndpoint.class);
    private static final int MAX_BYTES = 1 << 16;

    private final SecretsAtRest secrets;
    private final ServerKeyReports servers;
    private final KeyRotation changes;
    private final ProviderEncryption providers;

    /**
     * A change in K3s's format: a stage of a rotation, or else {@code enable}.
     *
     * @param skip keeps the old keys after re-encryption
     */
    @JsonInclude(Include.NON_EMPTY)
    record Change(
            String stage,
            @Nullable Boolean enable,
            @Nullable Boolean force,
            @Nullable Boolean skip) {}

    EncryptionEndpoint(
            SecretsAtRest secrets, ServerKeyReports servers, KeyRotation changes, ProviderEncryption providers) {
        this.providers = providers;
        this.secrets = secrets;
        this.servers = servers;
        this.changes = changes;
    }

    List<Route> routes() {
        return List.of(
                Route.of(SecretsEncryption.STATUS, List.of(), Access.SERVERS, this::status),
                Route.of(SecretsEncryption.CONFIG, List.of("PUT"), Access.SERVERS, this::change));
    }

    void status(Exchange exchange) throws IOException {
        ServerJson.respond(exchange, 200, status());
    }

    EncryptionStatus status() {
        Map<String, String> shared = null;
        String provider = "";
        ProviderFile file = providers.file();
        if (!file.keys().isEmpty()) {
            shared = new LinkedHashMap<>();
            for (ProviderKey key : providers.sharedKeys()) {
                shared.put(key.fingerprint(), key.toString());
            }
            provider = providers
                    .problem()
                    .orElse(file.primaryKeys().isEmpty() ? "only decrypts" : "encrypts with " + file.primaryKeys());
        }
        EncryptionConfiguration configuration = secrets.state().configuration();
        List<NamedKey> keys = configuration.keys();
        if (keys.isEmpty()) {
            return new EncryptionStatus(shared, provider, "", "", null, null, "", null);
        }
        Optional<String> mismatch = servers.mismatch();
        return new EncryptionStatus(
                shared,
                provider,
                secrets.state().stage().word(),
                configuration.isOn() ? keys.getFirst().shown() : "",
                configuration.isOn(),
                mismatch.isEmpty(),
                mismatch.orElse(""),
                keys.stream()
                        .skip(configuration.isOn() ? 1 : 0)
                        .map(NamedKey::shown)
                        .toList());
    }

    void change(Exchange exchange) throws IOException {
        byte[] body = exchange.body().readNBytes(MAX_BYTES + 1);
        if (body.length > MAX_BYTES) {
            ServerJson.respondWithText(exchange, 413, "the body is longer than %d bytes".formatted(MAX_BYTES));
            return;
        }
        String asked = "";
        try {
            Change request = ServerJson.read(body, Change.class);
            asked = asked(request);
            LOG.atInfo()
                    .addKeyValue("asked", asked)
                    .addKeyValue("force", Boolean.TRUE.equals(request.force()))
                    .addKeyValue("by", exchange.remoteAddress())
                    .log("starting a secrets encryption change");
            change(request);
            LOG.atInfo().addKeyValue("asked", asked).log("finished a secrets encryption change");
            ServerJson.respondWithText(exchange, 200, "done");
        } catch (JacksonException e) {
            ServerJson.respondWithText(exchange, 400, "the body is not JSON");
        } catch (KeyChangeRejected e) {
            LOG.atWarn()
                    .addKeyValue("asked", asked)
                    .addKeyValue("by", exchange.remoteAddress())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to change the secrets encryption configuration");
            ServerJson.respondWithText(exchange, 400, String.valueOf(e.getMessage()));
        } catch (StoreException e) {
            ServerJson.respondWithText(
                    exchange, 503, "cannot write to the datastore now; run the command again: " + e.getMessage());
        }
    }

    private static String asked(Change request) {
        if (!request.stage().isEmpty()) {
            return request.stage();
        }
        return request.enable() != null ? "enable " + request.enable() : "nothing";
    }

    private void change(Change request) {
        if (providers.file().hasKeysForSecrets()) {
            throw new KeyChangeRejected(
                    "the keys for Secrets come from --kube-apiserver-arg encryption-provider-config; change them in that file");
        }
        boolean isForced = Boolean.TRUE.equals(request.force());
        if (request.stage().isEmpty()) {
            if (request.enable() == null) {
                throw new KeyChangeRejected("the request must set stage or enable");
            }
            if (request.enable()) {
                changes.enable();
            } else {
                changes.disable();
            }
            return;
        }
        String stage = request.stage();
        switch (stage) {
            case "prepare" -> changes.prepare(isForced);
            case "rotate" -> changes.rotate(isForced);
            case "rotate_keys" -> changes.rotateKeys();
            case "reencrypt_active" -> changes.reencrypt(isForced, Boolean.TRUE.equals(request.skip()));
            default -> throw new KeyChangeRejected("unknown stage %s requested".formatted(stage));
        }
    }
}
