package io.kvorum.kinds.discovery;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.AddressNotation;
import io.kvorum.kinds.core.PortRules;
import io.kvorum.model.IpNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Validates EndpointSlices. */
final class EndpointSliceRules implements KindRules {
    private static final int MAX_ENDPOINTS = 1000;
    private static final int MAX_PORTS = 20_000;
    private static final int MAX_ADDRESSES = 100;
    private static final int MAX_HINTS = 8;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field slice = Field.root(object, problems);
        Field type = slice.get("addressType");
        type.requireOneOf(List.of("FQDN", "IPv4", "IPv6"));
        if (slice.get("endpoints").maxItems(MAX_ENDPOINTS)) {
            slice.get("endpoints").items().forEach(EndpointSliceRules::endpoint);
        }
        if (slice.get("ports").maxItems(MAX_PORTS)) {
            ports(slice.get("ports"));
        }
    }

    private static void endpoint(Field endpoint) {
        Field addresses = endpoint.get("addresses");
        if (addresses.isEmpty()) {
            addresses.required("must contain at least 1 address");
        }
        addresses.maxItems(MAX_ADDRESSES);
        endpoint.get("nodeName").checkIfPresent(Names::dns1123Subdomain);
        endpoint.get("hostname").checkIfPresent(Names::dns1123Label);
        hints(endpoint.get("hints", "forZones"), Names::labelValue);
        hints(endpoint.get("hints", "forNodes"), Names::dns1123Subdomain);
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        addresses(Field.root(object, problems), Set.of());
    }

    /** @param stored the addresses that were accepted earlier, which are not validated again */
    private static void addresses(Field slice, Set<String> stored) {
        String type = slice.get("addressType").text();
        for (Field endpoint : slice.get("endpoints").items()) {
            Field addresses = endpoint.get("addresses");
            addresses.items().stream()
                    .filter(address -> !stored.contains(address.text()))
                    .forEach(address -> {
                        switch (type) {
                            case "FQDN" -> address.requireAndCheck(Names::fullyQualifiedDomain);
                            case "IPv4", "IPv6" -> address(address, addresses, type);
                            default -> {}
                        }
                    });
        }
    }

    private static void address(Field address, Field addresses, String type) {
        AddressNotation.checkDestination(address);
        IpNetwork.address(address.text()).ifPresent(parsed -> {
            if (parsed.isIpv4() != type.equals("IPv4")) {
                address.reportedAt(addresses).invalid("must be an %s address".formatted(type));
            } else if (!parsed.isIpv4() && !address.is(parsed.addressText())) {
                address.invalid("must be in canonical form (\"%s\")".formatted(parsed.addressText()));
            }
        });
    }

    private static void hints(Field hints, Function<String, List<String>> format) {
        if (hints.isEmpty() || !hints.maxItems(MAX_HINTS)) {
            return;
        }
        Set<String> names = new HashSet<>();
        for (Field hint : hints.items()) {
            Field name = hint.get("name");
            if (!names.add(name.text())) {
                name.duplicate();
            }
            name.check(format);
        }
    }

    /** Upstream does not validate the port numbers. */
    private static void ports(Field ports) {
        Set<String> names = new HashSet<>();
        for (Field port : ports.items()) {
            Field name = port.get("name");
            name.checkUnlessEmpty(Names::dns1123Label);
            if (!names.add(name.text())) {
                name.duplicate();
            }
            port.get("protocol").oneOf(PortRules.PROTOCOLS);
            port.get("appProtocol").checkIfPresent(Names::qualified);
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        problems.unchanged(
                ValidationPath.of("addressType"), Tree.at(object, "addressType"), Tree.at(before, "addressType"));
        Set<String> stored = new HashSet<>();
        Tree.objects(before, "endpoints").forEach(endpoint -> stored.addAll(Tree.texts(endpoint, "addresses")));
        addresses(Field.root(object, problems), stored);
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        if (before == null && Tree.text(object, "addressType").equals("FQDN")) {
            warnings.add("spec.addressType: FQDN endpoints are deprecated");
        }
    }
}
