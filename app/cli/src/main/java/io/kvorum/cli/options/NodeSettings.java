package io.kvorum.cli.options;

import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.Settings;
import io.kvorum.server.host.Logging;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the settings of this host's server or agent. Stateless. */
public final class NodeSettings {
    public static final Path CONFIG_FILE = NodeOptions.CONFIG.defaultValue();

    /** The default of {@code --data-dir}, in picocli's syntax. */
    public static final String DATA_DIR = "${env:K3S_DATA_DIR:-" + NodeOptions.DEFAULT_DATA_DIR + "}";

    private NodeSettings() {}

    public static Settings read(OptionTable options, List<String> arguments) {
        return Settings.merge(options, arguments, System.getenv(), new ConfigurationFiles(CONFIG_FILE));
    }

    /** Configures logging, then logs the configuration warnings. */
    public static void startLogging(Settings settings, boolean isVerbose, Class<?> command) {
        Logging.start(isVerbose, settings.find(NodeOptions.LOG), settings.isOn(NodeOptions.ALSOLOGTOSTDERR));
        Logger log = LoggerFactory.getLogger(command);
        settings.warnings().forEach(warning -> log.atWarn().log(warning));
    }
}
