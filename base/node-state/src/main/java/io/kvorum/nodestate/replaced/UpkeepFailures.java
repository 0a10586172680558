package io.kvorum.nodestate.replaced;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Confines a failure to its path, so that one read-only disk or immutable file does not stop the upkeep of other data. Not thread-safe. */
final class UpkeepFailures {
    private static final Logger LOG = LoggerFactory.getLogger(UpkeepFailures.class);

    private final Set<Path> reported = new HashSet<>();

    /** Returns false if the step fails. Only the first failure of a path is logged. */
    boolean attempt(Path path, Erasure.Step<IOException> step) {
        try {
            step.run();
            reported.remove(path);
            return true;
        } catch (IOException e) {
            if (reported.size() > 2 * ErasureOrder.MAX_ENTRIES) {
                reported.clear();
            }
            if (reported.add(path)) {
                LOG.atWarn()
                        .addKeyValue("path", path)
                        .addKeyValue("reason", e.toString())
                        .log("failed to erase kept data; retrying every minute");
            }
            return false;
        }
    }
}
