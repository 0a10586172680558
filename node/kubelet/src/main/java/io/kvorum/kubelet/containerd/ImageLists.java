package io.kvorum.kubelet.containerd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pre-pulls the images listed in the {@code .txt} files of {@code agent/images}, one per line: once, and again when a list changes.
 * Failed pulls are retried at every scan. Not thread-safe.
 */
public final class ImageLists {
    private static final Logger LOG = LoggerFactory.getLogger(ImageLists.class);

    private final Path directory;
    private final Consumer<String> puller;
    /** The content of each list when it was last pulled. */
    private final Map<Path, String> pulled = new HashMap<>();
    /** The lists whose failure has been logged already. */
    private final Set<Path> failed = new HashSet<>();

    /** @param puller pulls an image from its registry, or throws */
    public ImageLists(Path directory, Consumer<String> puller) {
        this.directory = directory;
        this.puller = puller;
    }

    /** The images that the lists currently contain. */
    public Set<String> images() {
        Set<String> images = new HashSet<>();
        for (Path list : lists()) {
            try {
                images.addAll(imagesIn(Files.readString(list)));
            } catch (IOException vanished) {
                LOG.atDebug().addKeyValue("list", list).log("failed to read an image list");
            }
        }
        return images;
    }

    public void pullNew() {
        lists().forEach(this::pull);
    }

    private List<Path> lists() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".txt"))
                    .sorted()
                    .toList();
        } catch (IOException failure) {
            LOG.atWarn().addKeyValue("folder", directory).setCause(failure).log("failed to find the image lists");
            return List.of();
        }
    }

    private static List<String> imagesIn(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    private void pull(Path list) {
        try {
            String text = Files.readString(list);
            if (text.equals(pulled.get(list))) {
                return;
            }
            List<String> images = imagesIn(text);
            images.forEach(puller);
            pulled.put(list, text);
            failed.remove(list);
            LOG.atInfo()
                    .addKeyValue("list", list)
                    .addKeyValue("images", images.size())
                    .log("pulled images");
        } catch (IOException | RuntimeException failure) {
            if (failed.add(list)) {
                LOG.atWarn()
                        .addKeyValue("list", list)
                        .addKeyValue("reason", failure.getMessage())
                        .log("failed to pull the images of an image list, retrying");
            }
        }
    }
}
