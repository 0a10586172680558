package io.kvorum.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the cluster with a server's manifests directory, on a dedicated thread. Objects removed from a file are pruned; deleting
 * the whole file keeps its objects, as in K3s. Addon objects record what was applied, so a restart or another server with the same file
 * changes nothing.
 */
final class Manifests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Manifests.class);
    /** The first retry delay is the polling interval divided by this. */
    private static final int FIRST_RETRY = 60;

    private final ManifestDirectory directory;
    private final K3sCrdInstaller definitions;
    private final AddonObjects addons;
    private final ManifestApplier application;
    private final Duration look;
    private final InstantSource clock;
    private final CountDownLatch closing = new CountDownLatch(1);
    /** The checksum of each file when it was last fully reconciled. */
    private final Map<Path, String> settled = new HashMap<>();

    private boolean isDisabledGone;
    private @Nullable String directoryFailure;
    private @Nullable Thread thread;

    /** @param look the polling interval */
    Manifests(
            ManifestDirectory directory,
            K3sCrdInstaller definitions,
            AddonObjects addons,
            ManifestApplier application,
            Duration look,
            InstantSource clock) {
        this.directory = directory;
        this.definitions = definitions;
        this.addons = addons;
        this.application = application;
        this.look = look;
        this.clock = clock;
    }

    void start() {
        thread = Thread.ofVirtual().name("manifests").start(this::run);
    }

    private void run() {
        Duration retry = look.dividedBy(FIRST_RETRY);
        Duration wait;
        try {
            do {
                boolean isDone = lookAtAll();
                wait = isDone ? look : retry;
                retry = isDone ? look.dividedBy(FIRST_RETRY) : min(retry.multipliedBy(2), look);
            } while (!closing.await(wait.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** @return false if a retry is needed */
    private boolean lookAtAll() {
        try {
            directory.make();
            if (!definitions.areServed()) {
                return false;
            }
            Map<String, Addon> known = addons.all();
            boolean isAllDone = removeDisabled(known);
            List<Path> files = directory.files();
            for (Map.Entry<Path, String> file : directory.addons(files, known).entrySet()) {
                isAllDone &= closing.getCount() == 0 || lookAt(file.getKey(), file.getValue(), known);
            }
            settled.keySet().retainAll(files);
            directoryFailure = null;
            return isAllDone;
        } catch (IOException | RuntimeException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(directoryFailure)) {
                LOG.atWarn().addKeyValue("reason", reason).log("failed to reconcile the manifests");
            }
            directoryFailure = reason;
            return false;
        }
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

    private boolean lookAt(Path path, String name, Map<String, Addon> known) {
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
        } else if (isToBeApplied(file, addon) && !application.apply(file, name, addon)) {
            return false;
        }
        settled.put(path, file.checksum());
        return true;
    }

    /**
     * Returns true if this server should apply the file. Servers get a new version of a file one at a time, and the other servers must
     * not apply their older copies in the meantime or at startup.
     */
    private boolean isToBeApplied(ManifestFile file, @Nullable Addon addon) {
        if (addon == null) {
            return true;
        }
        if (addon.checksum().equals(file.checksum())) {
            return false;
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
        closing.countDown();
        Thread running = thread;
        if (running != null) {
            try {
                running.join(Duration.ofSeconds(5));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
