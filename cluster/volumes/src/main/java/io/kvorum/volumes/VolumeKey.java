package io.kvorum.volumes;

import io.kvorum.model.Sha256;
import io.kvorum.replication.Arbiter;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The cluster's key for replicated volumes, from which link secrets and signatures are derived. Immutable. */
final class VolumeKey {
    private static final String SECRETS = "/api/v1/namespaces/kube-system/secrets";
    private static final String SECRET = "kvorum-replicated-volumes";
    private static final int SECRET_LENGTH = 48;

    private final String key;

    VolumeKey(String key) {
        this.key = key;
    }

    /** Reads the key, or creates it. */
    static VolumeKey of(ClusterApi api) throws IOException {
        Optional<ObjectNode> found = api.find(SECRETS + "/" + SECRET);
        if (found.isEmpty()) {
            byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            ObjectNode secret = JsonMapper.shared()
                    .createObjectNode()
                    .put("apiVersion", "v1")
                    .put("kind", "Secret")
                    .put("immutable", true);
            secret.putObject("metadata").put("name", SECRET);
            secret.putObject("data").put("key", key);
            api.create(SECRETS, secret);
            found = api.find(SECRETS + "/" + SECRET);
        }
        return new VolumeKey(found.flatMap(secret -> secret.at("/data/key").stringValueOpt())
                .filter(text -> !text.isEmpty())
                .orElseThrow(
                        () -> new IOException("the Secret kube-system/%s has no key; delete it".formatted(SECRET))));
    }

    /** Each pair of copies has its own secret, so a replaced or revoked copy cannot connect. */
    String linkSecret(VolumeRecord record) {
        return Sha256.hex(record.copies().stream()
                        .map(copy -> copy.id() + "@" + copy.node() + (copy.revoked() ? " revoked" : ""))
                        .sorted()
                        .collect(Collectors.joining(",", "", "," + key)))
                .substring(0, SECRET_LENGTH);
    }

    /** The signed text must not change between releases, because nodes store signatures. */
    Arbiter.Signature sign(String volume, String copyId, VolumeRecord record, long sizeBytes) {
        String text = record.copies().stream()
                .map(copy -> String.join(
                        " ", copy.id(), copy.node(), copy.state().name(), "" + copy.initial(), "" + copy.revoked()))
                .collect(Collectors.joining(
                        ",",
                        String.join(
                                " ", volume, copyId, "" + sizeBytes, "" + record.epoch(), "" + record.formatted(), ""),
                        ""));
        return new Arbiter.Signature(sizeBytes, Sha256.hmacHex(key, text));
    }

    /** Returns the signature of the request's stored record, if it is valid. */
    Optional<Arbiter.Signature> verify(Arbiter.Request request) {
        VolumeRecord stored = request.stored();
        return Optional.ofNullable(request.signature())
                .filter(shown -> stored != null
                        && MessageDigest.isEqual(
                                String.valueOf(shown.value()).getBytes(StandardCharsets.UTF_8),
                                sign(request.volume(), request.copy(), stored, shown.sizeBytes())
                                        .value()
                                        .getBytes(StandardCharsets.UTF_8)));
    }
}
