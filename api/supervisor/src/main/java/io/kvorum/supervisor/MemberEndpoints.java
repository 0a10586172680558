package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.supervisor.Route.Access;
import io.kvorum.supervisor.StoreMembers.JoinRejected;
import io.kvorum.supervisor.StoreMembers.StoreMember;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.core.JacksonException;

/** Serves {@code /db/info}, which lists the etcd members as K3s does, and the routes with which a server joins. Thread-safe. */
public final class MemberEndpoints {
    private final StoreMembers members;

    public MemberEndpoints(StoreMembers members) {
        this.members = members;
    }

    public List<Route> routes() {
        return List.of(
                Route.of(MemberList.PATH, List.of("GET"), Access.SERVERS, this::info),
                Route.of(MemberList.SEAT_PATH, List.of("GET"), Access.SERVERS, this::seat),
                Route.of("/db/join", List.of("POST"), Access.SERVERS, this::join));
    }

    private void info(Exchange exchange) throws IOException {
        ServerJson.respond(exchange, 200, document(members.all()));
    }

    private void join(Exchange exchange) throws IOException {
        MemberList.JoinRequest request = body(exchange);
        if (request.node().isEmpty() || !request.id().matches("[0-9a-f]{1,16}")) {
            throw new RequestRejected(400, "a joining server must send its node name and its member ID (hexadecimal)");
        }
        var newcomer = new StoreMember(request.id(), request.name(), request.peerUrls(), request.clientUrls(), true);
        try {
            ServerJson.respond(exchange, 200, document(members.join(request.node(), newcomer)));
        } catch (JoinRejected e) {
            throw e.response();
        }
    }

    private void seat(Exchange exchange) throws IOException {
        String node = exchange.query().first("node").orElse("");
        boolean isWitness = exchange.query().first("witness").orElse("").equals("true");
        try {
            ServerJson.respond(exchange, 200, members.offerFor(node, isWitness));
        } catch (JoinRejected e) {
            throw e.response();
        }
    }

    private static MemberList.JoinRequest body(Exchange exchange) throws IOException {
        try {
            return ServerJson.read(exchange.body().readAllBytes(), MemberList.JoinRequest.class);
        } catch (JacksonException e) {
            throw new RequestRejected(400, "the body is not JSON: " + e.getOriginalMessage());
        }
    }

    private MemberList document(List<StoreMember> all) {
        return new MemberList(
                members.clusterId(),
                all.stream()
                        .map(each -> new MemberList.Member(
                                new BigInteger(each.id(), 16),
                                each.name(),
                                each.peerUrls(),
                                each.clientUrls(),
                                each.isLearner()))
                        .toList());
    }
}
