package io.kvorum.kubelet.containerd;

import io.kvorum.cri.ImageRecords;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the names of images and hard links to their blobs while a repair removes them from containerd, and imports them again. An
 * air-gapped node may have no other copy. Every step can be repeated after a power failure. Not thread-safe.
 */
final class RetainedImages {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedImages.class);

    private final Path directory;
    private final Blobs store;
    private final Blobs retained;
    private final ImageNamesFile names;

    RetainedImages(NodePaths paths) {
        this.directory = paths.containerdRoot().resolve("retained-images");
        this.store = Blobs.of(paths);
        this.retained = new ImageLayout(directory).blobs();
        this.names = new ImageNamesFile(directory.resolve("image-names"));
    }

    boolean exist() {
        return Files.exists(directory);
    }

    /** Durably retains the names, and those of the blobs that exist. */
    void retain(Map<String, ImageRecords.Target> images, Iterable<String> digests) throws IOException {
        Directories.createPrivate(retained.directory());
        for (String digest : digests) {
            if (Files.exists(store.file(digest)) && Files.notExists(retained.file(digest))) {
                Files.createLink(retained.file(digest), store.file(digest));
            }
        }
        SortedMap<String, ImageRecords.Target> all = names.read();
        all.putAll(images);
        names.write(all);
        Directories.syncAll(directory);
        Directories.sync(directory.resolve(".."));
    }

    /**
     * Imports each retained image separately, so that a damaged one does not affect the others.
     *
     * @param present the names that containerd has, which may refer to newer images
     * @param importCommand the command that imports an archive, without the file name
     */
    void restore(Set<String> present, List<String> importCommand) throws IOException {
        SortedMap<String, ImageRecords.Target> missing = names.read();
        missing.keySet().removeAll(present);
        for (ImageRecords.Target target : missing.values().stream().distinct().toList()) {
            List<String> aliases = missing.keySet().stream()
                    .filter(name -> target.equals(missing.get(name)))
                    .toList();
            try {
                new ImageLayout(directory).importAs(aliases, target, importCommand);
                LOG.atInfo().addKeyValue("images", aliases).log("restored an image from its retained blobs");
            } catch (CommandFailed | NoSuchFileException failure) {
                LOG.atError()
                        .addKeyValue("images", aliases)
                        .addKeyValue("directory", directory)
                        .addKeyValue("reason", failure.getMessage())
                        .log("failed to restore an image; pull or import it again, or restart to retry");
            }
        }
    }

    /** Deletes the names and blobs that containerd has again, except for the blobs of images that are still missing. */
    void release(Set<String> present) throws IOException {
        store.sync();
        SortedMap<String, ImageRecords.Target> missing = names.read();
        missing.keySet().removeAll(present);
        names.write(missing);
        Set<String> needed = new HashSet<>();
        for (ImageRecords.Target target : missing.values()) {
            needed.addAll(retained.reachableFrom(target.digest()));
        }
        for (String digest : retained.digests()) {
            if (!needed.contains(digest) && Files.exists(store.file(digest))) {
                Files.delete(retained.file(digest));
            }
        }
        if (retained.digests().isEmpty()) {
            Directories.delete(directory);
        } else {
            LOG.atWarn()
                    .addKeyValue("directory", directory)
                    .log("keeping image blobs that were not restored; delete the directory if no image is missing");
        }
    }
}
