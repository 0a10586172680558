package io.kvorum.testkit.process;

import java.util.List;

/** Runs the commands of {@code io.kvorum.testcluster.Commands}. Thread-safe. */
public interface ClusterRuntime {
    /** The Java version that the clusters need. */
    int JAVA_VERSION = 25;

    /** Blocks until the command has finished. */
    List<String> call(List<String> request);
}
