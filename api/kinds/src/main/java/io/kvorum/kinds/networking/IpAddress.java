package io.kvorum.kinds.networking;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** IPAddresses: one for each address of a Service. */
public final class IpAddress implements Kind {
    @Override
    public KindRules rules() {
        return IpAddress::check;
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public List<String> checkName(String name) {
        return IpNetwork.address(name)
                .map(address -> address.addressText().equals(name)
                        ? List.<String>of()
                        : List.of("must be in canonical form (\"%s\")".formatted(address.addressText())))
                .orElse(List.of(IpNetwork.NO_ADDRESS));
    }

    @Override
    public List<String> fixedFields() {
        return List.of("spec.parentRef");
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name().text(parent(row.object())),
                Column.named(),
                Column.text("ParentRef", "The object that the IP address is allocated to."));
    }

    private static String parent(ObjectNode address) {
        JsonNode parent = Tree.at(address, "spec", "parentRef");
        String group = Tree.text(parent, "group");
        String resource = Tree.text(parent, "resource") + (group.isEmpty() ? "" : "." + group);
        String namespace = Tree.text(parent, "namespace");
        return resource + "/" + (namespace.isEmpty() ? "" : namespace + "/") + Tree.text(parent, "name");
    }

    private static void check(ObjectNode object, ValidationErrors problems) {
        Field parent = Field.root(object, problems).get("spec", "parentRef");
        if (!parent.isPresent()) {
            parent.required("");
            return;
        }
        parent.get("group").checkUnlessEmpty(Names::dns1123Subdomain);
        parent.get("resource").requireAndCheck(Names::pathSegment);
        parent.get("name").requireAndCheck(Names::pathSegment);
        parent.get("namespace").checkUnlessEmpty(Names::pathSegment);
    }
}
