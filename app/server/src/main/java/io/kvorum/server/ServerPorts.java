package io.kvorum.server;

import io.kvorum.datastore.PortProbe;
import io.kvorum.model.OperatorError;
import io.kvorum.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ports that a server listens on. */
final class ServerPorts {
    private static final Logger LOG = LoggerFactory.getLogger(ServerPorts.class);
    /** Where load balancers that were set up for RKE2 look for the supervisor. */
    private static final int SUPERVISOR_PORT = 9345;

    private ServerPorts() {}

    /** Says so before anything is made or changed; the door's own binding comes last, when there is something to serve. */
    static void refuseTaken(ServerConfig.Listener listener) {
        PortProbe.requireFree(new InetSocketAddress(listener.bindAddress(), listener.port()));
    }

    /** Others would look for this server's ports there in vain. */
    static void refuseForeign(String nodeAddress) {
        try {
            PortProbe.bind(new InetSocketAddress(nodeAddress, 0));
        } catch (IOException e) {
            throw new OperatorError(
                    "node IP %s is not assigned to this host (%s); set --node-ip to a local address"
                            .formatted(nodeAddress, e.getMessage()),
                    e);
        }
    }

    /** The API's port, and where it is looked for besides, if nobody else is there. */
    static InetSocketAddress[] listen(ServerConfig.Listener listener) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        addresses.add(new InetSocketAddress(listener.bindAddress(), listener.port()));
        addIfFree(new InetSocketAddress(listener.bindAddress(), SUPERVISOR_PORT), addresses);
        addIfFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.localPort()), addresses);
        return addresses.toArray(InetSocketAddress[]::new);
    }

    private static void addIfFree(InetSocketAddress address, List<InetSocketAddress> addresses) {
        if (addresses.stream().anyMatch(other -> other.getPort() == address.getPort())) {
            return;
        }
        try {
            PortProbe.bind(address);
            addresses.add(address);
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("address", address)
                    .addKeyValue("reason", e.getMessage())
                    .log("address is in use, serving the API on the remaining addresses");
        }
    }
}
