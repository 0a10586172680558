package io.kvorum.kubelet.devices;

import io.kvorum.kubelet.plugin.PluginFailed;
import io.kvorum.kubelet.plugin.PluginSocket;
import io.kvorum.kubelet.plugin.WireMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Client of one device plugin. Thread-safe; blocks.
 *
 * @param mustPrepare true if it requires PreStartContainer before each container start
 * @param hasPreferences true if it supports GetPreferredAllocation
 */
record DevicePlugin(PluginSocket socket, boolean mustPrepare, boolean hasPreferences) {
    static final String SERVICE = "v1beta1.DevicePlugin";
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** @param options from the plugin's registration */
    static DevicePlugin of(String resource, Path socket, WireMessage options) {
        return new DevicePlugin(
                new PluginSocket(socket, "device plugin of " + resource), options.flag(1), options.flag(2));
    }

    /** Queries the plugin's options. As in upstream, these apply instead of those in the registration. */
    DevicePlugin asked() {
        try {
            WireMessage options = call("GetDevicePluginOptions", WireMessage.EMPTY);
            return new DevicePlugin(socket, options.flag(1), options.flag(2));
        } catch (PluginFailed unanswered) {
            return this;
        }
    }

    /**
     * Reports the health of all devices by ID, immediately and at every change.
     *
     * @throws PluginFailed when the plugin disconnects
     */
    void follow(Consumer<SortedMap<String, Boolean>> listener) {
        socket.follow(SERVICE, "ListAndWatch", answer -> {
            SortedMap<String, Boolean> devices = new TreeMap<>();
            answer.messages(1)
                    .forEach(
                            device -> devices.put(device.text(1), device.text(2).equals("Healthy")));
            listener.accept(devices);
        });
    }

    /** The plugin's preferred devices, including those that the container has; empty if it has no preference. */
    List<String> preferred(Set<String> free, List<String> kept, int count) {
        if (!hasPreferences) {
            return List.of();
        }
        List<String> available = new ArrayList<>(kept);
        available.addAll(free);
        WireMessage request = WireMessage.EMPTY.with(1, available).with(2, kept).with(3, count);
        return call("GetPreferredAllocation", WireMessage.EMPTY.with(1, request)).messages(1).stream()
                .flatMap(answer -> answer.texts(1).stream())
                .toList();
    }

    /** Returns the container settings for these devices. */
    WireMessage allocate(List<String> ids) {
        WireMessage request = WireMessage.EMPTY.with(1, ids);
        return call("Allocate", WireMessage.EMPTY.with(1, request)).message(1).orElse(WireMessage.EMPTY);
    }

    void prepare(List<String> ids) {
        if (mustPrepare) {
            call("PreStartContainer", WireMessage.EMPTY.with(1, ids));
        }
    }

    private WireMessage call(String name, WireMessage request) {
        return socket.call(SERVICE, name, request, DEADLINE);
    }
}
