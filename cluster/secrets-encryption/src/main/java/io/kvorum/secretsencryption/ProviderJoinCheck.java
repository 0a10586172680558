package io.kvorum.secretsencryption;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.ServerJoin;
import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Stops a joining server that lacks a key of the cluster's {@code encryption-provider-config}. As a member it could not start, but would
 * count towards the quorum. Immutable.
 */
public record ProviderJoinCheck(ProviderArguments arguments) implements ServerJoin.Precondition {

    @Override
    public void check(ServerClient cluster) throws IOException {
        try {
            checkStatus(cluster.get(SecretsEncryption.STATUS, EncryptionStatus.class));
        } catch (ServerRequestFailed e) {
            if (e.status() != 404) { // A server without the route has no keys.
                throw e;
            }
        }
    }

    void checkStatus(EncryptionStatus status) {
        List<String> own = arguments
                .ownFile()
                .map(ProviderFile::read)
                .orElse(ProviderFile.NONE)
                .fingerprints();
        for (Map.Entry<String, String> key : Objects.requireNonNullElse(status.providerkeys(), Map.<String, String>of())
                .entrySet()) {
            if (!own.contains(key.getKey())) {
                throw new OperatorError(
                        "cannot join the cluster: it uses the encryption key %s, but %s. Copy the file from another server"
                                .formatted(
                                        key.getValue(),
                                        arguments
                                                .ownFile()
                                                .map(file -> file + " lacks that key or has another secret for it")
                                                .orElse(ProviderEncryption.NO_FILE)));
            }
        }
    }
}
