package io.kvorum.status.workload;

import java.util.Optional;

/** The kind and name of a workload. */
public record WorkloadName(String kind, String namespace, String name) {
    /** The kind of the static pods of one name on all nodes. */
    public static final String STATIC_POD = "StaticPod";

    /** Parses a {@link #path}; empty for any other text. */
    public static Optional<WorkloadName> parse(String path) {
        String[] parts = path.split("/", -1);
        return parts.length == 3 ? Optional.of(new WorkloadName(parts[0], parts[1], parts[2])) : Optional.empty();
    }

    /** Returns {@code KIND/NAMESPACE/NAME}. */
    public String path() {
        return String.join("/", kind, namespace, name);
    }

    @Override
    public String toString() {
        return kind + " " + namespace + "/" + name;
    }
}
