package io.kvorum.server.health;

import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.network.kernel.HostNetwork;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.DataDisks;
import io.kvorum.server.host.HostRecord;
import io.kvorum.status.node.HostMeasurements;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** Creates the monitor of a node, with the checks that every host needs. Other components add their own. Stateless. */
public final class NodeChecks {
    private NodeChecks() {}

    public static NodeMonitor ofServer(ServerConfig config) {
        NodeMonitor monitor = ofHost(config.dataDir(), config.node());
        DataDisks.addServerTo(monitor, config);
        if (DoctorSettings.storesData(config)) {
            HostMeasurements.addDatastoreTo(monitor, NodeFile.DB.in(config.dataDir()));
        }
        monitor.measure(
                Schedule.every(Duration.ofMinutes(1)),
                () -> futureAuthority(
                        config.serverDirectory(), InstantSource.system().instant()));
        return monitor;
    }

    public static void addMemoryCheck(NodeMonitor monitor, NodeMonitor.Check check) {
        monitor.measure(Schedule.every(Duration.ofSeconds(20)), check);
    }

    /** Kvorum's own clients tolerate such a CA, so nothing else shows it. */
    static List<NodeProblem> futureAuthority(Path serverDirectory, Instant now) {
        return authorities(NodeFile.SERVER_CA.inServer(serverDirectory)).stream()
                .limit(1)
                .map(authority -> authority.getNotBefore().toInstant())
                .filter(now::isBefore)
                .map(start -> new NodeProblem(
                                ProblemKind.CLOCK_SKEW,
                                "the clock is before %s, when the cluster's CA becomes valid, so kubectl rejects the server"
                                        .formatted(start))
                        .warningIf(true))
                .toList();
    }

    private static List<X509Certificate> authorities(Path file) {
        try {
            return Pem.certificates(file);
        } catch (PkiException _) {
            return List.of(); // The first start has not created it yet.
        }
    }

    public static NodeMonitor ofHost(Path dataDir, ServerConfig.NodeSettings node) {
        var monitor = new NodeMonitor(System::nanoTime);
        HostMeasurements.addTo(monitor, dataDir);
        var collector = new CollectorWatch();
        monitor.measure(Schedule.every(Duration.ofSeconds(20)).after(Duration.ofSeconds(20)), () -> {
            collector.check();
            return List.of();
        });
        monitor.measure(Schedule.every(Duration.ofMinutes(1)), node.files()::check);
        monitor.measure(Schedule.every(Duration.ofMinutes(1)), RegistriesChange.since(node.registriesFile())::check);
        Duration interval = Duration.ofSeconds(20);
        monitor.measure(Schedule.every(interval).confirmedFor(interval), () -> missingAddresses(node));
        var host = new HostRecord(dataDir, node.address());
        if (host.hasMoved()) {
            monitor.measure(
                    Schedule.every(Duration.ofSeconds(5)),
                    () ->
                            host
                                    .pendingConfirmation()
                                    .map(text -> new NodeProblem(ProblemKind.HOST_UNCONFIRMED, text))
                                    .stream()
                                    .toList());
        }
        monitor.start();
        return monitor;
    }

    private static List<NodeProblem> missingAddresses(ServerConfig.NodeSettings node) {
        HostNetwork host = HostNetwork.read();
        return node.addresses().stream()
                .filter(address -> !host.isLocal(address))
                .limit(1)
                .map(address -> new NodeProblem(
                        ProblemKind.NODE_ADDRESS_MISSING, "no network interface has the node's address " + address))
                .toList();
    }
}
