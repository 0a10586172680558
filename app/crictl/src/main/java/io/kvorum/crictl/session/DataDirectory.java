package io.kvorum.crictl.session;

import io.kvorum.apimachinery.codec.YamlDocuments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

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
            String directory = text.contains("data-dir")
                    ? YamlDocuments.readSettings(text, _ -> {}).path("data-dir").asString("")
                    : "";
            return directory.isEmpty() ? USUAL : Path.of(directory);
        } catch (IOException | IllegalArgumentException unreadable) {
            return USUAL;
        }
    }
}
