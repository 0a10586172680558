package io.kvorum.kubelet.containerd;

import io.kvorum.cri.ImageRecords;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the names of images and hard links to their blobs while a repair removes them from containerd, and imports them again. An
 * air-gapped node may have no other copy. Every step can be repeated after a power failure. Not thread-safe.
 */
final class RetainedImages {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedImages.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final Blobs store;
    private final Blobs retained;
    private final ImageNamesFile names;

    RetainedImages(NodePaths paths) {
        this.directory = paths.containerdRoot().resolve("retained-images");
        this.store = Blobs.of(paths);
        this.retained = new Blobs(directory.resolve("blobs/sha256"));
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
                restore(target, aliases, importCommand);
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

    private void restore(ImageRecords.Target target, List<String> aliases, List<String> importCommand)
            throws IOException {
        ObjectNode index = JSON.createObjectNode().put("schemaVersion", 2);
        ArrayNode manifests = index.putArray("manifests");
        for (String name : aliases) {
            manifests
                    .addObject()
                    .put("mediaType", target.mediaType())
                    .put("digest", target.digest())
                    .put("size", Files.size(retained.file(target.digest())))
                    .putObject("annotations")
                    .put(ImageArchive.NAME, name);
        }
        Files.writeString(directory.resolve("index.json"), index.toString());
        Files.writeString(directory.resolve("oci-layout"), "{\"imageLayoutVersion\":\"1.0.0\"}");
        List<String> files = new ArrayList<>(List.of("oci-layout", "index.json"));
        long bytes = 0;
        for (String digest : retained.reachableFrom(target.digest())) {
            if (Files.exists(retained.file(digest))) {
                files.add(directory.relativize(retained.file(digest)).toString());
                bytes += Files.size(retained.file(digest));
            }
        }
        List<String> words =
                new ArrayList<>(List.of("sh", "-c", "tar -cf - -C \"$0\" -T - | \"$@\" -", directory.toString()));
        words.addAll(importCommand);
        runImport(new Command(words, String.join("\n", files) + "\n", ImageArchive.deadline(bytes)));
    }

    /** containerd adds the image's ID as a name when the first name appears. An import that creates it at the same time fails. */
    private static void runImport(Command command) {
        try {
            command.runOrThrow();
        } catch (CommandFailed failure) {
            if (!String.valueOf(failure.getMessage()).contains("already exists")) {
                throw failure;
            }
            command.runOrThrow();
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
