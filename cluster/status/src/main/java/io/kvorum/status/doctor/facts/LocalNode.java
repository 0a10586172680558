package io.kvorum.status.doctor.facts;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The node on this host, according to its configuration.
 *
 * @param server null on an agent
 * @param joinUrl the value of {@code --server}; null if it is not set
 */
public record LocalNode(
        String name,
        HostPlan host,
        @Nullable Server server,
        @Nullable URI joinUrl,
        Service service) {
    /** The server's settings, and the URL at which this host reaches its API. */
    public record Server(ServerProfile profile, URI url) {}

    /**
     * The service that runs the node.
     *
     * @param source the origin of the flags, such as {@code the running process}
     * @param problems the errors in the configuration
     * @param unsupportedSettings a message for each unsupported setting that is not acknowledged
     * @param obstacle why its disk may not run on this host, with the remedy; empty if it may
     */
    public record Service(
            String name,
            boolean isRunning,
            String source,
            List<String> problems,
            List<String> unsupportedSettings,
            String obstacle) {
        public Service {
            problems = List.copyOf(problems);
            unsupportedSettings = List.copyOf(unsupportedSettings);
        }
    }
}
