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
 * Keeps the cluster in line with the files of a server's folder of manifests: what is in a file is in the cluster, and what is taken
 * out of one goes. The objects stay when the whole file goes, as in K3s. The cluster remembers what was applied, so that a start
 * changes nothing, and several servers with the same file do not either. A thread of its own does the work.
 */
final class Manifests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Manifests.class);
    /** The part of the time between two looks after which what failed is tried again first. */
    private static final int FIRST_RETRY = 60;

    private final ManifestFolder folder;
    private final Definitions definitions;
    private final AddonObjects addons;
    private final FileApplication application;
    private final Duration look;
    private final InstantSource clock;
    private final CountDownLatch closing = new CountDownLatch(1);
    /** By file: the checksum that this server found when it had nothing more to do for the file. */
    private final Map<Path, String> settled = new HashMap<>();

    private boolean isDisabledGone;
    private @Nullable String folderFailure;
    private @Nullable Thread thread;

    /** @param look how long a change of the folder may go unseen */
    Manifests(
            ManifestFolder folder,
            Definitions definitions,
            AddonObjects addons,
            FileApplication application,
            Duration look,
            InstantSource clock) {
        this.folder = folder;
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

    /** @return whether there is nothing to be tried again */
    private boolean lookAtAll() {
        try {
            folder.make();
            if (!definitions.areServed()) {
                return false;
            }
            Map<String, Addon> known = addons.all();
            boolean isAllDone = removeDisabled(known);
            List<Path> files = folder.files();
            for (Map.Entry<Path, String> file : folder.addons(files, known).entrySet()) {
                isAllDone &= closing.getCount() == 0 || lookAt(file.getKey(), file.getValue(), known);
            }
            settled.keySet().retainAll(files);
            folderFailure = null;
            return isAllDone;
        } catch (IOException | RuntimeException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(folderFailure)) {
                LOG.atWarn().addKeyValue("reason", reason).log("failed to reconcile the manifests");
            }
            folderFailure = reason;
            return false;
        }
    }

    /** What {@code --disable} names leaves the cluster; a file of that name stays where it is. */
    private boolean removeDisabled(Map<String, Addon> known) {
        if (!isDisabledGone) {
            List<Addon> disabled = known.values().stream()
                    .filter(addon ->
                            folder.isLeftOut(Path.of(addon.source().isEmpty() ? addon.name() : addon.source())))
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
            file = folder.read(path, clock.instant()).orElse(null);
        } catch (IOException e) {
            application.refuse(path, name, addon, String.valueOf(e.getMessage()));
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
     * Servers are given a new version of a file one after the other: the others' older copies must not come back meanwhile, nor when
     * such a server starts.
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
