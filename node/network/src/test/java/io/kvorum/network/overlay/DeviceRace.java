package io.kvorum.network.overlay;

import io.kvorum.model.IpNetwork;
import io.kvorum.process.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Creates the VXLAN device from two threads at once, repeatedly, and throws if one of them fails. */
final class DeviceRace {
    private static final int ROUNDS = 15;

    private DeviceRace() {}

    /** @param arguments this node's address and its range of pods */
    public static void main(String[] arguments) throws Exception {
        var config = new OverlayConfig(
                "a", arguments[0], arguments[0], "10.42.0.0/16", OverlayConfig.Backend.VXLAN, Path.of("unused"));
        Callable<String> ensure =
                () -> new OverlayLinks(config, new Uplink("eth0", arguments[0], 1500), IpNetwork.parse(arguments[1]))
                        .identity();
        try (var both = Executors.newFixedThreadPool(2)) {
            for (int round = 0; round < ROUNDS; round++) {
                Command.of(Duration.ofSeconds(10), "ip", "link", "delete", "flannel.1")
                        .run();
                for (Future<String> each : both.invokeAll(List.of(ensure, ensure))) {
                    each.get();
                }
            }
        }
    }
}
