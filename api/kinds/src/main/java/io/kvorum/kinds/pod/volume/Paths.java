package io.kvorum.kinds.pod.volume;

import io.kvorum.apimachinery.validation.Field;
import java.util.List;

/** Validates file system paths in volumes and mounts. Stateless. */
public final class Paths {
    private Paths() {}

    public static boolean hasBacksteps(String path) {
        return path.contains("..") && List.of(path.split("/")).contains("..");
    }

    public static void noBacksteps(Field path) {
        if (hasBacksteps(path.text())) {
            path.invalid("must not contain '..'");
        }
    }

    /** Requires a path that stays below the directory that it is resolved against. */
    public static void descending(Field path) {
        if (path.text().startsWith("/")) {
            path.invalid("must be a relative path");
        }
        noBacksteps(path);
    }

    /** Validates the path of a file in a volume. The kubelet reserves names that begin with two dots for its own entries. */
    static void file(Field path) {
        path.require();
        descending(path);
        if (path.text().startsWith("..") && !path.text().startsWith("../")) {
            path.invalid("must not start with '..'");
        }
    }
}
