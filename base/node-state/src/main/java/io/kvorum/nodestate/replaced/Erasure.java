package io.kvorum.nodestate.replaced;

import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gate for erasing a user's data: volumes and their copies, backups, snapshots, keys, Helm releases and etcd data. Each erasure needs
 * {@link Grounds}, and is logged before it begins, so that the log also explains one that was interrupted. Stateless.
 */
public final class Erasure {
    private static final Logger LOG = LoggerFactory.getLogger(Erasure.class);

    /** A step that erases data, such as a request to a bucket. */
    @FunctionalInterface
    public interface Step<E extends Exception> {
        void run() throws E;
    }

    private Erasure() {}

    /** Erases a file or a directory tree durably. Does nothing if it does not exist. */
    public static void erase(Path path, Grounds grounds) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        erase(path.toString(), grounds, () -> Directories.delete(path));
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            Directories.sync(parent);
        }
    }

    /**
     * Erases data that is not a local path.
     *
     * @param subject names the data in the log, such as {@code backup 1a2b in s3://bucket}; it must contain no secret
     */
    public static <E extends Exception> void erase(String subject, Grounds grounds, Step<E> step) throws E {
        LOG.atInfo()
                .addKeyValue("subject", subject)
                .addKeyValue("reason", grounds.describe())
                .log("erasing data");
        step.run();
    }
}
