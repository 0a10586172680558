package io.kvorum.network.proxy;

import io.kvorum.model.IpNetwork;
import io.kvorum.model.task.BackgroundTask;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current addresses of {@link ControlPlaneAccess#endpoints}. Resolves names in the background, so that no sync waits. Thread-safe. */
final class ResolvedEndpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResolvedEndpoints.class);

    private final Map<InetSocketAddress, Set<String>> listeners = new ConcurrentHashMap<>();
    private final List<InetSocketAddress> named = new ArrayList<>();
    private final Runnable changed;
    private final BackgroundTask task;

    ResolvedEndpoints(List<InetSocketAddress> endpoints, Runnable changed) {
        for (InetSocketAddress endpoint : endpoints) {
            if (IpNetwork.address(endpoint.getHostString()).isPresent()) {
                listeners.put(endpoint, resolve(endpoint));
            } else {
                named.add(endpoint);
            }
        }
        this.changed = changed;
        this.task = BackgroundTask.named("control-plane-addresses")
                .every(Duration.ofMinutes(1))
                .build(this::refresh);
    }

    void start() {
        if (!named.isEmpty()) {
            task.start();
        }
    }

    /** Returns keys of the address map. */
    Set<String> listeners() {
        return listeners.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    /** Keeps the last addresses of a name that cannot be resolved. */
    private void refresh() {
        for (InetSocketAddress endpoint : named) {
            Set<String> now = resolve(endpoint);
            if (!now.isEmpty() && !now.equals(listeners.put(endpoint, now))) {
                changed.run();
            }
        }
    }

    static Set<String> resolve(InetSocketAddress endpoint) {
        try {
            return Stream.of(InetAddress.getAllByName(endpoint.getHostString()))
                    .map(address -> IpNetwork.of(address).addressText() + " . tcp . " + endpoint.getPort())
                    .collect(Collectors.toSet());
        } catch (UnknownHostException unknown) {
            LOG.atDebug().setCause(unknown).log("failed to resolve a control plane address");
            return Set.of();
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
