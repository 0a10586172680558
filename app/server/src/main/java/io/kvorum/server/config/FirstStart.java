package io.kvorum.server.config;

import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.server.config.catalogue.IgnoredSetting;
import io.kvorum.server.config.catalogue.Impact;
import java.util.List;

/** Keeps a new node from starting without a restriction that its configuration asks for. Writes nothing. Stateless. */
public final class FirstStart {
    private FirstStart() {}

    /**
     * Must run before the node writes to its data directory.
     *
     * @throws ConfigurationProblems if the node must not start
     */
    public static void check(Settings settings) {
        List<String> problems =
                blockingSettings(settings).stream().map(FirstStart::message).toList();
        if (!problems.isEmpty()) {
            throw new ConfigurationProblems(problems);
        }
    }

    /** Returns nothing for a node that has run in its role or restores a snapshot, because an upgrade or a recovery must not fail. */
    public static List<IgnoredSetting> blockingSettings(Settings settings) {
        NodeHistory history = settings.readHistory();
        boolean isNew = (settings.isOfServer() ? history.isNewServer() : history instanceof NodeHistory.New)
                && !settings.isSet(ServerOptions.CLUSTER_RESET_RESTORE_PATH);
        return settings.unacknowledged().stream()
                .filter(setting -> isNew && setting.impact() == Impact.RESTRICTING)
                .toList();
    }

    public static String message(IgnoredSetting setting) {
        return "%s. It may restrict access or protect data, so a new node does not start. Correct or remove it, or add --%s=%s"
                .formatted(setting.message(), NodeOptions.ACKNOWLEDGE_UNSUPPORTED.name(), setting.name());
    }
}
