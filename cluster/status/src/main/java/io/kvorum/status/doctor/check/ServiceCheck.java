package io.kvorum.status.doctor.check;

import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.LocalNode;
import io.kvorum.status.doctor.probe.HostProbe;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Finds an invalid configuration, a stopped service and a datastore that accepts no writes. */
final class ServiceCheck {
    private ServiceCheck() {}

    /** @param api the response of this host's API server; null on an agent */
    static CheckResult judge(String self, LocalNode.Service service, @Nullable Fact<?> api, Fact<JsonNode> status) {
        var result = new ResultBuilder("service");
        String name = FixCommands.quote(service.name());
        service.problems()
                .forEach(problem -> result.add(new Finding(
                        Finding.Severity.ERROR,
                        "the configuration of %s is invalid: %s".formatted(self, problem),
                        "The service cannot start with it. The other checks assume the default settings.",
                        self,
                        "vi /etc/rancher/k3s/config.yaml && systemctl restart " + name)));
        if (!service.obstacle().isEmpty()) {
            result.add(new Finding(
                    Finding.Severity.ERROR,
                    "on %s, %s".formatted(self, service.obstacle()),
                    "See docs/operating/install.md#disk-images for a copied disk, and docs/reference/data-directory.md#separate-disks for a missing one.",
                    self,
                    endOfLog(service)));
        }
        boolean isServing = api == null ? service.isRunning() : api.value() != null;
        if (!isServing) {
            result.add(new Finding(
                    Finding.Severity.ERROR,
                    service.isRunning() && api != null
                            ? "the server on %s does not serve the API: %s".formatted(self, api.reason())
                            : "%s is not running on %s".formatted(service.name(), self),
                    "Fix the other findings first. If it fails again, the end of its log has the reason.",
                    self,
                    "systemctl restart %s || %s".formatted(name, endOfLog(service))));
        }
        if (api != null) {
            result.require("the cluster's status", status);
        }
        status.known()
                .filter(known -> known.path("health").asString("").equalsIgnoreCase("unavailable"))
                .ifPresent(known -> result.add(new Finding(
                        Finding.Severity.ERROR,
                        "the cluster accepts no writes: "
                                + known.path("problems").path(0).asString("no quorum"),
                        "Start the servers that are down; the command lists them. If they are lost, follow the recovery guide.",
                        self,
                        "k3s status")));
        return result.build("the configuration is valid and %s is running".formatted(service.name()));
    }

    /** @param host null if it was not measured */
    static List<Finding> missingAddress(String self, @Nullable Fact<HostFacts> host) {
        return Stream.ofNullable(host)
                .map(facts -> facts.flatMap(HostFacts::uplink).reason())
                .filter(reason -> reason.contains(HostProbe.MISSING_ADDRESS))
                .map(reason -> new Finding(
                        Finding.Severity.ERROR,
                        "on %s, %s".formatted(self, reason),
                        "Check the cable and the DHCP server; the node continues by itself when it has an address. If the host has a new one, correct or remove --node-ip.",
                        self,
                        "ip address"))
                .toList();
    }

    /** Finds the reason why an agent's own credentials do not list the nodes. */
    static List<Finding> rejectedAgent(LocalNode local, Fact<JsonNode> nodeList) {
        if (local.server() != null) {
            return List.of();
        }
        String self = local.name();
        Optional<ServerRequestFailed> request = nodeList.cause(ServerRequestFailed.class);
        if (request.filter(failed -> failed.status() == 401).isPresent()) {
            return List.of(new Finding(
                    Finding.Severity.ERROR,
                    "the servers reject the certificate of %s".formatted(self),
                    "The node was revoked, or another host has taken its name. To join again, uninstall the agent, which sets its volumes aside, and install it; a revoked name needs k3s node allow first.",
                    self,
                    "k3s-agent-uninstall.sh"));
        }
        String log = endOfLog(local.service());
        if (request.filter(ServerRequestFailed::isOfUnknownCa).isPresent()) {
            return List.of(new Finding(
                    Finding.Severity.ERROR,
                    "%s rejects its server: %s".formatted(self, nodeList.reason()),
                    "A load balancer must pass TLS through. Without one, the server has started another cluster, or the CAs were replaced. To join that cluster, give this agent the full token from its server/token.",
                    self,
                    log));
        }
        if (isUnanswered(nodeList)) {
            return List.of(new Finding(
                    Finding.Severity.ERROR,
                    "%s cannot use any server: %s".formatted(self, nodeList.reason()),
                    "Start the servers, and check the network. If they run, the end of this agent's log has the reason.",
                    self,
                    log));
        }
        return nodeList.cause(NoSuchFileException.class).isPresent()
                ? List.of(new Finding(
                        Finding.Severity.ERROR,
                        "%s has not joined a cluster".formatted(self),
                        "Check --server and the token. The end of its log has the reason.",
                        self,
                        log))
                : List.of();
    }

    /** Returns true if the request was attempted, and no server has fulfilled it. */
    static boolean isUnanswered(Fact<?> request) {
        return request.cause(ServerRequestFailed.class).isPresent()
                || request.cause(TimeoutException.class).isPresent();
    }

    /** Omits the lines of systemd, which lists the process of each running pod at every start and stop. */
    private static String endOfLog(LocalNode.Service service) {
        return "journalctl -u %s -t k3s -n 50".formatted(FixCommands.quote(service.name()));
    }

    static Finding damagedSqlite(String self) {
        return new Finding(
                Finding.Severity.WARNING,
                "the SQLite database is damaged but still readable",
                "Queries may miss objects. Save a snapshot and restore it; see docs/operating/snapshots.md#restoring.",
                self,
                "k3s etcd-snapshot save");
    }
}
