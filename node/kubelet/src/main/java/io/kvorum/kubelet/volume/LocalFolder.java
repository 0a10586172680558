package io.kvorum.kubelet.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Where a persistent volume of the class {@code local-path} is.
 *
 * @param root the folder that the node keeps such volumes in
 */
public record LocalFolder(Path root, Path path) {
    /** As K3s names them: nothing else can be made or removed without its root. */
    private static final Pattern NAME = Pattern.compile("pvc-[A-Za-z0-9][A-Za-z0-9._-]{0,250}");

    /** One that is named after its volume. */
    public static LocalFolder of(String parent, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid volume name; it must start with pvc-".formatted(name));
        }
        Path root = root(parent);
        return new LocalFolder(root, root.resolve(name));
    }

    /** @param folder relative, as the {@code pathPattern} of a class names it */
    public static LocalFolder below(String root, String folder) {
        Path all = root(root);
        Path path = all.resolve(folder);
        if (folder.isEmpty() || !path.equals(path.normalize()) || !path.startsWith(all) || path.equals(all)) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid volume directory under %s".formatted(folder, root));
        }
        return new LocalFolder(all, path);
    }

    private static Path root(String text) {
        Path folder = Path.of(text);
        if (!folder.isAbsolute() || !folder.equals(folder.normalize()) || folder.getNameCount() == 0) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid directory for volumes; use an absolute path".formatted(text));
        }
        return folder;
    }

    /** The folder that the volume's own is in. */
    Path parent() {
        return path.resolve("..").normalize();
    }

    /** A link on the way from the root, which a container may have made, would lead anywhere. */
    void requireNoLinks() throws IOException {
        for (Path each = parent(); !each.equals(root); each = each.resolve("..").normalize()) {
            if (Files.isSymbolicLink(each)) {
                throw new IOException(
                        "%s is a symbolic link where a volume directory is expected; remove it".formatted(each));
            }
        }
    }
}
