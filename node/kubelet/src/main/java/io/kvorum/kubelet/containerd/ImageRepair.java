package io.kvorum.kubelet.containerd;

import io.kvorum.client.image.ImageReferences;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.ImageRecords;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.image.RuntimeImageVolumes;
import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs images after a power failure or damage to containerd's files, while containerd runs. Not thread-safe.
 */
public final class ImageRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ImageRepair.class);
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    /** Marks expiring leases, each of which belongs to a pull or an import. */
    private static final String EXPIRY = "containerd.io/gc.expire";

    private final ContainerdSettings settings;
    private final CriClient cri;
    private final ImageArchives archives;
    private final Blobs blobs;
    private final RetainedImages retained;

    public ImageRepair(ContainerdSettings settings, CriClient cri, ImageArchives archives) {
        this.settings = settings;
        this.cri = cri;
        this.archives = archives;
        this.blobs = Blobs.of(settings.paths());
        this.retained = new RetainedImages(settings.paths());
    }

    /** Saves the image names outside containerd's database. */
    public void saveNames() throws IOException {
        ImageNamesFile.of(settings.paths()).write(cri.records().all());
    }

    /** Removes the records of blobs whose files are missing, because pulls and imports skip every recorded blob. */
    public void forgetMissingBlobs() throws IOException {
        // A template may have moved containerd's data elsewhere.
        if (Files.notExists(
                new ContainerdData(settings.paths(), settings.defaults().snapshotter()).database())) {
            return;
        }
        List<String> missing = ctr("content", "list", "--quiet")
                .lines()
                .filter(Blobs.DIGEST.asMatchPredicate())
                .filter(digest -> Files.notExists(blobs.file(digest)))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        Set<String> affected = imagesWith(missing).keySet();
        LOG.atWarn()
                .addKeyValue("images", affected)
                .addKeyValue("files", missing.stream().map(blobs::file).toList())
                .log("image blobs are missing; images without an archive or a registry must be imported again");
        archives.importAgain(affected::contains);
        missing.forEach(digest -> ctr("content", "delete", digest));
    }

    private SortedMap<String, ImageRecords.Target> imagesWith(Collection<String> digests) throws IOException {
        SortedMap<String, ImageRecords.Target> found = new TreeMap<>();
        for (var image : cri.records().all().entrySet()) {
            if (!Collections.disjoint(blobs.reachableFrom(image.getValue().digest()), digests)) {
                found.put(image.getKey(), image.getValue());
            }
        }
        return found;
    }

    /** Pods get a removed image back from its archive, but containerd can only pull the pause image. */
    public void restorePauseImage() {
        if (cri.imageStatus(settings.pauseImage()).isEmpty()) {
            archives.importAgain(ImageReferences.fullName(settings.pauseImage())::equals);
        }
    }

    /** Imports the images that a repair has removed, from their retained blobs or else from their archives. */
    public void restoreRetained() throws IOException {
        if (retained.exist()) {
            collectGarbage();
            retained.restore(cri.records().all().keySet(), archives.importCommand());
            Set<String> present = cri.records().all().keySet();
            archives.importAgain(name -> !present.contains(name));
            archives.importNew();
            retained.release(cri.records().all().keySet());
        }
    }

    /**
     * Removes images whose unpacked layers may be incomplete, and retains them for {@link #restoreRetained}. containerd reuses a layer as
     * long as anything references it, so everything created from these images is removed too. Call it only when no container runs.
     *
     * @param images the image IDs
     */
    public void remove(Set<String> images) throws IOException {
        if (images.isEmpty()) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("images", images)
                .log("the host stopped before these images were synced to disk; unpacking them again");
        SortedMap<String, ImageRecords.Target> names = imagesWith(images);
        Set<String> digests = new TreeSet<>();
        for (ImageRecords.Target target : names.values()) {
            digests.addAll(blobs.reachableFrom(target.digest()));
        }
        retained.retain(names, digests);
        boolean hasPause = cri.imageStatus(settings.pauseImage())
                .map(Image::getId)
                .filter(images::contains)
                .isPresent();
        if (hasPause) {
            cri.listPodSandboxes(Map.of()).forEach(sandbox -> cri.removePodSandbox(sandbox.getId()));
        }
        cri.listContainers(Map.of()).stream()
                .filter(container -> images.contains(container.getImageRef()))
                .forEach(container -> cri.removeContainer(container.getId()));
        ctr("snapshots", "list")
                .lines()
                .map(line -> line.split("\\s+")[0])
                .filter(key -> key.startsWith(RuntimeImageVolumes.KEY))
                .forEach(view -> ctr("snapshots", "remove", view));
        images.forEach(cri::removeImage);
    }

    /** Deletes unreferenced layers now, so that no import reuses one that was not synced. */
    private void collectGarbage() {
        ctr("leases", "delete", "--sync", ctr("leases", "create").strip());
    }

    /** Releases the pulls that were in progress when the host stopped, which would otherwise reuse unsynced layers. */
    public void removeInterruptedPulls() {
        List<String> leases = ctr("leases", "list")
                .lines()
                .filter(line -> line.contains(EXPIRY))
                .map(line -> line.split("\\s+")[0])
                .toList();
        if (!leases.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("leases", "delete", "--sync"));
            words.addAll(leases);
            ctr(words.toArray(String[]::new));
        }
    }

    private String ctr(String... words) {
        return new Command(archives.ctr(words), "", DEADLINE).runOrThrow();
    }
}
