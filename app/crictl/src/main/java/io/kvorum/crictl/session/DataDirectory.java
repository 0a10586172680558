package io.kvorum.crictl.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Finds this node's data directory, by default {@code /var/lib/rancher/k3s}. */
public final class DataDirectory {
    private static final Path USUAL = Path.of("/var/lib/rancher/k3s");
    private static final Path CONFIG = Path.of("/etc/rancher/k3s/config.yaml");

    private DataDirectory() {}

    public static Path of(Map<String, String> environment) {
        String named = environment.getOrDefault("K3S_DATA_DIR", "");
        if (!named.isEmpty()) {
            return Path.of(named);
        }
        return Files.isReadable(CONFIG) ? configured(CONFIG) : USUAL;
    }

    /** The data directory in the server's configuration. An unreadable file is ignored. */
    static Path configured(Path config) {
        try {
            String text = Files.readString(config);
            if (text.contains("data-dir")
                    && new Load(LoadSettings.builder().build()).loadFromString(text) instanceof Map<?, ?> settings
                    && settings.get("data-dir") instanceof String directory) {
                return Path.of(directory);
            }
            return USUAL;
        } catch (IOException | YamlEngineException | NumberFormatException unreadable) {
            return USUAL;
        }
    }
}
