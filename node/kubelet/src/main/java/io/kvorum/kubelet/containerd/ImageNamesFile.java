package io.kvorum.kubelet.containerd;

import io.kvorum.cri.ImageRecords;
import io.kvorum.files.AtomicFile;
import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A file with one line for each image name: the name, and the media type and digest of its manifest. Not thread-safe. */
record ImageNamesFile(Path file) {
    private static final Pattern LINE = Pattern.compile("(?m)^(\\p{Graph}+) (\\p{Graph}+) (" + Blobs.DIGEST + ")$");

    /** The copy of the names in containerd's database, without which the blobs are unusable. */
    static ImageNamesFile of(NodePaths paths) {
        return new ImageNamesFile(paths.containerdRoot().resolve("image-names"));
    }

    /** Skips damaged lines. */
    SortedMap<String, ImageRecords.Target> read() throws IOException {
        SortedMap<String, ImageRecords.Target> images = new TreeMap<>();
        LINE.matcher(text())
                .results()
                .forEach(line -> images.put(line.group(1), new ImageRecords.Target(line.group(2), line.group(3))));
        return images;
    }

    /** Writes the file unless it is up to date. */
    void write(SortedMap<String, ImageRecords.Target> images) throws IOException {
        var lines = new StringBuilder();
        images.forEach((name, target) -> lines.append(name + " " + target.mediaType() + " " + target.digest() + "\n"));
        if (!text().contentEquals(lines)) {
            AtomicFile.write(file, lines.toString(), "rw-------");
        }
    }

    private String text() throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }
}
