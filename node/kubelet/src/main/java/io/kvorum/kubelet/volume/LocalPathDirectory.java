package io.kvorum.kubelet.volume;

import io.kvorum.nodestate.replaced.ReplacedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The directory of a {@code local-path} persistent volume.
 *
 * @param root the node's directory for such volumes
 */
public record LocalPathDirectory(Path root, Path path) {
    /**
     * Matches K3s's names for volume directories. Unless a root directory is specified, only directories with such a name can be created
     * or removed.
     */
    private static final Pattern NAME = Pattern.compile("pvc-[A-Za-z0-9][A-Za-z0-9._-]{0,250}");

    /** A directory named after its volume. */
    public static LocalPathDirectory of(String parent, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid volume name; it must start with pvc-".formatted(name));
        }
        Path root = root(parent);
        return new LocalPathDirectory(root, root.resolve(name));
    }

    /** @param directory a relative path, from the {@code pathPattern} of a StorageClass */
    public static LocalPathDirectory below(String root, String directory) {
        Path all = root(root);
        Path path = all.resolve(directory);
        if (directory.isEmpty()
                || !path.equals(path.normalize())
                || !path.startsWith(all)
                || path.equals(all)
                || path.startsWith(all.resolve(ReplacedData.DIRECTORY))) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid volume directory under %s".formatted(directory, root));
        }
        return new LocalPathDirectory(all, path);
    }

    private static Path root(String text) {
        Path directory = Path.of(text);
        if (!directory.isAbsolute() || !directory.equals(directory.normalize()) || directory.getNameCount() == 0) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid directory for volumes; use an absolute path".formatted(text));
        }
        return directory;
    }

    /** The parent of the volume's directory. */
    Path parent() {
        return path.resolve("..").normalize();
    }

    /**
     * Throws if a directory between the root and the volume's directory is a symbolic link. A container may have created such a link,
     * and it can point anywhere.
     */
    void requireNoLinks() throws IOException {
        for (Path each = parent(); !each.equals(root); each = each.resolve("..").normalize()) {
            if (Files.isSymbolicLink(each)) {
                throw new IOException(
                        "%s is a symbolic link where a volume directory is expected; remove it".formatted(each));
            }
        }
    }
}
