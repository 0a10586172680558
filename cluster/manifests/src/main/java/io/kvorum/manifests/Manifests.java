package io.kvorum.manifests;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the cluster with a server's manifests directory, in the background. Objects removed from a file are pruned; deleting
 * the whole file keeps its objects, as in K3s. Addon objects record what was applied, so a restart or another server with the same file
 * changes nothing.
 */
final class Manifests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Manifests.class);
    /** The first retry delay is the polling interval divided by this. */
    private static final int FIRST_RETRY = 60;
    /** The time allowed for one file. Without a quorum, the request for each of its objects takes until its timeout. */
    private static final Duration DEADLINE = Duration.ofHours(6);

    private final ManifestDirectory directory;
    private final K3sCrdInstaller definitions;
    private final AddonObjects addons;
    private final ManifestApplier application;
    private final InstantSource clock;
    private final BackgroundTask task;
    /** The checksum of each file when it was last fully reconciled. */
    private final Map<Path, String> settled = new HashMap<>();

    private volatile List<Path> failedFiles = List.of();
    private volatile List<String> waits = List.of();

    private boolean isDisabledGone;
    /** The number of consecutive runs that left work for a retry. */
    private int incompleteRuns;

    /** @param interval the polling interval */
    Manifests(
            ManifestDirectory directory,
            K3sCrdInstaller definitions,
            AddonObjects addons,
            ManifestApplier application,
            Duration interval,
            InstantSource clock) {
        this.directory = directory;
        this.definitions = definitions;
        this.addons = addons;
        this.application = application;
        this.clock = clock;
        var retry = new Backoff(interval.dividedBy(FIRST_RETRY), interval);
        this.task = BackgroundTask.named("manifests")
                .every(() -> incompleteRuns == 0 ? interval : retry.after(incompleteRuns))
                .backoff(retry.first(), retry.most())
                .deadline(DEADLINE)
                .expecting(IOException.class, UncheckedIOException.class, InvalidPathException.class)
                .uninterruptible()
                .build(() -> incompleteRuns = reconcileAll() ? 0 : incompleteRuns + 1);
    }

    void start() {
        task.start();
    }

    /** Returns the files that the last run failed to apply. Thread-safe. */
    List<Path> failedFiles() {
        return failedFiles;
    }

    /** Describes the files that may be incomplete, and whose changes wait for that reason. Thread-safe. */
    List<String> waits() {
        return waits;
    }

    /** @return false if a retry is needed */
    private boolean reconcileAll() throws IOException {
        directory.make();
        if (!definitions.areServed()) {
            return false;
        }
        Map<String, Addon> known = addons.all();
        boolean isAllDone = removeDisabled(known);
        List<Path> files = directory.files();
        List<Path> incomplete = new ArrayList<>();
        for (Map.Entry<Path, String> file : directory.addons(files, known).entrySet()) {
            if (!task.isClosed() && !reconcile(file.getKey(), file.getValue(), known)) {
                incomplete.add(file.getKey());
            }
            task.progressed();
        }
        settled.keySet().retainAll(files);
        failedFiles = incomplete.stream().filter(application::hasFailed).toList();
        waits = files.stream()
                .flatMap(file -> application.waitOf(file).stream())
                .toList();
        return isAllDone && incomplete.isEmpty();
    }

    /** Deletes the objects of files named by {@code --disable}. The files remain. */
    private boolean removeDisabled(Map<String, Addon> known) {
        if (!isDisabledGone) {
            List<Addon> disabled = known.values().stream()
                    .filter(addon ->
                            directory.isLeftOut(Path.of(addon.source().isEmpty() ? addon.name() : addon.source())))
                    .filter(addon -> !K3sManifests.broughtBy(addon))
                    .toList();
            List<Addon> removed = disabled.stream().filter(application::remove).toList();
            removed.forEach(addon -> known.remove(addon.name()));
            isDisabledGone = removed.size() == disabled.size();
        }
        return isDisabledGone;
    }

    private boolean reconcile(Path path, String name, Map<String, Addon> known) throws IOException {
        @Nullable Addon addon = known.get(name);
        @Nullable ManifestFile file;
        try {
            file = directory.read(path, clock.instant()).orElse(null);
        } catch (IOException e) {
            application.reject(path, name, addon, String.valueOf(e.getMessage()));
            return false;
        }
        if (file == null) {
            return false;
        }
        if (addon == null && K3sManifests.contain(file)) {
            if (!settled.containsKey(path)) {
                LOG.atInfo().addKeyValue("file", path).log("skipping a K3s manifest for a built-in component");
            }
        } else if (addon == null || isToBeApplied(file, addon)) {
            if (!application.apply(file, name, addon)) {
                return false;
            }
        } else {
            application.endWait(path);
            if (!file.checksum().equals(settled.get(path)) && addon.lacksOutlineOf(file)) {
                application.describe(file, addon);
            }
        }
        settled.put(path, file.checksum());
        return true;
    }

    /**
     * Returns true if this server should apply the file. Servers get a new version of a file one at a time, and the other servers must
     * not apply their older copies in the meantime or at startup.
     */
    private boolean isToBeApplied(ManifestFile file, Addon addon) {
        if (addon.checksum().equals(file.checksum())) {
            return addon.waited() != null;
        }
        @Nullable String before = settled.get(file.path());
        @Nullable Instant applied = addon.fileChanged();
        if (applied == null || file.changed().isAfter(applied) || (before != null && !before.equals(file.checksum()))) {
            return true;
        }
        if (before == null) {
            LOG.atWarn()
                    .addKeyValue("file", file.path())
                    .addKeyValue("newerSince", applied)
                    .log("keeping a newer version of this manifest from another server; copy it to this server");
        }
        return false;
    }

    @Override
    public void close() {
        task.close();
    }
}
