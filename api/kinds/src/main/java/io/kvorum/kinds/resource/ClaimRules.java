package io.kvorum.kinds.resource;

import static io.kvorum.kinds.resource.DeviceRules.MAX_ITEMS;
import static io.kvorum.kinds.resource.DeviceRules.list;
import static io.kvorum.kinds.resource.DeviceRules.unique;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ConditionRules;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.model.IpNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates ResourceClaims and ResourceClaimTemplates. Stateless. */
final class ClaimRules implements KindRules {
    private static final int MAX_SUBREQUESTS = 8;
    private static final int MAX_ALLOCATED_CONFIGURATIONS = 64;
    private static final int MAX_CONSUMERS = 256;
    private static final int MAX_CONDITIONS = 8;
    private static final int MAX_ADDRESSES = 16;
    private static final int MAX_INTERFACE_BYTES = 256;
    private static final int MAX_HARDWARE_ADDRESS_BYTES = 128;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        devices(Field.root(object, problems).get("spec", "devices"));
    }

    static void template(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        Field metadata = spec.get("metadata");
        for (String name : metadata.value().propertyNames()) {
            Field field = metadata.get(name);
            if (name.equals("labels")) {
                MetadataRules.labels(field);
            } else if (name.equals("annotations")) {
                MetadataRules.annotations(field.place(), Tree.textMap(field.value()), problems);
            } else if (field.isPresent()) {
                metadata.get(name.equals("uid") ? "uID" : name).forbidden("cannot be set");
            }
        }
        devices(spec.get("spec", "devices"));
    }

    private static void devices(Field devices) {
        Set<String> requests = requestNames(devices.get("requests"));
        list(devices.get("requests"), MAX_ITEMS, ClaimRules::request);
        unique(devices.get("requests"), request -> request.get("name"));
        list(devices.get("constraints"), MAX_ITEMS, constraint -> {
            references(constraint.get("requests"), requests);
            attribute(constraint.get(
                    constraint.get("distinctAttribute").isPresent() ? "distinctAttribute" : "matchAttribute"));
        });
        list(devices.get("config"), MAX_ITEMS, configuration -> {
            references(configuration.get("requests"), requests);
            DeviceRules.configuration(configuration);
        });
    }

    /** The names by which requests and subrequests are referenced. */
    private static Set<String> requestNames(Field requests) {
        Set<String> names = new HashSet<>();
        for (Field request : requests.items()) {
            String name = request.get("name").text();
            names.add(name);
            request.get("firstAvailable")
                    .items()
                    .forEach(each -> names.add(name + "/" + each.get("name").text()));
        }
        return names;
    }

    private static void request(Field request) {
        request.get("name").check(Names::dns1123Label);
        Field alternatives = request.get("firstAvailable");
        Field exactly = request.get("exactly");
        String rule = "exactly one of `exactly` or `firstAvailable` is required";
        if (alternatives.isEmpty() && !exactly.isPresent()) {
            request.required(rule);
        } else if (!alternatives.isEmpty() && exactly.isPresent()) {
            request.problems().invalid(request.place(), rule + ", but multiple fields are set");
        }
        exactly.ifPresent(ClaimRules::selection);
        list(alternatives, MAX_SUBREQUESTS, alternative -> {
            alternative.get("name").check(Names::dns1123Label);
            selection(alternative);
        });
        unique(alternatives, alternative -> alternative.get("name"));
    }

    private static void selection(Field request) {
        request.get("deviceClassName").requireAndCheck(Names::dns1123Subdomain);
        DeviceRules.selectors(request.get("selectors"));
        Field mode = request.get("allocationMode");
        Field count = request.get("count");
        mode.oneOf(List.of("All", "ExactCount"));
        if (mode.is("ExactCount") && count.number() <= 0) {
            count.invalid("must be greater than zero");
        } else if (mode.is("All") && count.number() != 0) {
            count.invalid("must not be specified when allocationMode is 'All'");
        }
        for (Field toleration : request.get("tolerations").items()) {
            toleration.get("operator").oneOf(List.of("Equal", "Exists"));
            SliceRules.effect(toleration.get("effect"));
        }
    }

    private static void attribute(Field name) {
        if (name.require()) {
            DeviceRules.qualifiedName(name.text(), name);
            if (!name.text().contains("/")) {
                name.invalid("must include a domain");
            }
        }
    }

    private static void references(Field references, Set<String> requests) {
        list(references, MAX_ITEMS, each -> reference(each, requests));
        unique(references, each -> each);
    }

    private static void reference(Field reference, Set<String> requests) {
        if (reference.isEmpty() || !requests.contains(reference.text())) {
            reference.invalid(
                    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'");
        }
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field root = Field.root(object, problems);
        Field status = root.get("status");
        Field consumers = status.get("reservedFor");
        list(
                consumers,
                MAX_CONSUMERS,
                consumer -> Stream.of("resource", "name", "uid")
                        .forEach(name -> consumer.get(name).require()));
        unique(consumers, consumer -> consumer.get("uid"));
        if (!consumers.isEmpty() && !status.get("allocation").isPresent()) {
            consumers.forbidden("may not be specified when `allocated` is not set");
        }
        allocation(status.get("allocation"), requestNames(root.get("spec", "devices", "requests")));
        Set<String> allocated = status.get("allocation", "devices", "results").items().stream()
                .map(ClaimRules::deviceId)
                .collect(Collectors.toSet());
        Set<String> seen = new HashSet<>();
        for (Field device : status.get("devices").items()) {
            deviceStatus(device);
            if (!allocated.contains(deviceId(device))) {
                problems.invalid(device.place(), deviceId(device), "must be an allocated device in the claim");
            }
            if (!seen.add(deviceId(device))) {
                problems.duplicate(device.place().field("deviceID"), deviceId(device));
            }
        }
    }

    private static void allocation(Field allocation, Set<String> requests) {
        list(allocation.get("devices", "results"), MAX_ITEMS, result -> {
            reference(result.get("request"), requests);
            deviceReference(result);
        });
        list(allocation.get("devices", "config"), MAX_ALLOCATED_CONFIGURATIONS, configuration -> {
            configuration.get("source").requireOneOf(List.of("FromClaim", "FromClass"));
            references(configuration.get("requests"), requests);
            DeviceRules.configuration(configuration);
        });
        allocation.get("nodeSelector").ifPresent(SelectorRules::nodeSelector);
    }

    private static String deviceId(Field device) {
        return Stream.of("driver", "pool", "device", "shareID")
                .map(name -> device.get(name).text())
                .collect(Collectors.joining("/"));
    }

    private static void deviceReference(Field device) {
        DeviceRules.driver(device.get("driver"));
        DeviceRules.pool(device.get("pool"));
        device.get("device").check(Names::dns1123Label);
    }

    private static void deviceStatus(Field device) {
        deviceReference(device);
        device.get("conditions").maxItems(MAX_CONDITIONS);
        ConditionRules.check(device.get("conditions"));
        device.get("data").ifPresent(DeviceRules::jsonObject);
        Field network = device.get("networkData");
        network.get("interfaceName").maxBytes(MAX_INTERFACE_BYTES);
        network.get("hardwareAddress").maxBytes(MAX_HARDWARE_ADDRESS_BYTES);
        list(network.get("ips"), MAX_ADDRESSES, ClaimRules::interfaceAddress);
        unique(network.get("ips"), address -> address);
    }

    private static void interfaceAddress(Field address) {
        Optional<String> canonical =
                IpNetwork.cidr(address.text()).map(each -> each.addressText() + "/" + each.prefix());
        if (canonical.isEmpty()) {
            address.invalid("must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)");
        } else if (!address.is(canonical.get())) {
            address.invalid("must be in canonical form (\"%s\")".formatted(canonical.get()));
        }
    }

    @Override
    public void checkStatusChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        JsonNode allocated = Tree.at(before, "status", "allocation");
        if (status.get("allocation").isPresent() && !allocated.isMissingNode()) {
            status.get("allocation").unchanged(allocated);
        }
        if (Tree.has(object, "metadata", "deletionTimestamp")
                && !Tree.list(before, "status", "reservedFor")
                        .containsAll(Tree.list(object, "status", "reservedFor"))) {
            status.get("reservedFor")
                    .forbidden(
                            "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set");
        }
    }
}
