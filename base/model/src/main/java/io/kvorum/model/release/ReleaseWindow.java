package io.kvorum.model.release;

import java.util.Optional;

/** The only declaration of the release beside which this one runs, and to which it rolls back. Stateless. */
public final class ReleaseWindow {
    /** The scripts read the commit from this line. */
    public static final String PREVIOUS_VERSION = "v1.36.0+kvorum1063113.4a2ca1fd";

    public static final MinorRelease PREVIOUS = new MinorRelease("1.1", MinorRelease.buildOf(PREVIOUS_VERSION));
    public static final MinorRelease CURRENT = new MinorRelease("1.2", PREVIOUS.firstBuild() + 1);

    /** The request header in which a node states its version before it has a Node. */
    public static final String HEADER = "Kvorum-Version";

    private ReleaseWindow() {}

    /**
     * Returns the reason and the remedy if a node's version is too old for this release.
     *
     * @param subject names the node, such as {@code this host}
     */
    public static Optional<String> refusal(String subject, String version) {
        return PREVIOUS.isNewerThan(version) ? Optional.of(tooOld(subject + " runs " + version)) : Optional.empty();
    }

    /** @param fact states which node runs which version */
    public static String tooOld(String fact) {
        return "%s, but Kvorum %s works only with release %s.0 or later; first upgrade it to %3$s.0 (%s) with that release's install script"
                .formatted(fact, CURRENT.name(), PREVIOUS.name(), PREVIOUS_VERSION);
    }
}
