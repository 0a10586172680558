package io.kvorum.snapshot.catalogue;

import java.util.Optional;

/** Derives the object kind from a Kubernetes storage key. Stateless. */
final class ObjectKind {
    private static final String REGISTRY = "/registry/";
    static final String NODES = "nodes";
    static final String NODE_KEYS = REGISTRY + "minions/";

    private ObjectKind() {}

    /** The plural resource name, with its group if the key contains it. Empty if the key is not that of an object. */
    static Optional<String> of(String key) {
        if (!key.startsWith(REGISTRY)) {
            return Optional.empty();
        }
        String[] parts = key.substring(REGISTRY.length()).split("/", 3);
        if (parts.length < 2) {
            return Optional.empty();
        }
        return switch (parts[0]) {
            case "minions" -> Optional.of(NODES);
            case "services" -> Optional.of(parts[1].equals("endpoints") ? "endpoints" : "services");
            case "masterleases", "ranges", "peerserverleases" -> Optional.empty();
            default -> Optional.of(parts[0].contains(".") ? parts[1] + "." + parts[0] : parts[0]);
        };
    }
}
