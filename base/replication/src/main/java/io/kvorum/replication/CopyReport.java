package io.kvorum.replication;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;

/**
 * A node's last report about its copy. It stays unchanged while the node is down.
 *
 * @param percent the progress of a resynchronization or verification
 * @param problem empty for none
 * @param diskHung true while its disk completes no request
 */
public record CopyReport(
        Activity activity,
        int percent,
        String problem,
        Results results,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean diskHung) {
    public static final CopyReport NONE = new CopyReport(Activity.STOPPED, 0, "", new Results(0, 0, 0, false));
    private static final int MAX_PROBLEM_LENGTH = 300;

    /** The state of the copy's device. */
    public enum Activity {
        STOPPED,
        /** Its storage does not exist. */
        MISSING,
        /** A resynchronization was interrupted, so its data is unusable. */
        INCOMPLETE,
        /** The kernel has a request that it will never complete. */
        HUNG,
        /** Not current, and waiting to be synchronized with the owner. */
        CONNECTING,
        RESYNCHRONIZING,
        STANDBY,
        MOUNTED,
        /** Mounted, and comparing its blocks with the peer's. */
        VERIFYING
    }

    /**
     * The work that the copy has completed as the owner.
     *
     * @param sizeBytes the size to which it has expanded the file system
     * @param verification see {@link VolumeSpec#verification}
     * @param filled true if it has copied {@link VolumeSpec#source}
     */
    public record Results(long sizeBytes, long verification, long differingBytes, boolean filled) {}

    public CopyReport {
        Objects.requireNonNull(activity);
        Objects.requireNonNull(results);
        percent = activity == Activity.RESYNCHRONIZING || activity == Activity.VERIFYING
                ? Math.clamp(percent, 0, 100)
                : 0;
        problem = printable(problem);
    }

    public CopyReport(Activity activity, int percent, String problem, Results results) {
        this(activity, percent, problem, results, false);
    }

    public boolean isMounted() {
        return activity == Activity.MOUNTED || activity == Activity.VERIFYING;
    }

    public boolean isCatchingUp() {
        return activity == Activity.CONNECTING
                || activity == Activity.RESYNCHRONIZING
                || activity == Activity.INCOMPLETE;
    }

    /** Shortens the middle, because a message starts with the operation and ends with the cause. */
    static String printable(String text) {
        int half = MAX_PROBLEM_LENGTH / 2;
        String shortened = text.length() <= MAX_PROBLEM_LENGTH
                ? text
                : text.substring(0, half - 3) + "..." + text.substring(text.length() - half);
        return shortened.replaceAll("[^ -~]", " ");
    }
}
