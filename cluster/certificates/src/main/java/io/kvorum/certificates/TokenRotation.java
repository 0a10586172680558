package io.kvorum.certificates;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.secretsencryption.BootstrapData;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.BootstrapFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Holds and rotates the server token. A rotation re-encrypts the bootstrap data in the store and notifies every running server.
 * Thread-safe.
 */
public final class TokenRotation implements Endpoint {
    static final String PATH = "/v1-k3s/token";

    private static final Logger LOG = LoggerFactory.getLogger(TokenRotation.class);
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final Path serverDirectory;
    private final Store store;
    private final Supplier<List<String>> otherServers;
    private volatile ServerToken token;

    /**
     * @param isPassedOn true if another server has rotated the token already
     * @param isSupplied true if the operator has chosen the new token, and so has a copy
     */
    record Request(
            String newToken,
            @JsonInclude(Include.NON_DEFAULT) boolean isPassedOn,
            @JsonInclude(Include.NON_DEFAULT) boolean isSupplied) {
        @Override
        public String toString() {
            return "token rotation";
        }
    }

    /** @param otherServers the URLs of the other servers, such as {@code https://10.0.0.2:6443} */
    public TokenRotation(Path serverDirectory, Store store, Supplier<List<String>> otherServers, ServerToken token) {
        this.serverDirectory = serverDirectory;
        this.store = store;
        this.otherServers = otherServers;
        this.token = token;
    }

    public String password() {
        return token.password();
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        Request request;
        try {
            request = ServerJson.read(exchange.body().readAllBytes(), Request.class);
        } catch (JacksonException e) {
            ServerJson.respondWithText(exchange, 400, "the body is not JSON");
            return;
        }
        String wanted = request.newToken();
        if (wanted.isEmpty() || wanted.contains(":")) {
            ServerJson.respondWithText(exchange, 400, "newToken must contain the password of the new token");
            return;
        }
        if (request.isPassedOn()) {
            take(fresh(wanted));
            ServerJson.respondWithText(exchange, 200, "taken");
            return;
        }
        try {
            List<String> untold = rotate(wanted);
            recordOrigin(wanted, request.isSupplied());
            ServerJson.respondWithText(
                    exchange,
                    200,
                    untold.isEmpty()
                            ? TokenClient.ROTATED
                            : ("rotated the token, but could not reach these servers: %s. On each of them, write the new token "
                                            + "to server/token and to any configuration that has the old one, then restart")
                                    .formatted(String.join(", ", untold)));
        } catch (StoreException | IOException e) {
            ServerJson.respondWithText(exchange, 503, "failed to re-encrypt the bootstrap data: " + e.getMessage());
        }
    }

    /** The rotation has succeeded even if this fails. The status then asks for a confirmation. */
    private void recordOrigin(String password, boolean isSupplied) {
        try {
            if (isSupplied) {
                new TokenConfirmation(store).confirm(password);
            } else {
                new TokenConfirmation(store).settle(password, false);
            }
        } catch (StoreException e) {
            LOG.atDebug().setCause(e).log("failed to record the origin of the new token");
        }
    }

    private ServerToken fresh(String password) {
        return new ServerToken(token.caHash(), token.user(), password);
    }

    /**
     * Rotates the cluster's token.
     *
     * @return the servers that could not be notified
     * @throws IOException if the bootstrap data changed concurrently
     * @throws StoreException if the store does not accept writes
     */
    synchronized List<String> rotate(String password) throws IOException {
        ServerToken old = token;
        ServerToken fresh = fresh(password);
        encryptAgain(old, fresh);
        List<String> untold = tellOthers(old, fresh);
        take(fresh);
        return untold;
    }

    /** Re-encrypts the bootstrap data with the new token. Reads the data from the store, because this server's disk may be out of date. */
    private void encryptAgain(ServerToken old, ServerToken fresh) throws IOException {
        Key before = Key.of(BootstrapCipher.storageKey(old.password()));
        Optional<BootstrapData> found = BootstrapData.read(store, old.password(), Consistency.LINEARIZABLE);
        if (found.isEmpty()
                && BootstrapData.read(store, fresh.password(), Consistency.LINEARIZABLE)
                        .isPresent()) {
            return; // another server rotated it while this one was down
        }
        byte[] keys = found.isPresent()
                ? found.get().document().toString().getBytes(StandardCharsets.UTF_8)
                : new BootstrapFiles(serverDirectory).read();
        Key after = Key.of(BootstrapCipher.storageKey(fresh.password()));
        var put = new Operation.Put(after, Bytes.utf8(BootstrapCipher.encrypt(fresh.password(), keys)));
        List<Operation> acts = new ArrayList<>(
                before.equals(after)
                        ? List.of(put)
                        : List.of(put, new Operation.DeleteRange(KeyRange.single(before), false)));
        acts.addAll(BackupKeyRecord.rotation(store, old.password(), fresh.password()));
        var answered = store.txn(
                new Operation.Txn(found.map(BootstrapData::isUnchanged).stream().toList(), acts, List.of()));
        if (!answered.answer().succeeded()) {
            throw new IOException("the bootstrap data was modified concurrently; try again");
        }
    }

    private List<String> tellOthers(ServerToken old, ServerToken fresh) {
        ServerRequest request = ServerRequest.post(PATH, new Request(fresh.password(), true, false))
                .within(LIMIT);
        List<String> untold = new ArrayList<>();
        for (String server : otherServers.get()) {
            try {
                TrustedCluster.find(URI.create(server), old).client().send(request);
            } catch (ServerRequestFailed e) {
                LOG.atWarn().addKeyValue("server", server).setCause(e).log("failed to send the new token to a server");
                untold.add(server);
            }
        }
        return untold;
    }

    private void take(ServerToken fresh) {
        if (!fresh.hasPassword(token.password())) {
            new FormerTokens(serverDirectory).add(token.password());
        }
        ServerTokenFile.write(serverDirectory, fresh);
        token = fresh;
        LOG.atInfo().log("the server token was rotated");
    }
}
