package io.kvorum.controlplane;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.membership.ApiServerAddresses;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's entry among the endpoints of the Service {@code kubernetes}. Thread-safe. */
final class OwnEndpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OwnEndpoint.class);

    private final ApiServerAddresses servers;
    private final String address;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    OwnEndpoint(ApiServerAddresses servers, String address) {
        this.servers = servers;
        this.address = address;
    }

    List<String> allServers() {
        return isClosed.get() ? otherServers() : servers.all();
    }

    private List<String> otherServers() {
        return servers.all().stream().filter(other -> !other.equals(address)).toList();
    }

    /** Returns false if there is no other server, or the endpoints could not be written. */
    boolean withdraw(Runnable updateEndpoints) {
        if (otherServers().isEmpty()) {
            return false;
        }
        close();
        try {
            updateEndpoints.run();
            return true;
        } catch (ApiException e) {
            LOG.atDebug().setCause(e).log("failed to remove this server's endpoint; another server will");
            return false;
        }
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            servers.close();
        }
    }
}
