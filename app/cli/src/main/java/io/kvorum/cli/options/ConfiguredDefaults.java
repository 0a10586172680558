package io.kvorum.cli.options;

import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerOptions;
import io.kvorum.server.config.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Supplies defaults for {@code --data-dir} and {@code --server} from this host's configuration file. An unreadable or invalid file is
 * ignored. Not thread-safe.
 */
public final class ConfiguredDefaults implements IDefaultValueProvider {
    private final Map<String, String> environment;
    private final Supplier<Settings> reading;
    private @Nullable Settings settings;

    ConfiguredDefaults(Map<String, String> environment, Supplier<Settings> reading) {
        this.environment = Map.copyOf(environment);
        this.reading = reading;
    }

    public static ConfiguredDefaults of(Map<String, String> environment) {
        var files = new ConfigurationFiles(NodeSettings.CONFIG_FILE);
        return new ConfiguredDefaults(
                environment, () -> Settings.merge(OptionTable.server(), List.of(), environment, files));
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? switch (option.longestName()) {
                    case "--data-dir" ->
                        settings()
                                .find(NodeOptions.DATA_DIR)
                                .map(Path::toString)
                                .orElse(null);
                    case "--server", "--etcd-server" -> server().orElse(null);
                    default -> null;
                }
                : null;
    }

    /** Returns the local server's URL if the configuration sets its port. */
    private Optional<String> server() {
        return environment.containsKey("K3S_URL")
                ? Optional.empty()
                : settings().find(ServerOptions.HTTPS_LISTEN_PORT).map(port -> "https://127.0.0.1:" + port);
    }

    private Settings settings() {
        Settings read = settings;
        if (read == null) {
            read = reading.get();
            settings = read;
        }
        return read;
    }
}
