package io.kvorum.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Applies a file's objects, prunes those that were removed from it, and reports the result. Not thread-safe. */
final class ManifestApplier {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestApplier.class);

    /** Receives the result of applying a file. */
    interface Listener {
        void applied(Addon addon, String message);

        void failed(Addon addon, String message);
    }

    private final ManifestApi cluster;
    private final AddonObjects addons;
    private final DirectoryObjects directory;
    private final Listener listener;
    /** The last reported failure of each file, so that it is not repeated. */
    private final Map<Path, String> failures = new HashMap<>();
    /** The files whose last failure was logged but has no Event yet. */
    private final Set<Path> withoutEvent = new HashSet<>();

    ManifestApplier(ManifestApi cluster, DirectoryObjects directory, Listener listener) {
        this.cluster = cluster;
        this.directory = directory;
        this.addons = new AddonObjects(cluster);
        this.listener = listener;
    }

    /**
     * @param name the name of the file's Addon
     * @param before the existing Addon; null if there is none
     * @return false if a retry is needed
     */
    boolean apply(ManifestFile file, String name, @Nullable Addon before) {
        @Nullable Addon addon = before;
        try {
            addon = before == null ? first(name, file.path()) : before;
            boolean isDone = apply(file, addon);
            failures.remove(file.path());
            return isDone;
        } catch (IOException | RuntimeException e) {
            reject(file.path(), name, addon, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private Addon first(String name, Path file) throws IOException {
        return addons.write(new Addon(name, file.toString(), "", List.of(), null, 0, null));
    }

    private boolean apply(ManifestFile file, Addon addon) throws IOException {
        if (addon.isTruncated(file)) {
            throw new IOException(
                    "the file seems to be truncated; restore it, or end it with a newline if it is complete");
        }
        List<ObjectNode> objects = ManifestObjects.of(file.text());
        var paths = new ApiPaths(cluster);
        var set = new ObjectSet(addon.name(), cluster);
        Set<String> kinds = new TreeSet<>();
        Set<String> kept = new HashSet<>();
        List<String> problems = new ArrayList<>();
        for (ObjectNode object : objects) {
            try {
                ApiPaths.Resource resource = paths.of(object);
                kinds.add(ObjectSet.kind(object));
                kept.add(resource.identity(object));
                set.apply(resource, object);
            } catch (IOException e) {
                problems.add("%s %s: %s"
                        .formatted(
                                object.path("kind").asString(""),
                                object.path("metadata").path("name").asString(""),
                                e.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            // record the kinds, so that partly applied objects are found if the file changes before it succeeds
            remember(addon, kinds);
            throw new IOException(String.join("; ", problems));
        }
        if (addon.isOf(file.path()) && !file.text().isBlank() && !deleteOthers(addon, kept)) {
            return false;
        }
        Addon applied = addons.write(addon.applied(file, file.text().isBlank() ? addon.kinds() : kinds));
        LOG.atInfo()
                .addKeyValue("file", file.path())
                .addKeyValue("objects", objects.size())
                .log("manifest applied");
        listener.applied(applied, "Applied manifest at \"%s\"".formatted(file.path()));
        return true;
    }

    /**
     * Deletes the file's objects except those in {@code kept}. An object that moved to another file is not deleted, so it keeps its
     * data.
     *
     * @return false while it is unknown whether an object has moved
     */
    private boolean deleteOthers(Addon addon, Set<String> kept) throws IOException {
        Map<String, String> others = new ObjectSet(addon.name(), cluster).others(addon.kinds(), kept);
        if (others.isEmpty()) {
            return true;
        }
        Optional<Set<String>> held = directory.identities();
        if (held.isEmpty()) {
            return false;
        }
        others.keySet().removeAll(held.get());
        for (String path : others.values()) {
            cluster.delete(path);
        }
        return true;
    }

    private void remember(Addon addon, Set<String> kinds) throws IOException {
        Set<String> all = new TreeSet<>(addon.kinds());
        if (all.addAll(kinds)) {
            addons.write(new Addon(
                    addon.name(),
                    addon.source(),
                    addon.checksum(),
                    List.copyOf(all),
                    addon.fileChanged(),
                    addon.completeLength(),
                    null));
        }
    }

    boolean hasFailed(Path file) {
        return failures.containsKey(file);
    }

    /** Reports that the file could not be applied, unless the same failure was reported last. */
    void reject(Path file, String name, @Nullable Addon addon, String reason) {
        boolean isNew = !reason.equals(failures.put(file, reason));
        boolean lacksEvent = withoutEvent.remove(file);
        if (!isNew && !lacksEvent) {
            return;
        }
        if (isNew) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", reason)
                    .log("failed to apply all objects of a manifest, retrying");
        }
        try {
            listener.failed(
                    addon == null ? first(name, file) : addon,
                    "Applying manifest at \"%s\" failed: %s".formatted(file, reason));
        } catch (IOException e) {
            withoutEvent.add(file);
        }
    }

    /**
     * Deletes all objects of a file.
     *
     * @return false if a retry is needed
     */
    boolean remove(Addon addon) {
        Path file = Path.of(addon.source());
        try {
            if (!deleteOthers(addon, Set.of())) {
                return false;
            }
            addons.delete(addon.name());
            LOG.atInfo().addKeyValue("addon", addon.name()).log("deleted the objects of a manifest");
            return true;
        } catch (IOException | RuntimeException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(failures.put(file, reason))) {
                LOG.atWarn()
                        .addKeyValue("addon", addon.name())
                        .addKeyValue("reason", reason)
                        .log("failed to delete the objects of a manifest, retrying");
            }
            return false;
        }
    }
}
