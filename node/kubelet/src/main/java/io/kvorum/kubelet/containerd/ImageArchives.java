package io.kvorum.kubelet.containerd;

import io.kvorum.client.image.ImageReferences;
import io.kvorum.cri.ImageRecords;
import io.kvorum.files.AtomicFile;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the administrator's archives in {@code agent/images} and the {@link BundledImages} once, and again when they change. The
 * administrator's images take precedence, and their directory is only read. The record of imports is stored with containerd's data, so that
 * a fresh containerd imports them all. Not thread-safe, except for {@link #unpack} and {@link ImagePulls.SpareImages}.
 */
public final class ImageArchives implements ImagePulls.SpareImages {
    static final String RECORD = "imported-archives";

    private static final Logger LOG = LoggerFactory.getLogger(ImageArchives.class);
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    /** The prefix of the key that records an archive's images. The archive's name follows the prefix. */
    private static final String CONTENT = "images of ";

    /** The tag of an on-demand archive that matches every tag of its image. */
    private static final String ANY = ":any";

    private static final int MOST_SCANS_BETWEEN_RETRIES = 32;
    private static final Pattern TAG = Pattern.compile(":[^:/@]+$");

    private final Path directory;
    private final BundledImages bundled;
    private final Path notes;
    private final Path ctr;
    private final Path socket;
    private final List<String> importCommand;
    private final Blobs blobs;
    /** The number of scans since the import of an archive first failed, by the archive's name and mark. */
    private Map<String, Integer> failing = Map.of();

    /**
     * @param distribution the distribution's directory of images
     * @param external the socket of an external containerd. Its data may be deleted unnoticed, so every boot repeats the imports.
     */
    public ImageArchives(ContainerdSettings settings, Path distribution, Optional<Path> external) {
        this.directory = settings.paths().images();
        this.bundled = new BundledImages(distribution, ImageArchives::namesIn);
        this.notes = (external.isPresent()
                        ? settings.paths().run()
                        : settings.paths().containerdRoot())
                .resolve(RECORD);
        this.blobs = Blobs.of(settings.paths());
        this.ctr = settings.programs().ctr();
        this.socket = external.orElse(settings.paths().containerdSocket());
        List<String> words = new ArrayList<>(
                ctr("images", "import", "--snapshotter", settings.defaults().snapshotter()));
        if (settings.programs().version().hasTransferService()) {
            words.add("--local");
        }
        this.importCommand = List.copyOf(words);
    }

    /** Creates the empty directory, because runbooks copy archives into it. */
    public void createDirectory() throws IOException {
        Files.createDirectories(directory);
    }

    public List<String> importCommand() {
        return importCommand;
    }

    /** Imports new archives and returns their number. A failed import is logged, and retried with a backoff or when the archive changes. */
    public int importNew() {
        Properties imported = readNotes();
        Map<String, Integer> stillFailing = new HashMap<>();
        int count = 0;
        for (Path archive : sources()) {
            String name = keyOf(archive);
            String mark = markOf(archive);
            if (mark.isEmpty() || (mark.equals(imported.getProperty(name)) && imported.containsKey(CONTENT + name))) {
                continue;
            }
            if (isBundled(archive) && isReplaced(archive, imported)) {
                continue;
            }
            int scans = failing.getOrDefault(name + mark, 0);
            if ((Integer.bitCount(scans) == 1 || scans % MOST_SCANS_BETWEEN_RETRIES == 0)
                    && importKeepingSupplied(archive, imported)) {
                count++;
                imported.setProperty(CONTENT + name, String.join(" ", namesIn(archive)));
                imported.setProperty(name, mark);
            } else {
                stillFailing.put(name + mark, scans + 1);
            }
        }
        failing = stillFailing;
        if (count > 0) {
            writeNotes(imported);
        }
        return count;
    }

    /**
     * Imports the on-demand archive that contains the image. These archives wait for a pod's request, to save startup time and disk
     * space. Thread-safe.
     *
     * @return false if no such archive contains the image, or if one of the administrator's does
     */
    @Override
    public boolean bring(String image) {
        String name = ImageReferences.fullName(image);
        String anyTag = TAG.matcher(name).replaceFirst(ANY);
        for (Path archive : archives(bundled.onDemand())) {
            Set<String> names = bundled.importedNames(archive);
            if (names.contains(name)) {
                Properties imported = readNotes();
                return !contentOf(archives(directory), imported).contains(name)
                        && importKeepingSupplied(archive, imported);
            }
            if (names.contains(anyTag)) {
                return importOne(archive) && name(anyTag, name);
            }
        }
        return false;
    }

    @Override
    public boolean has(String image) {
        String name = ImageReferences.fullName(image);
        List<String> names = List.of(name, TAG.matcher(name).replaceFirst(ANY));
        return archives(bundled.onDemand()).stream()
                .anyMatch(archive -> !Collections.disjoint(bundled.importedNames(archive), names));
    }

    /**
     * Imports an archive again after its image was removed. Thread-safe.
     *
     * @return false if no existing archive contained the image
     */
    @Override
    public boolean bringBack(String image) {
        String name = ImageReferences.fullName(image);
        Properties imported = readNotes();
        return Stream.concat(archives(directory).stream(), bundled.importable().stream())
                .filter(archive -> (isBundled(archive)
                                ? bundled.importedNames(archive)
                                : contentOf(List.of(archive), imported))
                        .contains(name))
                .anyMatch(archive -> importKeepingSupplied(archive, imported));
    }

    @Override
    public Optional<String> standInFor(String image) {
        String name = ImageReferences.fullName(image);
        return bundled.standInFor(name).filter(_ -> !images().contains(name));
    }

    /** The administrator's archives, followed by the bundled ones. */
    private List<Path> sources() {
        return Stream.concat(archives(directory).stream(), bundled.atStartup().stream())
                .toList();
    }

    /** Returns true if the administrator supplies every image of this bundled archive. */
    private boolean isReplaced(Path archive, Properties imported) {
        Set<String> names = bundled.namesIn(archive);
        return !names.isEmpty() && contentOf(archives(directory), imported).containsAll(names);
    }

    private boolean isBundled(Path archive) {
        return !archive.startsWith(directory);
    }

    private String keyOf(Path archive) {
        return (isBundled(archive) ? "bundled/" : "") + archive.getFileName();
    }

    private Set<String> contentOf(List<Path> archives, Properties imported) {
        return archives.stream()
                .flatMap(archive -> Stream.of(
                        imported.getProperty(CONTENT + keyOf(archive), "").split(" ")))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    /** A bundled archive has several names, and the administrator's archives must get theirs back. */
    private boolean importKeepingSupplied(Path archive, Properties imported) {
        Set<String> taken = isBundled(archive) ? bundled.importedNames(archive) : Set.of();
        return importOne(archive)
                && archives(directory).stream()
                        .filter(own -> !Collections.disjoint(taken, contentOf(List.of(own), imported)))
                        .allMatch(this::importOne);
    }

    private static Set<String> namesIn(Path archive) {
        try {
            return new ImageArchive(archive).imageNames();
        } catch (CommandFailed failure) {
            LOG.atWarn()
                    .addKeyValue("archive", archive)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to read an image archive");
            return Set.of();
        }
    }

    /** Adds the requested tag to an imported image. */
    private boolean name(String known, String image) {
        String tag = image.substring(image.lastIndexOf(':'));
        List<String> words = new ArrayList<>(ctr("images", "tag", "--force", known));
        words.add(known.substring(0, known.length() - ANY.length()) + tag);
        try {
            new Command(words, "", DEADLINE).runOrThrow();
            return true;
        } catch (CommandFailed failure) {
            LOG.atError()
                    .addKeyValue("image", image)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to tag an imported image");
            return false;
        }
    }

    /** Completes an import that has ended before it unpacked the layers. Thread-safe. */
    public void unpack(ImageRecords.Target image, long bytes, String snapshotter) {
        List<String> words = ctr("snapshots", "unpack", "--snapshotter", snapshotter, image.digest());
        new Command(words, "", ImageArchive.deadline(bytes)).runOrThrow();
    }

    List<String> ctr(String... words) {
        return Stream.concat(Stream.of(ctr.toString(), "-a", socket.toString(), "-n", "k8s.io"), Stream.of(words))
                .toList();
    }

    /** Makes the next scan import the archives again that contain an image with a matching name. */
    void importAgain(Predicate<String> isLost) {
        Properties imported = readNotes();
        for (Path archive : sources()) {
            if (contentOf(List.of(archive), imported).stream().anyMatch(isLost)) {
                imported.remove(keyOf(archive));
            }
        }
        writeNotes(imported);
    }

    /** The imported images of the archives that still exist. */
    public Set<String> images() {
        Properties imported = readNotes();
        return contentOf(sources(), imported);
    }

    private static List<Path> archives(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return new ArrayList<>(
                    files.filter(ImageArchives::isArchive).sorted().toList());
        } catch (IOException failure) {
            LOG.atWarn().addKeyValue("folder", directory).setCause(failure).log("failed to list the image archives");
            return List.of();
        }
    }

    private static boolean isArchive(Path file) {
        String name = file.getFileName().toString();
        return Stream.of(".tar", ".tar.gz", ".tgz", ".tar.zst").anyMatch(name::endsWith) && Files.isRegularFile(file);
    }

    private static String markOf(Path archive) {
        try {
            return Files.size(archive) + "@"
                    + Files.getLastModifiedTime(archive).toMillis();
        } catch (IOException vanished) {
            return "";
        }
    }

    /** Imports one archive; returns false if it cannot be imported. */
    private boolean importOne(Path archive) {
        long start = System.nanoTime();
        try {
            Optional<String> standIn = BundledImages.standInName(archive).filter(_ -> isBundled(archive));
            if (standIn.isPresent()) {
                bundled.importAs(standIn.get(), archive, importCommand, notes.resolveSibling("stand-in"));
            } else {
                new ImageArchive(archive).readBy(importCommand, List.of()).runOrThrow();
            }
            blobs.sync();
            LOG.atInfo()
                    .addKeyValue("archive", archive.getFileName())
                    .addKeyValue("millis", (System.nanoTime() - start) / 1_000_000)
                    .log("imported images");
            return true;
        } catch (CommandFailed | IOException failure) {
            LOG.atError()
                    .addKeyValue("archive", archive)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to import an image archive");
            return false;
        }
    }

    private Properties readNotes() {
        Properties imported = new Properties();
        if (Files.exists(notes)) {
            try {
                String text = Files.readString(notes);
                // Omits a truncated last line.
                imported.load(new StringReader(text.substring(0, text.lastIndexOf('\n') + 1)));
            } catch (IOException | IllegalArgumentException unreadable) {
                LOG.atWarn()
                        .addKeyValue("file", notes)
                        .setCause(unreadable)
                        .log("failed to read the record of imported images");
            }
        }
        return imported;
    }

    private void writeNotes(Properties imported) {
        Path fresh = notes.resolveSibling("imported-archives.new");
        try {
            try (var out = Files.newBufferedWriter(fresh)) {
                imported.store(out, null);
            }
            AtomicFile.publish(fresh, notes);
        } catch (IOException failure) {
            LOG.atWarn()
                    .addKeyValue("file", notes)
                    .setCause(failure)
                    .log("failed to write the record of imported images");
        }
    }
}
