package io.kvorum.status.doctor.probe;

import io.kvorum.model.task.BoundedCall;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Pem;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.LocalNode;
import io.kvorum.status.doctor.facts.NodeContents;
import io.kvorum.status.doctor.facts.NodeFacts;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.doctor.facts.PlacementFacts;
import io.kvorum.status.doctor.facts.ServerProfile;
import io.kvorum.status.doctor.facts.ServerReport;
import io.kvorum.status.doctor.facts.TargetTrial;
import io.kvorum.status.doctor.facts.WebhookFacts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs the probes of one {@code k3s doctor} in parallel. It contacts only the cluster's nodes and {@code --server}. Used by one thread. */
public final class FactGatherer {
    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final Duration WEBHOOK_LIMIT = Duration.ofSeconds(60);
    private static final Duration TARGET_LIMIT = Duration.ofSeconds(45);
    private static final int MAX_AGENTS = 200;
    private static final int MAX_LOST_NODES = 10;
    private static final String SERVERS_ONLY = "available only on a server";

    private final LocalNode local;
    private final InstantSource clock;
    private final ClusterClient supervisor;
    private final ClusterClient api;
    private final ClusterClient kubelets;

    private record Answer<T>(URI server, T value) {}

    private record ServerProbes(
            BoundedCall<HostFacts> host, BoundedCall<ServerReport> report, BoundedCall<List<String>> names) {}

    public FactGatherer(LocalNode local, InstantSource clock) {
        this.local = local;
        this.clock = clock;
        boolean isServer = local.server() != null;
        Path directory = local.host().dataDir().resolve(isServer ? "server/tls" : "agent");
        this.supervisor = ClusterClient.forServers(directory, isServer ? "client-admin" : "client-kubelet");
        // A kubelet may read only its own Node.
        this.api = isServer ? supervisor : ClusterClient.forServers(directory, "client-kube-proxy");
        this.kubelets = ClusterClient.forKubelets(directory);
    }

    public Facts gather() {
        LocalNode.Server server = local.server();
        // Measured first, so that the other probes do not compete with it.
        HostFacts host = HostProbe.measure(local.host());
        List<URI> lastKnown = KnownServers.of(local);
        List<URI> seeds = Stream.of(
                        Stream.ofNullable(server).map(LocalNode.Server::url),
                        lastKnown.stream(),
                        Stream.ofNullable(local.joinUrl()))
                .flatMap(Function.identity())
                .distinct()
                .toList();
        var nodeLists = request(api, seeds, "/api/v1/nodes?resourceVersion=0", JsonNode.class);
        List<URI> privileged = server == null ? List.of() : seeds;
        var statuses = request(supervisor, privileged, "/v1-k3s/status", JsonNode.class);
        Fact<ServerReport> report = server == null
                ? Fact.unknown(SERVERS_ONLY)
                : firstKnown(request(supervisor, seeds, DoctorPaths.SERVER, ServerReport.class))
                        .map(Answer::value);
        Fact<Answer<JsonNode>> nodeList = firstKnown(nodeLists);
        Fact<List<NodeFacts>> nodes = nodeList.map(list -> NodeListReader.read(list.value()));
        var topology = Topology.of(local, lastKnown, report, nodes.known().orElse(List.of()));

        var webhooks = BoundedCall.start(WEBHOOK_LIMIT, () -> webhooks(nodeList.map(Answer::server)));
        Fact<BoundedCall<PlacementFacts>> placement = server == null
                ? Fact.unknown(SERVERS_ONLY)
                : nodeList.map(list -> BoundedCall.start(LIMIT, () -> placement(list.server())));
        Fact<BoundedCall<List<TargetTrial>>> targets = server == null
                ? Fact.unknown(SERVERS_ONLY)
                : nodeList.map(list -> BoundedCall.start(
                        TARGET_LIMIT,
                        () -> List.of(supervisor
                                .post(list.server(), DoctorPaths.TARGETS, "{}")
                                .read(TargetTrial[].class))));
        List<Supplier<Peer>> peers = startPeers(topology);
        SortedMap<String, Fact<HostFacts>> hosts = new TreeMap<>(Map.of(local.name(), Fact.of(host)));
        SortedMap<String, Fact<ServerProfile>> profiles = new TreeMap<>();
        SortedMap<String, Fact<List<String>>> names = new TreeMap<>();
        Fact<Peer.ClockOffset> localApi = null;
        if (server != null) {
            SortedMap<String, ServerProbes> others = startServers(topology);
            localApi = Fact.gather(LIMIT, () -> ClockProbe.measure(supervisor, server.url(), clock));
            profiles.put(local.name(), localProfile(server));
            names.put(local.name(), localNames(server, localApi.value() != null));
            others.forEach((name, probes) -> {
                hosts.put(name, Fact.await(probes.host()));
                profiles.put(name, Fact.await(probes.report()).map(ServerReport::profile));
                names.put(name, Fact.await(probes.names()));
            });
        }
        List<Peer> measured = peers.stream().map(Supplier::get).toList();
        Fact<JsonNode> status = server == null
                ? Fact.unknown(SERVERS_ONLY)
                : firstKnown(statuses).map(Answer::value);
        return new Facts(
                local,
                localApi,
                status,
                server == null
                        ? Fact.gather(LIMIT, () -> KubeletHealthProbe.brokenTasks(kubelets))
                        : Fact.unknown("available only on an agent"),
                nodeList.map(Answer::value),
                nodes,
                topology.members(),
                measured,
                Math.max(0, topology.agents().size() - MAX_AGENTS),
                hosts,
                profiles,
                names,
                Fact.await(webhooks).flatMap(Function.identity()),
                placement.flatMap(Fact::await),
                targets.flatMap(Fact::await),
                nodeList.flatMap(list -> lostNodes(list, measured)),
                isSqliteDamaged(status));
    }

    private Fact<Map<String, NodeContents>> lostNodes(Answer<JsonNode> nodeList, List<Peer> peers) {
        List<String> names = peers.stream()
                .filter(Peer::respondsToNothing)
                .map(Peer::name)
                .limit(MAX_LOST_NODES)
                .toList();
        if (names.isEmpty() || local.server() == null) {
            return Fact.of(Map.of());
        }
        return Fact.gather(LIMIT, () -> new NodeContentsProbe(api, nodeList.server(), nodeList.value()).read(names));
    }

    /** Also checks the kind of datastore, because the marker remains after a restore, which moves to etcd. */
    private boolean isSqliteDamaged(Fact<JsonNode> status) {
        return status.known()
                        .filter(known ->
                                known.at("/datastore/kind").asString("").equals("SQLite"))
                        .isPresent()
                && Files.exists(NodeFile.KNOWN_DAMAGE.in(local.host().dataDir()));
    }

    private static <T> List<BoundedCall<Answer<T>>> request(
            ClusterClient client, List<URI> servers, String path, Class<T> type) {
        return servers.stream()
                .map(server -> BoundedCall.start(LIMIT, () -> new Answer<>(server, client.read(server, path, type))))
                .toList();
    }

    /** Returns the result of the first call in the list that succeeds, or else the reason of the first one. */
    private static <T> Fact<T> firstKnown(List<BoundedCall<T>> calls) {
        return calls.stream()
                .map(Fact::await)
                .filter(fact -> fact.value() != null)
                .findFirst()
                .orElseGet(() ->
                        calls.isEmpty() ? Fact.unknown("no server address is known") : Fact.await(calls.getFirst()));
    }

    private Fact<WebhookFacts> webhooks(Fact<URI> server) {
        return local.server() == null
                ? Fact.unknown(SERVERS_ONLY)
                : server.flatMap(url -> new WebhookProbe(api, url).measure());
    }

    private PlacementFacts placement(URI server) throws IOException {
        List<JsonNode> workloads = new ArrayList<>();
        for (String name : List.of("deployments/traefik", "daemonsets/traefik", "deployments/local-path-provisioner")) {
            api.find(server, "/apis/apps/v1/namespaces/kube-system/" + name + "?resourceVersion=0")
                    .ifPresent(workloads::add);
        }
        return new PlacementFacts(
                api.read(server, "/api/v1/namespaces/kube-system?resourceVersion=0", JsonNode.class),
                workloads,
                api.find(server, "/apis/helm.cattle.io/v1").isPresent(),
                privilegedPlans(server));
    }

    private List<JsonNode> privilegedPlans(URI server) throws IOException {
        List<JsonNode> plans = new ArrayList<>();
        for (JsonNode plan : api.find(server, "/apis/upgrade.cattle.io/v1/plans?limit=20").stream()
                .flatMap(list -> list.path("items").valueStream())
                .toList()) {
            String account = "system:serviceaccount:%s:%s"
                    .formatted(
                            plan.at("/metadata/namespace").asString(""),
                            plan.at("/spec/serviceAccountName").asString("default"));
            if (isAllowed(server, account, "get", "secrets") || isAllowed(server, account, "patch", "nodes")) {
                plans.add(plan);
            }
        }
        return plans;
    }

    private boolean isAllowed(URI server, String user, String verb, String resource) throws IOException {
        ObjectNode review = JsonMapper.shared()
                .createObjectNode()
                .put("apiVersion", "authorization.k8s.io/v1")
                .put("kind", "SubjectAccessReview");
        review.putObject("spec")
                .put("user", user)
                .putObject("resourceAttributes")
                .put("verb", verb)
                .put("resource", resource);
        return api.post(server, "/apis/authorization.k8s.io/v1/subjectaccessreviews", review.toString())
                .read(JsonNode.class)
                .at("/status/allowed")
                .asBoolean(false);
    }

    private List<Supplier<Peer>> startPeers(Topology topology) {
        var probe = new PeerProbe(local.host().address(), supervisor, kubelets, clock);
        return Stream.concat(
                        topology.servers().stream(), topology.agents().stream().limit(MAX_AGENTS))
                .map(probe::start)
                .toList();
    }

    private SortedMap<String, ServerProbes> startServers(Topology topology) {
        SortedMap<String, ServerProbes> probes = new TreeMap<>();
        for (PeerProbe.Target target : topology.servers()) {
            URI url = Objects.requireNonNull(target.api());
            probes.put(
                    target.name(),
                    new ServerProbes(
                            BoundedCall.start(LIMIT, () -> supervisor.read(url, DoctorPaths.HOST, HostFacts.class)),
                            BoundedCall.start(
                                    LIMIT, () -> supervisor.read(url, DoctorPaths.SERVER, ServerReport.class)),
                            BoundedCall.start(LIMIT, () -> presentedNames(url))));
        }
        return probes;
    }

    /** Prefers the settings in effect to those in the configuration files. */
    private Fact<ServerProfile> localProfile(LocalNode.Server server) {
        Fact<ServerReport> running =
                Fact.gather(LIMIT, () -> supervisor.read(server.url(), DoctorPaths.SERVER, ServerReport.class));
        if (running.value() != null) {
            return running.map(ServerReport::profile);
        }
        return local.service().problems().isEmpty()
                ? Fact.of(server.profile())
                : Fact.unknown("the configuration is invalid");
    }

    private Fact<List<String>> localNames(LocalNode.Server server, boolean isServing) {
        Path file = NodeFile.API_CERTIFICATE.in(local.host().dataDir());
        return Fact.gather(
                LIMIT,
                () -> isServing
                        ? presentedNames(server.url())
                        : names(Pem.certificates(file).getFirst()));
    }

    private List<String> presentedNames(URI server) throws IOException, CertificateParsingException {
        return names(
                (X509Certificate) supervisor.get(server, "/ping").certificates().getFirst());
    }

    private static List<String> names(X509Certificate certificate) throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }
}
