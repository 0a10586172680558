package io.kvorum.kinds.discovery;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.model.IpNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** EndpointSlices. */
final class EndpointSliceRules implements KindRules {
    private static final int MOST_ENDPOINTS = 1000;
    private static final int MOST_PORTS = 20_000;
    private static final int MOST_ADDRESSES = 100;
    private static final int MOST_HINTS = 8;

    @Override
    public void check(ObjectNode object, Problems problems) {
        if (Tree.text(object, "addressType").isEmpty()) {
            problems.required(Place.of("addressType"));
        }
        List<ObjectNode> endpoints = Tree.objects(object, "endpoints");
        if (endpoints.size() > MOST_ENDPOINTS) {
            problems.tooMany(Place.of("endpoints"), endpoints.size(), MOST_ENDPOINTS);
            return;
        }
        for (int i = 0; i < endpoints.size(); i++) {
            extras(endpoints.get(i), Place.of("endpoints").index(i), problems);
            Place at = Place.of("endpoints").index(i).field("addresses");
            List<String> addresses = Tree.texts(endpoints.get(i), "addresses");
            if (addresses.isEmpty()) {
                problems.required(at, "must contain at least 1 address");
            } else if (addresses.size() > MOST_ADDRESSES) {
                problems.tooMany(at, addresses.size(), MOST_ADDRESSES);
            }
            for (int j = 0; j < addresses.size(); j++) {
                address(Tree.text(object, "addressType"), addresses.get(j), at.index(j), problems);
            }
        }
        ports(Tree.objects(object, "ports"), problems);
    }

    private static void extras(ObjectNode endpoint, Place at, Problems problems) {
        String hostname = Tree.text(endpoint, "hostname");
        if (!hostname.isEmpty()) {
            problems.invalid(at.field("hostname"), hostname, Names.dns1123Label(hostname));
        }
        for (String field : List.of("forZones", "forNodes")) {
            List<ObjectNode> hints = Tree.objects(endpoint, "hints", field);
            Place list = at.fields("hints", field);
            if (hints.size() > MOST_HINTS) {
                problems.tooMany(list, hints.size(), MOST_HINTS);
            }
            Set<String> names = new HashSet<>();
            for (int i = 0; i < hints.size(); i++) {
                String name = Tree.text(hints.get(i), "name");
                if (!names.add(name)) {
                    problems.duplicate(list.index(i).field("name"), name);
                }
            }
        }
    }

    private static void address(String type, String address, Place at, Problems problems) {
        if (type.equals("FQDN")) {
            problems.invalid(at, address, Names.dns1123Subdomain(address.replaceFirst("\\.$", "")));
        } else if (IpNetwork.address(address)
                .filter(each -> each.isIpv4() == type.equals("IPv4"))
                .isEmpty()) {
            problems.invalid(at, address, "must be an %s address".formatted(type));
        }
    }

    private static void ports(List<ObjectNode> ports, Problems problems) {
        if (ports.size() > MOST_PORTS) {
            problems.tooMany(Place.of("ports"), ports.size(), MOST_PORTS);
            return;
        }
        for (int i = 0; i < ports.size(); i++) {
            long number = Tree.number(ports.get(i), "port");
            if (number != 0) {
                problems.port(Place.of("ports").index(i).field("port"), number);
            }
            String name = Tree.text(ports.get(i), "name");
            if (!name.isEmpty()) {
                problems.invalid(Place.of("ports").index(i).field("name"), name, Names.dns1123Label(name));
            }
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, Problems problems) {
        problems.unchanged(Place.of("addressType"), Tree.at(object, "addressType"), Tree.at(before, "addressType"));
    }
}
