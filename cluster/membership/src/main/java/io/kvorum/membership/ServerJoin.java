package io.kvorum.membership;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.model.FinalStop;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.raft.Join;
import io.kvorum.raft.MemberId;
import io.kvorum.supervisor.AgentTokenDigest;
import io.kvorum.supervisor.BootstrapFiles;
import io.kvorum.supervisor.ClusterSettings;
import io.kvorum.supervisor.MemberList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a server to an existing cluster: downloads the bootstrap data, then adds this server's empty store as a member. Used by the
 * startup thread.
 */
public final class ServerJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ServerJoin.class);
    /** How long a joining server waits for the first server, which may be starting at the same time. */
    private static final Duration CONTACT_LIMIT = Duration.ofMinutes(5);

    /** The time without progress after which a join fails. */
    private static final Duration STALL_LIMIT = Duration.ofMinutes(5);

    private static final Duration ONE_ENTRY_LIMIT = Duration.ofSeconds(90);

    private final TrustedCluster cluster;
    private final long clusterId;
    private final List<MemberList.Member> members;

    /** The part of {@code /v1-k3s/config} that a joining server must agree with. */
    record SharedSettings(
            @JsonProperty(ClusterSettings.CRITICAL) Map<String, String> critical,
            @JsonProperty(AgentTokenDigest.MEMBER) String agentTokenDigest) {}

    /** A check that runs before the join changes the cluster or this server's files. */
    public interface Precondition {
        /** @throws OperatorError if this server must not join */
        void check(ServerClient cluster) throws IOException;
    }

    private ServerJoin(TrustedCluster cluster, long clusterId, List<MemberList.Member> members) {
        this.cluster = cluster;
        this.clusterId = clusterId;
        this.members = members;
    }

    /**
     * Downloads the bootstrap data and writes it to disk.
     *
     * @throws OperatorError if the cluster rejects this server, or no server responds
     */
    public static ServerJoin prepare(JoinSettings settings, Precondition precondition) throws InterruptedException {
        Map<URI, ServerToken> tokens = tokens(settings);
        String servers =
                String.join(", ", tokens.keySet().stream().map(URI::toString).toList());
        if (settings.server() != null) {
            return retrying(
                    CONTACT_LIMIT,
                    "reach the cluster at " + servers,
                    () -> contactAnyOf(settings, tokens, precondition));
        }
        String otherwise = "to create a new cluster instead, delete " + KnownServersFile.in(settings.directory());
        LOG.atWarn()
                .addKeyValue("servers", servers)
                .log("this server's datastore is missing, rejoining its cluster; " + otherwise);
        return retrying(
                CONTACT_LIMIT,
                "reach this server's cluster at %s (%s)".formatted(servers, otherwise),
                () -> contactAnyOf(settings, tokens, precondition));
    }

    /**
     * Sends a GET request to the server to join, with the same patience as the join.
     *
     * @return empty if the server rejects it, because it is a witness or for a reason that the join reports
     */
    public static <T> Optional<T> request(JoinSettings settings, String path, Class<T> type)
            throws InterruptedException {
        URI server = Objects.requireNonNull(settings.server());
        ServerToken token = token(settings);
        return retrying(CONTACT_LIMIT, "reach the cluster at " + server, () -> {
            try {
                return Optional.of(TrustedCluster.find(server, token).client().get(path, type));
            } catch (ServerRequestFailed e) {
                if (e.isPermanent() || e.status() == 404) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    /** The configured server, then those last known, each with the token to send. */
    static Map<URI, ServerToken> tokens(JoinSettings settings) {
        ServerToken token = token(settings);
        Map<URI, ServerToken> tokens = new LinkedHashMap<>();
        URI named = settings.server();
        if (named != null) {
            tokens.put(named, token);
        }
        // another host may have that address by now, so the token is sent only to servers verified by the cluster's CA
        ServerToken pinning = token.caHash() == null
                ? tokenOnDisk(settings)
                        .filter(own -> own.hasPassword(token.password()))
                        .orElse(null)
                : token;
        if (pinning != null) {
            KnownServersFile.lastKnownServers(settings.directory())
                    .forEach(server -> tokens.putIfAbsent(server, pinning));
        }
        if (tokens.isEmpty()) {
            throw new OperatorError("the token does not match this server's token in %s; start with that token"
                    .formatted(settings.directory().resolve("token")));
        }
        return tokens;
    }

    private static ServerJoin contactAnyOf(
            JoinSettings settings, Map<URI, ServerToken> tokens, Precondition precondition) throws IOException {
        List<IOException> failures = new ArrayList<>();
        for (Map.Entry<URI, ServerToken> each : tokens.entrySet()) {
            try {
                return contact(settings, each.getKey(), each.getValue(), precondition);
            } catch (IOException e) {
                failures.add(e);
            }
        }
        // a server that is down may accept the request later
        if (failures.stream().allMatch(each -> each instanceof ServerRequestFailed failure && failure.isRejection())) {
            throw failures.getFirst();
        }
        throw new IOException(failures.stream().map(IOException::getMessage).collect(Collectors.joining("; ")));
    }

    private static ServerJoin contact(JoinSettings settings, URI server, ServerToken token, Precondition precondition)
            throws IOException {
        TrustedCluster cluster = TrustedCluster.find(server, token);
        ServerClient client = cluster.client();
        rejectOtherSettings(settings, cluster.token(), client.get("/v1-k3s/config", SharedSettings.class));
        ClusterRelease.FOR_SERVER.requireSupported(client);
        precondition.check(client);
        MemberList info = client.get(MemberList.PATH, MemberList.class);
        new BootstrapFiles(settings.directory())
                .write(client.send(ServerRequest.get("/v1-k3s/server-bootstrap"))
                        .body()
                        .toByteArray());
        ServerTokenFile.write(settings.directory(), cluster.token());
        return new ServerJoin(cluster, Long.parseUnsignedLong(info.clusterId(), 16), info.members());
    }

    private static ServerToken token(JoinSettings settings) {
        String given = settings.token();
        try {
            ServerToken token = given == null
                    ? tokenOnDisk(settings)
                            .orElseThrow(() -> new OperatorError(
                                    "to join %s, set --token (or K3S_TOKEN) to the content of server/token on that server"
                                            .formatted(settings.server())))
                    : ServerToken.parse(given);
            return token.isBootstrap() ? token : token.as("server");
        } catch (PkiException e) {
            throw new OperatorError("invalid token: " + e.getMessage(), e);
        }
    }

    private static Optional<ServerToken> tokenOnDisk(JoinSettings settings) {
        try {
            return ServerTokenFile.read(settings.directory());
        } catch (PkiException e) {
            throw new OperatorError("invalid token: " + e.getMessage(), e);
        }
    }

    private static void rejectOtherSettings(JoinSettings settings, ServerToken token, SharedSettings told) {

        List<String> differing = new ArrayList<>();
        if (!settings.isOfWitness() && isOtherAgentToken(settings, token, told)) {
            differing.add("--agent-token in the cluster is "
                    + (settings.agentToken() == null ? "set, but not on this server" : "different from this server's"));
        }
        settings.critical().forEach((flag, ours) -> {
            String other = told.critical().getOrDefault(flag, ours);
            if (!other.equals(ours)) {
                differing.add("--%s is \"%s\" in the cluster and \"%s\" here".formatted(flag, other, ours));
            }
        });
        if (!differing.isEmpty()) {
            throw new OperatorError(
                    "critical configuration value mismatch: %s; start this server with the cluster's values"
                            .formatted(String.join("; ", differing)));
        }
    }

    private static boolean isOtherAgentToken(JoinSettings settings, ServerToken token, SharedSettings told) {
        String mark = told.agentTokenDigest();
        String ours = settings.agentToken();
        if (mark.isEmpty() || token.isBootstrap()) {
            return false;
        }
        try {
            String password =
                    ours == null ? token.password() : ServerToken.parse(ours).password();
            return !AgentTokenDigest.of(token.password(), password).equals(mark);
        } catch (PkiException e) {
            throw new OperatorError("invalid --agent-token: " + e.getMessage(), e);
        }
    }

    public long clusterId() {
        return clusterId;
    }

    /** Returns the peer address at which an earlier attempt added the member; empty if the cluster does not list it. */
    public Optional<InetSocketAddress> addedAt(MemberId id) {
        return members.stream()
                .filter(member -> String.valueOf(member.id()).equals(Long.toUnsignedString(id.value())))
                .map(MemberList.Member::peerUrl)
                .filter(url -> url.getHost() != null)
                .map(url -> new InetSocketAddress(url.getHost(), url.getPort()))
                .findFirst();
    }

    /**
     * Blocks until this server's member, which must be running, is a voter.
     *
     * @param node the name of this server's node
     * @param peerUrl the URL at which other members reach this one
     * @param clientUrls empty for a witness
     * @param join the join of the member's log; this method closes it
     */
    public void takeIn(String node, MemberIdentity member, String peerUrl, List<String> clientUrls, Join join)
            throws InterruptedException {
        var body =
                new MemberList.JoinRequest(node, member.id().toString(), member.name(), List.of(peerUrl), clientUrls);
        Set<URI> servers = new LinkedHashSet<>();
        servers.add(cluster.server());
        try (join) {
            RetryingRequest.whileProgressing(STALL_LIMIT, join::progress).send("join the cluster", () -> {
                servers.addAll(otherServers());
                return enterByAnyOf(servers, body);
            });
        } catch (ServerRequestFailed e) {
            String message = "cannot join the cluster: " + e.getMessage();
            throw e.status() == MemberList.SPARE_STATUS
                    ? FinalStop.because(FinalStop.Reason.NOT_NEEDED, message)
                    : new OperatorError(message, e);
        } catch (RetryingRequest.Unanswered e) {
            throw new OperatorError(
                    "could not join the cluster: no progress for %d s: %s"
                            .formatted(STALL_LIMIT.toSeconds(), e.getMessage()),
                    e);
        }
        LOG.atInfo().addKeyValue("member", member.name()).log("this server is a voting member");
    }

    private Set<URI> otherServers() {
        Set<URI> others = new LinkedHashSet<>();
        try {
            for (String address : cluster.client().get("/v1-k3s/apiservers", String[].class)) {
                others.add(URI.create("https://" + address));
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("the other servers are not known yet");
        }
        return others;
    }

    private boolean enterByAnyOf(Set<URI> servers, MemberList.JoinRequest request) throws IOException {
        IOException last = new IOException("no server");
        for (URI each : servers) {
            try {
                ServerClient server = cluster.client().at(each);
                requireSameCluster(server);
                server.send(ServerRequest.post("/db/join", request).within(ONE_ENTRY_LIMIT));
                return true;
            } catch (ServerRequestFailed e) {
                if (e.isPermanent()) {
                    throw e;
                }
                last = e;
            }
        }
        throw last;
    }

    /** A reset gives the cluster another ID, and its members would reject this one. */
    private void requireSameCluster(ServerClient server) throws IOException {
        if (Long.parseUnsignedLong(server.get(MemberList.PATH, MemberList.class).clusterId(), 16) != clusterId) {
            throw new OperatorError(
                    "the cluster was reset or restored during this server's join; start the server again");
        }
    }

    private static <T> T retrying(Duration limit, String what, RetryingRequest.Request<T> request)
            throws InterruptedException {
        try {
            return RetryingRequest.within(limit).send(what, request);
        } catch (ServerRequestFailed e) {
            throw new OperatorError("cannot " + what + ": " + e.getMessage(), e);
        } catch (RetryingRequest.Unanswered e) {
            throw new OperatorError(
                    "could not %s within %d s: %s".formatted(what, limit.toSeconds(), e.getMessage()), e);
        }
    }
}
