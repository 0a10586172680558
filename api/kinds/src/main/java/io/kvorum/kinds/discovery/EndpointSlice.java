package io.kvorum.kinds.discovery;

import static io.kvorum.apimachinery.table.Row.UNSET;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.OptionalField;
import io.kvorum.kinds.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The EndpointSlice kind. */
public final class EndpointSlice implements Kind {
    public static final List<AddressField> ADDRESSES = List.of(
            AddressField.address("endpoints[].addresses[]").judgedByRules().asDestination());

    @Override
    public void setDefaults(ObjectNode slice) {
        for (ObjectNode port : objects(slice, "ports")) {
            OptionalField.fill(port, "name", "");
            OptionalField.fill(port, "protocol", "TCP");
        }
    }

    /** Drops {@code deprecatedTopology}, which cannot be written through v1. */
    @Override
    public void prepareCreate(ObjectNode object) {
        objects(object, "endpoints").forEach(endpoint -> endpoint.remove("deprecatedTopology"));
    }

    @Override
    public void finishUpdate(ObjectNode next, ObjectNode old) {
        if (!Tree.at(next, "endpoints").equals(Tree.at(old, "endpoints"))) {
            prepareCreate(next);
        }
    }

    @Override
    public KindRules rules() {
        return new EndpointSliceRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                EndpointSlice::cells,
                Column.named(),
                Column.text("AddressType", "IPv4, IPv6 or FQDN."),
                Column.text("Ports", "The ports of each endpoint."),
                Column.text("Endpoints", "The addresses."),
                Column.age());
    }

    private static void cells(Row row) {
        List<String> ports = new ArrayList<>();
        for (ObjectNode port : Tree.objects(row.object(), "ports")) {
            ports.add(Tree.has(port, "port") ? Tree.scalar(port, "port") : "*");
        }
        List<String> addresses = new ArrayList<>();
        for (JsonNode endpoint : Tree.objects(row.object(), "endpoints")) {
            addresses.addAll(Tree.texts(endpoint, "addresses"));
        }
        row.name()
                .text(Tree.text(row.object(), "addressType"))
                .text(Row.few(ports, UNSET))
                .text(Row.few(addresses, UNSET))
                .age();
    }
}
