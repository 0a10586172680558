package io.kvorum.sql.endpoint;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for the connection to a database server, null where unset.
 *
 * @param authority the CA that must have signed the server's certificate
 * @param certificate the client certificate; set together with {@code key}, or not at all
 */
public record TlsFiles(
        @Nullable Path authority,
        @Nullable Path certificate,
        @Nullable Path key) {
    public boolean isNone() {
        return authority == null && certificate == null;
    }
}
