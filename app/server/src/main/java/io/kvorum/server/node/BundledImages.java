package io.kvorum.server.node;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs the distribution's image archives in the directory that the kubelet imports images from. */
final class BundledImages {
    private static final Logger LOG = LoggerFactory.getLogger(BundledImages.class);

    private BundledImages() {}

    /**
     * Installs the image archives. A missing distribution directory, as in a development tree, is not an error: the images may come from
     * elsewhere.
     */
    static void provide(Path distributionImages, Path agentImages) {
        if (!Files.isDirectory(distributionImages)) {
            return;
        }
        try {
            Files.createDirectories(agentImages);
            try (DirectoryStream<Path> archives = Files.newDirectoryStream(distributionImages, "*.tar*")) {
                for (Path archive : archives) {
                    provideOne(archive, agentImages.resolve(archive.getFileName()));
                }
            }
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("folder", agentImages).setCause(e).log("cannot install the bundled images");
        }
    }

    private static void provideOne(Path archive, Path target) throws IOException {
        boolean isThere = Files.exists(target)
                && Files.size(target) == Files.size(archive)
                && Files.getLastModifiedTime(target).equals(Files.getLastModifiedTime(archive));
        if (!isThere) {
            Path fresh = target.resolveSibling(target.getFileName() + ".new");
            Files.copy(archive, fresh, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
            AtomicFile.publish(fresh, target);
        }
    }
}
