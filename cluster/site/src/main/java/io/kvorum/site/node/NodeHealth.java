package io.kvorum.site.node;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Judges whether a node is worse than before a change. Thread-safe. */
public final class NodeHealth {
    private final Supplier<Map<String, String>> troubles;
    private final Optional<Path> baselineFile;
    private final Set<String> baseline;

    /** @param troubles supplies a description of each reason why the node does not work, by a name that does not change */
    public NodeHealth(Supplier<Map<String, String>> troubles, Optional<Installation> installation) {
        this.troubles = troubles;
        this.baselineFile = installation.map(found -> found.state().resolve("troubles"));
        this.baseline = Set.copyOf(
                baselineFile.flatMap(FileDamage::text).orElse("").lines().toList());
    }

    /** Describes a trouble that the node did not have at its last stop. */
    Optional<String> trouble() {
        return new TreeMap<>(troubles.get())
                .entrySet().stream()
                        .filter(each -> !baseline.contains(each.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst();
    }

    void saveBaseline() {
        Set<String> present = new TreeSet<>(troubles.get().keySet());
        baselineFile
                .filter(_ -> !present.equals(baseline))
                .ifPresent(file -> AtomicFile.write(file, String.join("\n", present), "rw-------"));
    }
}
