package io.kvorum.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Reads the configuration of a server with the address 10.0.0.1. */
final class ConfigFixture {
    private ConfigFixture() {}

    static ServerConfig read(Path dataDir, String flags) {
        return ServerConfigReader.read(
                Settings.merge(
                        OptionTable.server(),
                        List.of(flags.split(" ")),
                        Map.of("K3S_DATA_DIR", dataDir.toString()),
                        new ConfigurationFiles(dataDir.resolve("none"))),
                new HostInfo("h1", () -> "10.0.0.1", () -> "id"));
    }
}
