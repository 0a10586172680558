package io.kvorum.server.site;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.release.RemoveAfter;
import io.kvorum.nodestate.NodeFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Two files without which release 1.1 would, after a rollback, ignore the server's role flags and prefer the host's containerd.
 * Stateless.
 */
@RemoveAfter("1.2")
public record RollbackMarkers(Path dataDir) {
    private static final Logger LOG = LoggerFactory.getLogger(RollbackMarkers.class);

    /** Lists the flags that release 1.1 ignores. */
    public Path deferredFlags() {
        return NodeFile.DEFERRED_FLAGS.in(dataDir);
    }

    public Path bundledRuntime() {
        return NodeFile.BUNDLED_RUNTIME.in(dataDir);
    }

    void write(boolean isServer, boolean runsPods) {
        try {
            if (isServer
                    && (Files.notExists(deferredFlags())
                            || deferredFlags().toFile().length() > 0)) {
                AtomicFile.write(deferredFlags(), "", "rw-------");
            }
            if (runsPods && Files.notExists(bundledRuntime())) {
                AtomicFile.write(bundledRuntime(), "", "rw-r--r--");
            }
        } catch (UncheckedIOException e) {
            LOG.atWarn().setCause(e).log("failed to write a marker file; the next start retries");
        }
    }
}
