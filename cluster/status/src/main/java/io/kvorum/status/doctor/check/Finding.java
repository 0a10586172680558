package io.kvorum.status.doctor.check;

/**
 * A problem, and the shell command that fixes it.
 *
 * @param node the node on which to run the command
 */
public record Finding(Severity severity, String problem, String explanation, String node, String command) {
    /** The urgency of a finding. */
    public enum Severity {
        /** The cluster works, but is at risk. */
        WARNING,
        /** Something does not work, or is about to fail. */
        ERROR;

        static Severity errorIf(boolean isError) {
            return isError ? ERROR : WARNING;
        }
    }
}
