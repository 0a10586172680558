package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginServer;
import io.kvorum.kubelet.plugin.WireMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Registers a plugin as node-driver-registrar does, and records the registration status. */
public final class Registrar implements AutoCloseable {
    /** "registered", or why not. */
    public final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    private final PluginServer server;

    public Registrar(Path socket, String type, String name, Path endpoint, String version) {
        server = new PluginServer(
                socket,
                "pluginregistration.Registration",
                Map.of(
                        "GetInfo",
                        _ -> WireMessage.EMPTY
                                .with(1, type)
                                .with(2, name)
                                .with(3, endpoint.toString())
                                .with(4, List.of(version)),
                        "NotifyRegistrationStatus",
                        status -> {
                            told.add(status.flag(1) ? "registered" : status.text(2));
                            return WireMessage.EMPTY;
                        }));
    }

    @Override
    public void close() {
        server.close();
    }
}
