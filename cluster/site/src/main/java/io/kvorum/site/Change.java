package io.kvorum.site;

import io.kvorum.site.release.Release;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@link Rollout}: a release, or else settings.
 *
 * @param source the server that downloads the release
 * @param sourceUrl the URL of that server
 * @param keys the names of the changed settings
 * @param settings all settings after the change, {@linkplain SettingsCipher encrypted}
 * @param scheduled true if the restarts must begin within the upgrade window
 * @param skipsRejected true if a node must not install a release from which it was rolled back
 */
public record Change(
        @Nullable Release release,
        String source,
        String sourceUrl,
        List<String> keys,
        String settings,
        boolean scheduled,
        boolean skipsRejected) {
    public static Change ofSettings(List<String> keys, String settings) {
        return new Change(null, "", "", keys, settings, false, false);
    }

    /** Returns the release's version, or empty for settings. */
    public String version() {
        return release == null ? "" : release.version();
    }

    /** Completes the sentence "The ... has failed". */
    public String subject() {
        return release == null ? "change of " + String.join(", ", keys) : "upgrade to " + release.version();
    }

    Change withoutSettings() {
        return new Change(release, source, sourceUrl, keys, "", scheduled, skipsRejected);
    }
}
