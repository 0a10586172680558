package io.kvorum.network.probe;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Type;

/** Tests the hops of a pod's traffic, from the nearest to the farthest, and names the first one that fails. Not thread-safe. */
final class ProbeRound {
    private static final int DNS_PORT = 53;
    private static final int API_PORT = 443;
    private static final int SMALL_BYTES = 16;

    private final ProbeConfig config;
    private final Supplier<Optional<String>> dnsAddress;
    private final PeerRotation peers;
    /** A reverse lookup of a cluster IP, which cluster DNS never forwards. */
    private final byte[] query;
    /** The node that failed in the last round. It is tested until it responds. */
    private String suspect = "";

    /** @param dnsAddress empty unless the built-in server is the cluster's DNS server */
    ProbeRound(ProbeConfig config, Supplier<Optional<String>> dnsAddress, PeerRotation peers) {
        this.config = config;
        this.dnsAddress = dnsAddress;
        this.peers = peers;
        Name name = ReverseMap.fromAddress(new InetSocketAddress(config.apiService(), 0).getAddress());
        this.query =
                Message.newQuery(Record.newRecord(name, Type.PTR, DClass.IN)).toWire();
    }

    /** Returns the rules that send the probe's datagrams for a cluster IP back to it, as for a pod that is its own Service's endpoint. */
    static String serviceRules(String table, String apiService) {
        return """
                add chain ip %1$s probe { type nat hook prerouting priority dstnat - 2; policy accept; }
                flush chain ip %1$s probe
                add rule ip %1$s probe iifname "cni0" ip daddr %2$s udp dport %3$d meta mark set meta mark or 0x4000 dnat to ip saddr
                """.formatted(table, apiService, EchoServer.PORT);
    }

    Optional<NodeProblem> run(Requests requests, int mtuBytes) {
        return service(requests)
                .or(() -> dns(requests))
                .or(() -> api(requests))
                .or(() -> otherNodes(requests, mtuBytes))
                .or(() -> virtualIps(requests));
    }

    private Optional<NodeProblem> service(Requests requests) {
        return Optional.of(new InetSocketAddress(config.apiService(), EchoServer.PORT))
                .filter(_ -> config.hasServiceProxy())
                .flatMap(address -> requests.echo(address, SMALL_BYTES))
                .map(reason -> problem(ProblemKind.POD_SERVICES_UNREACHABLE, "Services", reason));
    }

    private Optional<NodeProblem> dns(Requests requests) {
        return dnsAddress
                .get()
                .flatMap(address -> requests.resolve(new InetSocketAddress(address, DNS_PORT), query)
                        .map(reason -> problem(ProblemKind.POD_DNS_UNREACHABLE, "cluster DNS at " + address, reason)));
    }

    private Optional<NodeProblem> api(Requests requests) {
        return Optional.of(new InetSocketAddress(config.apiService(), API_PORT))
                .filter(_ -> config.hasServiceProxy())
                .flatMap(requests::connect)
                .map(reason -> problem(ProblemKind.POD_API_UNREACHABLE, "the API at " + config.apiService(), reason));
    }

    private Optional<NodeProblem> virtualIps(Requests requests) {
        return config.virtualIps().stream()
                .flatMap(address -> requests
                        .connect(address)
                        .map(reason -> problem(
                                ProblemKind.VIRTUAL_IP_UNREACHABLE,
                                "the virtual IP " + address.getHostString(),
                                reason))
                        .stream())
                .findFirst();
    }

    /** After a failure, also tests a second node, so that the status can tell which end is the cause. */
    private Optional<NodeProblem> otherNodes(Requests requests, int mtuBytes) {
        Optional<ProbePeer> peer = peers.find(suspect).or(() -> peers.next(""));
        Optional<ProblemKind> failure = peer.flatMap(first -> test(requests, first, mtuBytes));
        suspect = failure.isPresent() ? peer.orElseThrow().name() : "";
        return failure.map(kind -> {
            List<String> failed = new ArrayList<>(List.of(suspect));
            peers.next(suspect)
                    .filter(second -> test(requests, second, mtuBytes).equals(failure))
                    .ifPresent(second -> failed.add(second.name()));
            String names = failed.size() == 1 ? "node " + suspect : "other nodes";
            String detail = kind == ProblemKind.POD_MTU_EXCEEDED
                    ? "pods reach the pods of %s with small packets, but not with %d bytes".formatted(names, mtuBytes)
                    : "pods cannot reach the pods of " + names;
            return new NodeProblem(kind, kind.severity(), detail, failed);
        });
    }

    /** The pods of a node whose process is stopped keep running, but its probe does not respond. */
    private Optional<ProblemKind> test(Requests requests, ProbePeer peer, int mtuBytes) {
        int headerBytes = config.family().select(28, 48);
        if (requests.echo(peer.echo(), mtuBytes - headerBytes).isEmpty()) {
            return Optional.empty();
        }
        if (requests.echo(peer.echo(), SMALL_BYTES).isEmpty()) {
            return Optional.of(ProblemKind.POD_MTU_EXCEEDED);
        }
        return requests.isRefusedForHost(peer.kubelet())
                ? Optional.empty()
                : Optional.of(ProblemKind.POD_NODES_UNREACHABLE);
    }

    private static NodeProblem problem(ProblemKind kind, String target, String reason) {
        return new NodeProblem(kind, "pods cannot reach %s (%s)".formatted(target, reason));
    }
}
