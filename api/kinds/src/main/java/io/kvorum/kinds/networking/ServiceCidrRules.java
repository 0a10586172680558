package io.kvorum.kinds.networking;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.AddressNotation;
import io.kvorum.model.IpNetwork;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates ServiceCIDRs. The only change allowed is to add a range of the other IP family. */
final class ServiceCidrRules implements KindRules {
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {}

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field cidrs = Field.root(object, problems).get("spec", "cidrs");
        if (cidrs.isEmpty()) {
            cidrs.required("at least one CIDR required");
        } else if (cidrs.size() > 2) {
            cidrs.invalid("may only hold up to 2 values");
        } else {
            ranges(cidrs, 0);
        }
    }

    private static void ranges(Field cidrs, int firstNew) {
        cidrs.items().subList(firstNew, cidrs.size()).forEach(ServiceCidrRules::range);
        List<Boolean> families = cidrs.texts().stream()
                .flatMap(cidr -> IpNetwork.cidr(cidr).stream())
                .map(IpNetwork::isIpv4)
                .toList();
        if (families.size() == 2 && families.getFirst().equals(families.getLast())) {
            cidrs.invalid("may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64");
        }
    }

    private static void range(Field cidr) {
        AddressNotation.checkNetwork(cidr);
        IpNetwork.cidr(cidr.text())
                .filter(network -> !network.toString().equals(cidr.text()))
                .ifPresent(network -> cidr.invalid("must be in canonical form (\"%s\")".formatted(network)));
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field cidrs = Field.root(object, problems).get("spec", "cidrs");
        JsonNode old = Tree.at(before, "spec", "cidrs");
        boolean addsFamily = old.size() == 1 && cidrs.size() == 2;
        if (cidrs.size() != old.size() && !addsFamily) {
            cidrs.invalid(ValidationErrors.IMMUTABLE);
            return;
        }
        for (int i = 0; i < old.size(); i++) {
            cidrs.item(i).unchanged(old.path(i));
        }
        if (addsFamily) {
            ranges(cidrs, 1);
        }
    }
}
