package io.kvorum.server.site;

import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.Settings;
import io.kvorum.site.SiteSettingsFile;
import io.kvorum.site.node.Installation;
import io.kvorum.site.node.SettingsTrial;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The parts of a node's process that outlast a restart of the node within it.
 *
 * @param restart restarts the node for the given reason, and must not block
 */
public record NodeContext(
        Settings settings,
        HostInfo host,
        Optional<Installation> installation,
        SettingsTrial trial,
        Consumer<String> restart) {
    public NodeContext with(Settings other) {
        return new NodeContext(other, host, installation, trial, restart);
    }

    /** Returns the settings with the site's current values, or with those on trial. */
    public Settings currentSettings() {
        return settings.withSiteValues(trial.values()
                .orElseGet(
                        () -> SiteSettingsFile.read(settings.serverDirectory()).values()));
    }
}
