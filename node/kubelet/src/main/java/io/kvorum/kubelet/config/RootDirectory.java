package io.kvorum.kubelet.config;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.model.OperatorError;
import io.kvorum.model.argument.UnsupportedValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the kubelet's root directory. The directory in use is kept while it contains pods, because their volumes are mounted and
 * recorded there. While that is not the standard directory, the standard one contains two links: {@code root-dir}, which the killall and
 * uninstall scripts also read, and {@code pods}, for programs that expect the volumes at the standard path. Immutable.
 */
public record RootDirectory(Path standard) {
    public static final RootDirectory OF_HOST = new RootDirectory(NodePaths.DEFAULT_ROOT);

    private static final Logger LOG = LoggerFactory.getLogger(RootDirectory.class);
    private static final String PODS = "pods";

    /** @throws IllegalArgumentException if {@link #select} would not return this directory */
    void check(String setting) {
        Path wanted = wanted(setting);
        try {
            if (!canChangeTo(wanted)) {
                throw new UnsupportedValue(
                        "%s still contains pods; drain the node, run k3s-killall.sh, move that directory into %s and start the node"
                                .formatted(inUse().resolve(PODS), wanted));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the kubelet's root directory: " + e, e);
        }
        Stream.iterate(wanted, Objects::nonNull, Path::getParent)
                .filter(path -> Files.exists(path, LinkOption.NOFOLLOW_LINKS))
                .findFirst()
                .filter(path -> !Files.isDirectory(path) || !Files.isWritable(path))
                .ifPresent(path -> {
                    throw new IllegalArgumentException(path + " is not a writable directory");
                });
    }

    /** Returns the directory to use, and records it. Idempotent. */
    public Path select(String setting) {
        Path wanted = wanted(setting);
        try {
            if (!canChangeTo(wanted)) {
                LOG.atWarn()
                        .addKeyValue("directory", inUse())
                        .log("keeping the kubelet's root directory, because it contains pods");
                return inUse();
            }
            record(wanted);
            return wanted;
        } catch (IOException e) {
            throw new OperatorError("cannot use %s as the kubelet's root directory: %s".formatted(wanted, e), e);
        }
    }

    private Path wanted(String setting) {
        return setting.isEmpty() ? standard : Path.of(setting).normalize();
    }

    private Path link() {
        return standard.resolve("root-dir");
    }

    private Path inUse() throws IOException {
        return Files.isSymbolicLink(link()) ? Files.readSymbolicLink(link()) : standard;
    }

    private boolean canChangeTo(Path wanted) throws IOException {
        Path current = inUse();
        return current.equals(wanted)
                || isSameDirectory(current, wanted)
                || Directories.names(current.resolve(PODS)).isEmpty();
    }

    private static boolean isSameDirectory(Path one, Path other) throws IOException {
        return Files.exists(one) && Files.exists(other) && one.toRealPath().equals(other.toRealPath());
    }

    private void record(Path root) throws IOException {
        Path pods = standard.resolve(PODS);
        if (root.equals(standard) || isSameDirectory(root, standard)) {
            if (Files.isSymbolicLink(link())) {
                if (Files.isSymbolicLink(pods)) {
                    AtomicFile.delete(pods);
                }
                AtomicFile.delete(link());
            }
            return;
        }
        Files.createDirectories(standard);
        Files.createDirectories(root.resolve(PODS));
        AtomicFile.link(link(), root);
        // File.delete fails for a mount point and for a directory that is not empty.
        if (!Files.exists(pods)
                || (!Files.isSameFile(pods, root.resolve(PODS)) && pods.toFile().delete())) {
            AtomicFile.link(pods, root.resolve(PODS));
        }
    }
}
