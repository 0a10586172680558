package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.supervisor.Route.Access;
import io.kvorum.supervisor.StoreMembers.JoinRejected;
import io.kvorum.supervisor.StoreMembers.StoreMember;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves {@code /db/info}, which lists the etcd members as K3s does, and {@code /db/join}, which adds one. Thread-safe. */
public final class MemberEndpoints {
    private final StoreMembers members;

    public MemberEndpoints(StoreMembers members) {
        this.members = members;
    }

    public List<Route> routes() {
        return List.of(
                Route.of("/db/info", List.of("GET"), Access.SERVERS, this::info),
                Route.of("/db/join", List.of("POST"), Access.SERVERS, this::join));
    }

    private void info(Exchange exchange) throws IOException {
        Replies.json(exchange, document(members.all()));
    }

    private void join(Exchange exchange) throws IOException {
        JsonNode request = body(exchange);
        String node = request.path("node").asString("");
        String id = request.path("ID").asString("");
        if (node.isEmpty() || !id.matches("[0-9a-f]{1,16}")) {
            throw new RequestRejected(400, "a joining server must send its node name and its member ID (hexadecimal)");
        }
        var newcomer = new StoreMember(
                id,
                request.path("name").asString(""),
                strings(request.path("peerURLs")),
                strings(request.path("clientURLs")),
                true);
        try {
            Replies.json(exchange, document(members.join(node, newcomer)));
        } catch (JoinRejected e) {
            throw new RequestRejected(e.isPermanent() ? 409 : 503, String.valueOf(e.getMessage()));
        }
    }

    private static JsonNode body(Exchange exchange) throws IOException {
        try {
            return JsonMapper.shared().readTree(exchange.body());
        } catch (JacksonException e) {
            throw new RequestRejected(400, "the body is not JSON: " + e.getOriginalMessage());
        }
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    private ObjectNode document(List<StoreMember> all) {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        document.put("clusterID", members.clusterId());
        var list = document.putArray("members");
        for (StoreMember member : all) {
            ObjectNode item = list.addObject();
            // etcd's JSON represents the ID as an unsigned number
            item.put("ID", new BigInteger(member.id(), 16));
            item.put("name", member.name());
            member.peerUrls().forEach(item.putArray("peerURLs")::add);
            member.clientUrls().forEach(item.putArray("clientURLs")::add);
            if (member.isLearner()) {
                item.put("isLearner", true);
            }
        }
        return document;
    }
}
