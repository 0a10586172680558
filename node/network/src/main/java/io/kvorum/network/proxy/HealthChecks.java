package io.kvorum.network.proxy;

import io.kvorum.network.ConnectionAcceptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the health check node ports of Services. Thread-safe. */
final class HealthChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);

    private final String address;
    private final SortedMap<Integer, HealthCheckListener> listeners = new TreeMap<>();
    /** One entry per listener. */
    private final Map<Integer, HealthCheck> current = new ConcurrentHashMap<>();
    /** The ports that could not be bound. Each sync retries them, but only the first failure is logged. */
    private final Set<Integer> failedPorts = new HashSet<>();

    private boolean isClosed;

    HealthChecks(String address) {
        this.address = address;
    }

    synchronized void serve(SortedMap<Integer, HealthCheck> wanted) {
        if (isClosed) {
            return;
        }
        failedPorts.retainAll(wanted.keySet());
        current.putAll(wanted);
        Iterator<Map.Entry<Integer, HealthCheckListener>> known =
                listeners.entrySet().iterator();
        while (known.hasNext()) {
            Map.Entry<Integer, HealthCheckListener> each = known.next();
            if (!wanted.containsKey(each.getKey())) {
                each.getValue().close();
                known.remove();
                current.remove(each.getKey());
            }
        }
        wanted.keySet().stream().filter(port -> !listeners.containsKey(port)).forEach(this::open);
    }

    private void open(int port) {
        try {
            ServerSocket socket = ConnectionAcceptor.bind(new InetSocketAddress(address, port));
            listeners.put(
                    port,
                    new HealthCheckListener(socket, () -> current.getOrDefault(port, new HealthCheck("", "", 0))));
            failedPorts.remove(port);
        } catch (IOException taken) {
            if (failedPorts.add(port)) {
                LOG.atError()
                        .addKeyValue("port", port)
                        .addKeyValue("reason", taken.getMessage())
                        .log("failed to listen on a Service's health check node port");
            }
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        listeners.values().forEach(HealthCheckListener::close);
        listeners.clear();
    }
}
