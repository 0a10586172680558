package io.kvorum.server.store;

import io.kvorum.membership.JoinSettings;
import io.kvorum.membership.KnownServersFile;
import io.kvorum.membership.succession.Departure;
import io.kvorum.server.config.ServerConfig;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/** Selects the servers through which a server that has served joins again. Stateless. */
public final class Rejoin {
    private Rejoin() {}

    /** After a {@link Departure}, the known servers may be superseded or replaced too, so the one that has told of it comes first. */
    public static JoinSettings settings(ServerConfig config) {
        Optional<Departure> departure = Departure.read(config.serverDirectory());
        if (departure.isEmpty()) {
            return config.joinSettings();
        }
        Stream<URI> source = Stream.of(departure.get().server())
                .filter(url -> !url.isEmpty())
                .map(URI::create);
        KnownServersFile.prefer(
                config.serverDirectory(),
                Stream.concat(source, SuccessionStartup.siteUrls(config).stream())
                        .toList());
        return config.joinSettings().withoutServer();
    }
}
