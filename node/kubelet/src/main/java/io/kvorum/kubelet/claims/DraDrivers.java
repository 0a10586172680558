package io.kvorum.kubelet.claims;

import io.kvorum.kubelet.plugin.PluginHandler;
import io.kvorum.kubelet.plugin.PluginRejected;
import io.kvorum.kubelet.plugin.PluginSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The DRA drivers registered on this node, by name. Reads are thread-safe. */
public final class DraDrivers implements PluginHandler {
    private static final String PACKAGE = "k8s.io.kubelet.pkg.apis.dra.";
    /** The service names that drivers register with, newest first. */
    private static final List<String> SERVICES = List.of("v1.DRAPlugin", "v1beta1.DRAPlugin");

    private final Map<String, DraDriver> drivers = new ConcurrentHashMap<>();

    @Override
    public String type() {
        return "DRAPlugin";
    }

    @Override
    public void add(String name, Path endpoint, List<String> versions) {
        String service = SERVICES.stream()
                .filter(versions::contains)
                .findFirst()
                .orElseThrow(() -> new PluginRejected(
                        "driver %s offers the services %s, but this node supports %s; upgrade the driver"
                                .formatted(name, versions, SERVICES)));
        drivers.put(name, new DraDriver(new PluginSocket(endpoint, "driver " + name), PACKAGE + service));
    }

    @Override
    public void remove(String name) {
        drivers.remove(name);
    }

    /** @throws IOException if the driver is not registered */
    DraDriver find(String name) throws IOException {
        return Optional.ofNullable(drivers.get(name))
                .orElseThrow(() -> new IOException(
                        "driver %s is not registered on this node; check that its pod is running on this node"
                                .formatted(name)));
    }
}
