package io.kvorum.kinds.core;

import static io.kvorum.apimachinery.table.Row.NONE;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Layout;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Endpoints: the older form of EndpointSlices. */
public final class Endpoints implements Kind {
    public static final List<AddressField> ADDRESSES = List.of(
            AddressField.address("subsets[].addresses[].ip").judgedByRules().asDestination(),
            AddressField.address("subsets[].notReadyAddresses[].ip")
                    .judgedByRules()
                    .asDestination());

    @Override
    public void setDefaults(ObjectNode endpoints) {
        for (ObjectNode subset : objects(endpoints, "subsets")) {
            objects(subset, "ports").forEach(port -> fill(port, "protocol", "TCP"));
        }
    }

    @Override
    public KindRules rules() {
        return Endpoints::check;
    }

    @Override
    public List<AddressField> addressFields() {
        return ADDRESSES;
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.REQUIRED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.CREATED_BY_UPDATE);
    }

    @Override
    public Layout columns() {
        return Layout.of(
                row -> row.name().text(endpoints(row.object())).age(),
                Column.named(),
                Column.text("Endpoints", "The ready addresses and ports."),
                Column.age());
    }

    /** Formats only the pairs of address and port that the cell shows. */
    private static String endpoints(ObjectNode endpoints) {
        List<String> shown = new ArrayList<>();
        long count = 0;
        for (ObjectNode subset : Tree.objects(endpoints, "subsets")) {
            List<ObjectNode> ports = Tree.objects(subset, "ports");
            for (ObjectNode address : Tree.objects(subset, "addresses")) {
                String ip = Tree.text(address, "ip");
                count += Math.max(1, ports.size());
                Stream<String> pairs = ports.isEmpty()
                        ? Stream.of(ip)
                        : ports.stream()
                                .map(port ->
                                        (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + Tree.number(port, "port"));
                pairs.limit(Row.FEW - shown.size()).forEach(shown::add);
            }
        }
        return Row.few(shown, count, NONE);
    }

    private static void check(ObjectNode object, Problems problems) {
        List<ObjectNode> subsets = Tree.objects(object, "subsets");
        for (int i = 0; i < subsets.size(); i++) {
            Place at = Place.of("subsets").index(i);
            ObjectNode subset = subsets.get(i);
            if (Tree.list(subset, "addresses").isEmpty()
                    && Tree.list(subset, "notReadyAddresses").isEmpty()) {
                problems.required(at, "must specify `addresses` or `notReadyAddresses`");
            }
            for (String list : List.of("addresses", "notReadyAddresses")) {
                List<ObjectNode> addresses = Tree.objects(subset, list);
                for (int j = 0; j < addresses.size(); j++) {
                    endpoint(
                            Tree.text(addresses.get(j), "ip"),
                            at.field(list).index(j).field("ip"),
                            problems);
                }
            }
            ports(Tree.objects(subset, "ports"), at.field("ports"), problems);
        }
    }

    private static void endpoint(String ip, Place at, Problems problems) {
        if (IpNetwork.address(ip).isEmpty()) {
            problems.invalid(at, ip, IpNetwork.NO_ADDRESS);
        }
    }

    private static void ports(List<ObjectNode> ports, Place list, Problems problems) {
        for (int i = 0; i < ports.size(); i++) {
            JsonNode port = ports.get(i);
            String name = Tree.text(port, "name");
            if (!name.isEmpty()) {
                problems.invalid(list.index(i).field("name"), name, Names.dns1123Label(name));
            } else if (ports.size() > 1) {
                problems.required(list.index(i).field("name"));
            }
            problems.port(list.index(i).field("port"), Tree.number(port, "port"));
        }
    }
}
