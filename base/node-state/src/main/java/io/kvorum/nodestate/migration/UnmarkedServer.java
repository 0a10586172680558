package io.kvorum.nodestate.migration;

import io.kvorum.nodestate.NodeFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** A server directory without {@code served}, as in data of K3s and of formats 1 to 3. The first start writes that file. Stateless. */
public final class UnmarkedServer {
    private UnmarkedServer() {}

    public static boolean isUnmarked(Path serverDirectory) {
        return Files.notExists(NodeFile.SERVED.inServer(serverDirectory));
    }

    /** Unlike the CAs, the API server's certificate is issued after the datastore has opened. */
    public static boolean hasServed(Path serverDirectory) {
        return Files.exists(NodeFile.API_CERTIFICATE.inServer(serverDirectory));
    }
}
