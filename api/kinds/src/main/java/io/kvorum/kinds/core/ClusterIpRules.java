package io.kvorum.kinds.core;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Validates the cluster IPs and IP families of a Service, as far as the client has set them. */
final class ClusterIpRules {
    private static final String FIXED = "may not change once set";

    private ClusterIpRules() {}

    /** Returns false if the addresses are invalid; upstream then reports nothing else. */
    static boolean check(Field spec) {
        Set<String> seen = new HashSet<>();
        for (Field family : spec.get("ipFamilies").items()) {
            family.oneOf(List.of("IPv4", "IPv6"));
            if (!seen.add(family.text())) {
                family.duplicate();
            }
        }
        spec.get("ipFamilyPolicy").oneOfIfPresent(List.of("PreferDualStack", "RequireDualStack", "SingleStack"));
        int known = spec.problems().count();
        Field addresses = spec.get("clusterIPs");
        if (!addresses.isEmpty()) {
            addresses(addresses, spec.get("clusterIP"), spec.get("ipFamilies"));
        }
        return spec.problems().count() == known;
    }

    private static void addresses(Field addresses, Field primary, Field families) {
        if (primary.isEmpty()) {
            addresses.invalid("must be empty when `clusterIP` is not specified");
        } else if (!addresses.item(0).is(primary.text())) {
            addresses.invalid("first value must match `clusterIP`");
        }
        if (addresses.size() > 2) {
            addresses.invalid("may only hold up to 2 values");
        }
        boolean isHeadless = addresses.item(0).is("None");
        if (isHeadless && addresses.size() > 1) {
            addresses.invalid("'None' must be the first and only value");
        }
        List<String> found = new ArrayList<>();
        for (Field address : addresses.items().subList(isHeadless ? 1 : 0, addresses.size())) {
            IpNetwork.address(address.text())
                    .ifPresentOrElse(
                            parsed -> found.add(parsed.isIpv4() ? "IPv4" : "IPv6"),
                            () -> address.invalid(IpNetwork.NO_ADDRESS));
        }
        if (found.size() < addresses.size()) {
            return;
        }
        if (found.size() > 1 && Set.copyOf(found).size() == 1) {
            addresses.invalid("may specify no more than one IP for each IP family");
        }
        for (int i = 0; i < found.size(); i++) {
            Field family = families.item(i);
            if ((family.is("IPv4") || family.is("IPv6")) && !family.is(found.get(i))) {
                addresses
                        .item(i)
                        .invalid("expected an %s value as indicated by `ipFamilies[%d]`".formatted(family.text(), i));
            }
        }
    }

    /**
     * Validates an update. A secondary cluster IP and IP family may be added or removed, but no cluster IP or IP family may be replaced.
     */
    static void checkChange(Field spec, JsonNode old) {
        if (!ServiceSpec.needsAddress(spec.value()) || !ServiceSpec.needsAddress(old) || !isValid(spec.value())) {
            return;
        }
        unchangedItems(spec.get("clusterIPs"), ServiceSpec.clusterIps(old), ServiceSpec.clusterIps(spec.value()));
        if (!ServiceSpec.isHeadless(spec.value()) && !ServiceSpec.isHeadless(old)) {
            unchangedItems(
                    spec.get("ipFamilies"),
                    Tree.texts(old, "ipFamilies"),
                    spec.get("ipFamilies").texts());
        }
    }

    private static boolean isValid(JsonNode spec) {
        ValidationErrors problems = new ValidationErrors();
        check(Field.root(spec, problems));
        return problems.count() == 0;
    }

    private static void unchangedItems(Field list, List<String> before, List<String> now) {
        for (int i = 0; i < Math.min(before.size(), now.size()); i++) {
            if (!before.get(i).equals(now.get(i))) {
                ArrayNode shown = Tree.array();
                now.forEach(shown::add);
                list.problems().invalid(list.place().index(i), shown, FIXED);
            }
        }
    }
}
