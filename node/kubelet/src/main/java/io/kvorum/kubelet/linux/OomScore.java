package io.kvorum.kubelet.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The OOM score of this process. Stateless. */
public final class OomScore {
    /** The OOM score adjustment of upstream's kubelet, which is lower than that of every pod. */
    private static final String PROTECTED = "-999";

    private OomScore() {}

    /**
     * Makes the kernel kill any pod before this process, and before containerd, which inherits the score.
     *
     * @return false if the host does not allow it
     */
    public static boolean protectThisProcess() {
        try {
            Files.writeString(Path.of("/proc/self/oom_score_adj"), PROTECTED);
            return true;
        } catch (IOException withoutCapability) {
            return false;
        }
    }
}
