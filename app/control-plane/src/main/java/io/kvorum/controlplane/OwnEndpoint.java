package io.kvorum.controlplane;

import io.kvorum.membership.ApiServerAddresses;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** This server's entry among the endpoints of the Service {@code kubernetes}. Thread-safe. */
final class OwnEndpoint implements AutoCloseable {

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

    /** Returns false if there is no other server. */
    boolean withdraw(Runnable updateEndpoints) {
        if (otherServers().isEmpty()) {
            return false;
        }
        close();
        updateEndpoints.run();
        return true;
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            servers.close();
        }
    }
}
