package io.kvorum.snapshots.restore;

import io.kvorum.pki.BootstrapCipher;
import io.kvorum.pki.ServerToken;
import io.kvorum.snapshot.catalogue.Inspection;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/** The result of decrypting a snapshot's bootstrap data (the cluster's CAs and keys) with a token. */
public sealed interface SnapshotBootstrapData {
    /**
     * The token decrypts it.
     *
     * @param document the files, in K3s's format
     */
    record Opened(String document) implements SnapshotBootstrapData {
        /** Returns the hash of the server CA, as in a token. */
        public String caHash() {
            String encoded = JsonMapper.shared()
                    .readTree(document)
                    .at("/ServerCA/Content")
                    .asString("");
            return ServerToken.hash(new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8));
        }

        @Override
        public String toString() {
            return "authorities";
        }
    }

    /** The snapshot has no bootstrap data, for example because it is from an etcd without Kubernetes. */
    record Absent() implements SnapshotBootstrapData {}

    /** No token is known. */
    record Closed() implements SnapshotBootstrapData {}

    /**
     * The token does not match.
     *
     * @param present the hashes of the tokens that would match
     * @param tried the hash of the token that was tried
     */
    record Unfit(List<String> present, String tried) implements SnapshotBootstrapData {
        public Unfit {
            present = List.copyOf(present);
        }
    }

    static SnapshotBootstrapData open(Inspection seen, Optional<String> password) {
        if (seen.bootstrap().isEmpty()) {
            return new Absent();
        }
        if (password.isEmpty()) {
            return new Closed();
        }
        String key = BootstrapCipher.storageKey(password.get());
        String name = key.substring(key.lastIndexOf('/') + 1);
        return Optional.ofNullable(seen.bootstrap().get(name))
                .flatMap(hidden -> BootstrapCipher.decrypt(password.get(), hidden.utf8()))
                .<SnapshotBootstrapData>map(bytes -> new Opened(new String(bytes, StandardCharsets.UTF_8)))
                .orElseGet(() -> new Unfit(List.copyOf(seen.bootstrap().keySet()), name));
    }
}
