package io.kvorum.server.site;

import io.kvorum.model.OperatorError;
import io.kvorum.server.config.ConfigurationProblems;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.server.config.catalogue.IgnoredSetting;
import io.kvorum.site.SiteSettingsFile;
import io.kvorum.site.node.SettingsChange;
import java.util.List;
import java.util.Map;

/** Applies other site settings to a running server's configuration, without changing the server. Thread-safe. */
record SiteRules(NodeContext context, ServerConfig running) implements SettingsChange.Rules {
    @Override
    public boolean needsRestart(Map<String, List<String>> values) {
        return !running.roles().isWitness()
                && !read(values)
                        .site()
                        .options()
                        .values()
                        .equals(running.site().options().values());
    }

    @Override
    public boolean isLocal(String key) {
        return running.site().options().isLocal(key);
    }

    /** Returns this server's site-wide values, without those on trial. */
    Map<String, List<String>> storedValues() {
        return context.trial().values().isEmpty()
                ? running.site().options().values()
                : read(SiteSettingsFile.read(running.serverDirectory()).values())
                        .site()
                        .options()
                        .values();
    }

    /** Agents fetch these settings when they start. */
    boolean affectsAgents(Map<String, List<String>> values) {
        ServerConfig next = read(values);
        return !next.cluster().equals(running.cluster()) || next.hasBuiltInDns() != running.hasBuiltInDns();
    }

    private synchronized ServerConfig read(Map<String, List<String>> values) {
        Settings settings = context.settings().withSiteValues(values);
        try {
            ServerConfig config = ServerConfigReader.read(settings, context.host());
            List<IgnoredSetting> known = context.settings().unacknowledged();
            settings.unacknowledged().stream()
                    .filter(setting -> !known.contains(setting))
                    .findFirst()
                    .ifPresent(setting -> {
                        throw new OperatorError(setting.message());
                    });
            return config;
        } catch (ConfigurationProblems e) {
            throw new OperatorError(String.join("; ", e.problems()), e);
        }
    }
}
