package io.kvorum.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies a file's objects, prunes those that were removed from it, and reports the result. If the file may be {@link Outline incomplete},
 * its deletions and a shorter last object wait for their {@link GracePeriods}. Not thread-safe.
 */
final class ManifestApplier {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestApplier.class);
    /** The interval at which a wait is recorded in the Addon, so that it continues after a restart. */
    private static final Duration RECORD_WAIT = Duration.ofHours(1);

    /** Receives the result of applying a file. */
    interface Listener {
        void applied(Addon addon, String message);

        void failed(Addon addon, String message);

        void waits(Addon addon, String message);
    }

    private final ManifestApi cluster;
    private final AddonObjects addons;
    private final DirectoryObjects directory;
    private final Listener listener;
    private final GracePeriods grace;
    /** Describes the long wait of each file that has one. */
    private final Map<Path, String> waits = new HashMap<>();
    /** The last reported failure of each file, so that it is not repeated. */
    private final Map<Path, String> failures = new HashMap<>();
    /** The files whose last failure was logged but has no Event yet. */
    private final Set<Path> withoutEvent = new HashSet<>();

    ManifestApplier(ManifestApi cluster, DirectoryObjects directory, Listener listener, LongSupplier nanoTime) {
        this.cluster = cluster;
        this.directory = directory;
        this.addons = new AddonObjects(cluster);
        this.listener = listener;
        this.grace = new GracePeriods(nanoTime);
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
        return addons.write(Addon.first(name, file.toString()));
    }

    private boolean apply(ManifestFile file, Addon addon) throws IOException {
        if (addon.isTruncated(file)) {
            throw new IOException(
                    "the file seems to be truncated; restore it, or end it with a newline if it is complete");
        }
        if (file.text().isBlank()) {
            return finish(file, addon.applied(file), 0);
        }
        List<ObjectNode> objects = ManifestObjects.inFileOrder(file.documents());
        boolean isNew = !addon.checksum().equals(file.checksum());
        Optional<ObjectSet.Member> shortened = shortened(file, addon, objects);
        if (isNew) {
            applyAll(addon, shortened.isPresent() ? objects.subList(0, objects.size() - 1) : objects);
        } else if (shortened.isEmpty() && isLastShortened(file, addon, objects)) {
            applyAll(addon, List.of(objects.getLast())); // it was deleted during the wait
        }
        Optional<List<ObjectSet.Member>> removed = addon.isOf(file.path())
                ? removed(addon, new ApiPaths(cluster).identities(objects))
                : Optional.of(List.of());
        if (removed.isEmpty()) {
            return false;
        }
        Duration waited =
                grace.waited(file, isNew ? Duration.ZERO : Objects.requireNonNullElse(addon.waited(), Duration.ZERO));
        boolean isComplete = isComplete(file, addon, objects);
        Predicate<ObjectSet.Member> isDue = member ->
                isComplete || waited.compareTo(member.holdsData() ? GracePeriods.FOR_DATA : GracePeriods.BRIEF) >= 0;
        if (shortened.filter(isDue).isPresent()) {
            applyAll(addon, List.of(objects.getLast()));
        }
        delete(removed.get().stream().filter(isDue).toList());
        List<ObjectSet.Member> waiting = Stream.concat(shortened.stream(), removed.get().stream())
                .filter(isDue.negate())
                .toList();
        Set<String> kinds = objects.stream().map(ObjectSet::kind).collect(Collectors.toSet());
        if (waiting.isEmpty()) {
            Addon next = addon.applied(file).withKinds(kinds).completed(Addon.Complete.of(file, objects));
            return finish(file, next, objects.size());
        }
        return await(file, addon.applied(file).withFurtherKinds(kinds), waited, waiting);
    }

    /** Returns true if the file shows its end, or ends as its last complete version did. */
    private static boolean isComplete(ManifestFile file, Addon addon, List<ObjectNode> objects) {
        return file.showsItsEnd()
                || (!objects.isEmpty()
                        && addon.complete().outline().endsWith(objects.getLast())
                        && !isLastShortened(file, addon, objects));
    }

    private static boolean isLastShortened(ManifestFile file, Addon addon, List<ObjectNode> objects) {
        return !objects.isEmpty()
                && !file.showsItsEnd()
                && (addon.complete().endsWithinALine(file)
                        || addon.complete().outline().isShortened(objects.getLast()));
    }

    /** Returns the file's last object if it exists, and its end may be missing. */
    private Optional<ObjectSet.Member> shortened(ManifestFile file, Addon addon, List<ObjectNode> objects)
            throws IOException {
        if (!isLastShortened(file, addon, objects)) {
            return Optional.empty();
        }
        ObjectNode last = objects.getLast();
        Optional<ApiPaths.Resource> resource = new ApiPaths(cluster)
                .findInGroup(
                        last.path("apiVersion").asString(""), last.path("kind").asString(""));
        if (resource.isEmpty()) {
            return Optional.empty(); // the file's other objects may define the kind
        }
        String path = resource.get().path(last);
        String title = ObjectSet.title(last.path("kind").asString(""), last);
        boolean isInTheMiddle = !addon.complete().outline().endsWith(last);
        return cluster.find(path)
                .map(live ->
                        new ObjectSet.Member(path, title, isInTheMiddle || GracePeriods.endangersData(live, last)));
    }

    private void applyAll(Addon addon, List<ObjectNode> objects) throws IOException {
        var paths = new ApiPaths(cluster);
        var set = new ObjectSet(addon.name(), cluster);
        Set<String> kinds = new TreeSet<>();
        List<String> problems = new ArrayList<>();
        for (ObjectNode object : ManifestObjects.sorted(objects)) {
            try {
                ApiPaths.Resource resource = paths.of(object);
                kinds.add(ObjectSet.kind(object));
                set.apply(resource, object);
            } catch (IOException e) {
                problems.add(ObjectSet.title(object.path("kind").asString(""), object) + ": " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            // record the kinds, so that partly applied objects are found if the file changes before it succeeds
            if (!addon.kinds().containsAll(kinds)) {
                addons.write(addon.withFurtherKinds(kinds));
            }
            throw new IOException(String.join("; ", problems));
        }
    }

    /**
     * Returns the file's objects except those in {@code kept}. An object that moved to another file is not returned, so it keeps its data.
     *
     * @return empty while it is unknown whether an object has moved
     */
    private Optional<List<ObjectSet.Member>> removed(Addon addon, Set<String> kept) throws IOException {
        Map<String, ObjectSet.Member> others = new ObjectSet(addon.name(), cluster).others(addon.kinds(), kept);
        if (others.isEmpty()) {
            return Optional.of(List.of());
        }
        return directory.identities().map(held -> {
            others.keySet().removeAll(held);
            return List.copyOf(others.values());
        });
    }

    private void delete(List<ObjectSet.Member> members) throws IOException {
        for (ObjectSet.Member member : members) {
            LOG.atInfo().addKeyValue("path", member.path()).log("deleting an object that no manifest contains");
            cluster.delete(member.path());
        }
    }

    private boolean finish(ManifestFile file, Addon next, int objects) throws IOException {
        Addon applied = addons.write(next);
        endWait(file.path());
        LOG.atInfo()
                .addKeyValue("file", file.path())
                .addKeyValue("objects", objects)
                .log("manifest applied");
        listener.applied(applied, "Applied manifest at \"%s\"".formatted(file.path()));
        return true;
    }

    /**
     * Records the file as applied, so that a return to the previous version is applied too, and reports a long wait.
     *
     * @return false during a brief wait
     */
    private boolean await(ManifestFile file, Addon addon, Duration waited, List<ObjectSet.Member> waiting)
            throws IOException {
        @Nullable Duration recorded = addon.waited();
        if (recorded == null || waited.minus(recorded).compareTo(RECORD_WAIT) >= 0) {
            addons.write(addon.waiting(waited));
        }
        List<ObjectSet.Member> withData =
                waiting.stream().filter(ObjectSet.Member::holdsData).toList();
        if (withData.isEmpty()) {
            waits.remove(file.path());
            return false;
        }
        String text =
                "the manifest %s ends earlier than before and may be incomplete, so %s%s kept unchanged for %d more hours"
                        .formatted(
                                file.path(),
                                withData.getFirst().title(),
                                withData.size() > 1 ? " and %d more are".formatted(withData.size() - 1) : " is",
                                GracePeriods.FOR_DATA
                                        .minus(waited)
                                        .plusMinutes(59)
                                        .toHours());
        if (waits.put(file.path(), text) == null) {
            LOG.atWarn()
                    .addKeyValue("file", file.path())
                    .addKeyValue("objects", withData.size())
                    .log("keeping objects because their manifest may be incomplete");
            listener.waits(addon, text + "; copy the whole file, or end it with the line \"...\" if it is complete");
        }
        return withData.size() == waiting.size();
    }

    /** Records the outline of an unchanged file whose Addon has none. */
    void describe(ManifestFile file, Addon addon) throws IOException {
        List<ObjectNode> objects;
        try {
            objects = ManifestObjects.inFileOrder(file.documents());
        } catch (IllegalArgumentException onlyK3sCanRead) {
            return;
        }
        if (!objects.isEmpty()) {
            addons.write(addon.completed(Addon.Complete.of(file, objects)));
        }
    }

    /** Describes the changes of the file that wait for more than a moment. */
    Optional<String> waitOf(Path file) {
        return Optional.ofNullable(waits.get(file));
    }

    void endWait(Path file) {
        grace.end(file);
        waits.remove(file);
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
            Optional<List<ObjectSet.Member>> members = removed(addon, Set.of());
            if (members.isEmpty()) {
                return false;
            }
            delete(members.get());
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
