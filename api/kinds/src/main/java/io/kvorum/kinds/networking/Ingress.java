package io.kvorum.kinds.networking;

import static io.kvorum.apimachinery.table.Row.NONE;
import static io.kvorum.apimachinery.table.Row.orElse;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The Ingress kind. */
public final class Ingress implements Kind {
    @Override
    public KindRules rules() {
        return new IngressRules();
    }

    @Override
    public List<AddressField> addressFields() {
        return List.of(AddressField.address("status.loadBalancer.ingress[].ip"));
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                Ingress::cells,
                Column.named(),
                Column.text("Class", "The IngressClass."),
                Column.text("Hosts", "The host names of the rules."),
                Column.text("Address", "The load balancer addresses."),
                Column.text("Ports", "80, and also 443 if TLS is configured."),
                Column.age());
    }

    private static void cells(Row row) {
        ObjectNode ingress = row.object();
        List<String> hosts = new ArrayList<>();
        for (ObjectNode rule : Tree.objects(ingress, "spec", "rules")) {
            String host = Tree.text(rule, "host");
            if (!host.isEmpty()) {
                hosts.add(host);
            }
        }
        List<String> addresses = new ArrayList<>();
        for (ObjectNode each : Tree.objects(ingress, "status", "loadBalancer", "ingress")) {
            addresses.add(orElse(Tree.text(each, "ip"), Tree.text(each, "hostname")));
        }
        row.name()
                .text(orElse(Tree.text(ingress, "spec", "ingressClassName"), NONE))
                .text(Row.few(hosts, "*"))
                .text(String.join(",", addresses))
                .text(Tree.at(ingress, "spec", "tls").isEmpty() ? "80" : "80, 443")
                .age();
    }
}
