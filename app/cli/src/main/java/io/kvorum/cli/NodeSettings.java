package io.kvorum.cli;

import io.kvorum.server.Logging;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.Settings;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where the settings of this machine's server or agent come from. Stateless. */
final class NodeSettings {
    static final Path CONFIG_FILE = Path.of("/etc/rancher/k3s/config.yaml");

    private NodeSettings() {}

    static Settings read(OptionTable options, List<String> arguments) {
        return Settings.merge(options, arguments, System.getenv(), new ConfigurationFiles(CONFIG_FILE));
    }

    /** Logs as the settings want it, at first what is odd about them. */
    static void startLogging(Settings settings, boolean isVerbose, Class<?> command) {
        Logging.start(isVerbose, settings.text("log").map(Path::of), settings.isOn("alsologtostderr"));
        Logger log = LoggerFactory.getLogger(command);
        settings.warnings().forEach(warning -> log.atWarn().log(warning));
    }
}
