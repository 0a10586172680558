package io.kvorum.network.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the health check node ports of Services. One thread updates it. */
final class HealthChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);

    private final String address;
    private final SortedMap<Integer, HealthCheckListener> listeners = new TreeMap<>();
    /** One entry per listener. */
    private final Map<Integer, HealthCheck> current = new ConcurrentHashMap<>();

    HealthChecks(String address) {
        this.address = address;
    }

    void serve(SortedMap<Integer, HealthCheck> wanted) {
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
            ServerSocket socket = new ServerSocket();
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address, port));
            listeners.put(
                    port,
                    new HealthCheckListener(socket, () -> current.getOrDefault(port, new HealthCheck("", "", 0))));
        } catch (IOException taken) {
            LOG.atError()
                    .addKeyValue("port", port)
                    .addKeyValue("why", taken.getMessage())
                    .log("failed to listen on a Service's health check node port");
        }
    }

    @Override
    public void close() {
        listeners.values().forEach(HealthCheckListener::close);
        listeners.clear();
    }
}
