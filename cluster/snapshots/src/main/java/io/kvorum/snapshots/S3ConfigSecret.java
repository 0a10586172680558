package io.kvorum.snapshots;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Reads the S3 settings from a Secret in kube-system, with K3s's fields. Blocks; thread-safe. */
public final class S3ConfigSecret {
    private static final String FIELD = "etcd-s3-";
    private static final String NAMESPACE = "/api/v1/namespaces/kube-system/";

    private final SnapshotApi cluster;

    public S3ConfigSecret(SnapshotApi cluster) {
        this.cluster = cluster;
    }

    /** @throws SnapshotOperationFailed if the Secret does not exist or cannot be read */
    S3Options read(String name) {
        Map<String, String> given = new TreeMap<>();
        data(NAMESPACE + "secrets/" + name).properties().forEach(each -> {
            if (each.getKey().startsWith(FIELD)) {
                given.put(each.getKey().substring(FIELD.length()), decoded(name, each.getValue()));
            }
        });
        String authorities = given.getOrDefault("endpoint-ca-name", "");
        if (!authorities.isEmpty()) {
            var text = new StringBuilder();
            data(NAMESPACE + "configmaps/" + authorities)
                    .properties()
                    .forEach(each -> text.append(each.getValue().asString("")).append('\n'));
            given.put("endpoint-ca", text.toString());
        }
        return S3Options.of(given);
    }

    private JsonNode data(String path) {
        try {
            return cluster.find(path)
                    .orElseThrow(() -> new SnapshotOperationFailed(
                            "--etcd-s3-config-secret requires %s, which does not exist".formatted(path)))
                    .path("data");
        } catch (IOException e) {
            throw new SnapshotOperationFailed("%s cannot be read: %s".formatted(path, e.getMessage()), e);
        }
    }

    private static String decoded(String name, JsonNode value) {
        try {
            return new String(Base64.getDecoder().decode(value.asString("")), StandardCharsets.UTF_8).strip();
        } catch (IllegalArgumentException e) {
            throw new SnapshotOperationFailed(
                    "the Secret %s contains a value that is not valid base64".formatted(name), e);
        }
    }
}
