package io.kvorum.datastore;

import io.kvorum.sql.endpoint.DatastoreFlags;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a server's configuration that selects its datastore. Immutable.
 *
 * @param serverDirectory {@code <data-dir>/server}
 * @param agentDirectory {@code <data-dir>/agent}
 * @param peer the address at which other etcd members reach this server
 * @param isInit true if {@code --cluster-init} is set
 * @param joins true if {@code --server} is set
 * @param token null if it is not configured
 * @param quotaBytes the size limit of SQLite; parsed only when a SQLite file is opened
 */
public record DatastoreSettings(
        Path serverDirectory,
        Path agentDirectory,
        String nodeName,
        InetSocketAddress peer,
        DatastoreFlags flags,
        boolean isInit,
        boolean joins,
        @Nullable String token,
        Supplier<OptionalLong> quotaBytes) {
    /** Hides the token and the endpoint's credentials. */
    @Override
    public String toString() {
        return "DatastoreSettings[" + serverDirectory + "]";
    }
}
