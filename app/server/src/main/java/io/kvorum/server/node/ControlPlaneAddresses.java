package io.kvorum.server.node;

import io.kvorum.network.RuleValues;
import io.kvorum.network.proxy.ControlPlaneAccess;
import io.kvorum.server.config.AgentConfig;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.serverconnection.balancer.ServerAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the addresses and ports in a node's configuration that no Service may take. Stateless. */
public final class ControlPlaneAddresses {
    /** A host with an optional port, also inside MySQL's {@code tcp(...)}. */
    private static final Pattern HOST =
            Pattern.compile("(?:\\w+://)?(?:tcp\\()?([\\w.-]++|\\[[0-9a-fA-F:]+])(?::(\\d{1,5}))?(?:[)/?].*)?");

    private static final Map<String, Integer> DATABASE_PORTS =
            Map.of("mysql", 3306, "postgres", 5432, "postgresql", 5432, "http", 2379, "https", 2379);

    private ControlPlaneAddresses() {}

    public static ControlPlaneAccess of(AgentConfig config) {
        return new ControlPlaneAccess(List.of(config.balancerPort()), List.of(), List.of(endpoint(config.server())));
    }

    public static ControlPlaneAccess of(ServerConfig config) {
        ServerConfig.Listener listener = config.listener();
        return new ControlPlaneAccess(
                List.of(listener.port(), listener.localPort()),
                Stream.concat(Stream.of(listener.advertiseAddress()), listener.virtualAddresses().stream())
                        .toList(),
                Stream.concat(
                                Stream.ofNullable(config.cluster().server()).map(ControlPlaneAddresses::endpoint),
                                datastore(config.datastore().endpoint()))
                        .toList());
    }

    private static InetSocketAddress endpoint(URI server) {
        ServerAddress address = ServerAddress.of(server);
        return InetSocketAddress.createUnresolved(address.host(), address.port());
    }

    /** Returns the hosts in {@code --datastore-endpoint}. The credentials and the query are never taken for a host. */
    static Stream<InetSocketAddress> datastore(String endpoint) {
        Integer defaultPort = DATABASE_PORTS.get(endpoint.split(":", 2)[0]);
        if (defaultPort == null || endpoint.matches(".*\\?.*@.*")) {
            return Stream.empty();
        }
        String hosts = endpoint.substring(endpoint.lastIndexOf('@') + 1).split("\\?", 2)[0];
        return Stream.of(hosts.split(","))
                .map(HOST::matcher)
                .filter(Matcher::matches)
                .flatMap(host -> {
                    int port = host.group(2) == null ? defaultPort : Integer.parseInt(host.group(2));
                    return RuleValues.isPort(port)
                            ? Stream.of(InetSocketAddress.createUnresolved(host.group(1), port))
                            : Stream.empty();
                });
    }
}
