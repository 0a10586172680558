package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.AddressNotation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates Services. The registry checks what depends on the cluster's address and port ranges. */
final class ServiceRules implements KindRules {
    static final AddressField EXTERNAL_IPS =
            AddressField.address("spec.externalIPs[]").asDestination();
    private static final List<String> TYPES = List.of("ClusterIP", "ExternalName", "LoadBalancer", "NodePort");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field service = Field.root(object, problems);
        Field spec = service.get("spec");
        Field type = spec.get("type");
        if (type.is("ExternalName")) {
            externalName(spec);
        } else if (!ClusterIpRules.check(spec)) {
            return;
        }
        boolean isHeadless = ServiceSpec.isHeadless(spec.value());
        if (!isHeadless && !type.is("ExternalName")) {
            spec.get("ports").require();
        }
        if (isHeadless && (type.is("NodePort") || type.is("LoadBalancer"))) {
            spec.get("clusterIP")
                    .reportedAt("spec.clusterIPs[0]")
                    .invalid("may not be set to 'None' for " + type.text() + " services");
        }
        type.requireOneOf(TYPES);
        ports(spec.get("ports"));
        nodePorts(spec);
        MetadataRules.labels(spec.get("selector"));
        AddressNotation.checkLoopback(List.of(EXTERNAL_IPS), object, null, problems);
        ServiceTrafficRules.check(service);
    }

    private static void externalName(Field spec) {
        for (String name : List.of("clusterIPs", "ipFamilies", "ipFamilyPolicy")) {
            Field field = spec.get(name);
            if (field.value().isString() || !field.isEmpty()) {
                field.forbidden("may not be set for ExternalName services");
            }
        }
        Field name = spec.get("externalName");
        if (name.isEmpty() || name.is(".")) {
            name.required("");
        } else {
            name.check(
                    text -> Names.dns1123Subdomain(text.endsWith(".") ? text.substring(0, text.length() - 1) : text));
        }
    }

    private static void ports(Field ports) {
        Set<String> names = new HashSet<>();
        Set<String> numbers = new HashSet<>();
        for (Field port : ports.items()) {
            PortRules.check(port, ports.size() > 1);
            Field name = port.get("name");
            if (!name.isEmpty() && !names.add(name.text())) {
                name.duplicate();
            }
            Field target = port.get("targetPort");
            if (target.value().isString()) {
                target.check(Names::portName);
            } else {
                target.port();
            }
            String protocol = port.get("protocol").text();
            if (!numbers.add(protocol + "/" + port.get("port").number())) {
                port.problems()
                        .duplicate(
                                port.place(),
                                Tree.object()
                                        .put("protocol", protocol)
                                        .put("port", port.get("port").number()));
            }
        }
    }

    private static void nodePorts(Field spec) {
        boolean isAllocated = ServiceSpec.needsNodePorts(spec.value());
        Map<String, Long> portsByNodePort = new HashMap<>();
        for (Field port : spec.get("ports").items()) {
            Field nodePort = port.get("nodePort");
            long number = port.get("port").number();
            if (nodePort.number() != 0) {
                nodePort(nodePort, spec.get("type"));
            } else if (!isAllocated) {
                continue;
            }
            // Entries with the same port number are allocated the same node port.
            String key =
                    port.get("protocol").text() + (nodePort.number() == 0 ? " for " + number : " " + nodePort.number());
            Long other = portsByNodePort.putIfAbsent(key, number);
            if (other != null && other != number && isAllocated) {
                nodePort.invalid("provided port is already allocated");
            } else if (other != null) {
                nodePort.duplicate();
            }
        }
    }

    private static void nodePort(Field nodePort, Field type) {
        if (type.is("ClusterIP")) {
            nodePort.forbidden("may not be used when `type` is 'ClusterIP'");
        } else if (!type.is("ExternalName")) {
            nodePort.port();
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        JsonNode old = Tree.at(before, "spec");
        ClusterIpRules.checkChange(spec, old);
        Field balancerClass = spec.get("loadBalancerClass");
        if (spec.get("type").is("LoadBalancer")
                && Tree.text(old, "type").equals("LoadBalancer")
                && !balancerClass.value().equals(Tree.at(old, "loadBalancerClass"))) {
            balancerClass.invalid("may not change once set");
        }
        Field healthPort = spec.get("healthCheckNodePort");
        if (ServiceSpec.needsHealthPort(spec.value())
                && ServiceSpec.needsHealthPort(old)
                && healthPort.number() != Tree.number(old, "healthCheckNodePort")) {
            healthPort.forbidden(ValidationErrors.IMMUTABLE);
        }
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field ingresses = Field.root(object, problems).get("status", "loadBalancer", "ingress");
        if (!ingresses.isEmpty() && !Tree.text(object, "spec", "type").equals("LoadBalancer")) {
            ingresses.forbidden("may only be used when `spec.type` is 'LoadBalancer'");
            return;
        }
        for (Field ingress : ingresses.items()) {
            Field mode = ingress.get("ipMode");
            if (!ingress.get("ip").isEmpty()) {
                mode.oneOfIfPresent(List.of("Proxy", "VIP"));
            } else if (mode.isPresent()) {
                mode.forbidden("may not be specified when `ip` is not set");
            }
            ingress.get("hostname").checkUnlessEmpty(Names::dns1123Subdomain);
            AddressNotation.checkNotAnAddress(ingress.get("hostname"));
        }
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        JsonNode spec = Tree.at(object, "spec");
        boolean hasExternalIps = !Tree.at(spec, "externalIPs").isEmpty();
        if (Tree.has(object, "metadata", "annotations", ServiceTrafficRules.TOPOLOGY_HINTS)) {
            warnings.add("annotation %s is deprecated, please use %s instead"
                    .formatted(ServiceTrafficRules.TOPOLOGY_HINTS, ServiceTrafficRules.TOPOLOGY_MODE));
        }
        if (ServiceSpec.isHeadless(spec)) {
            if (!Tree.text(spec, "loadBalancerIP").isEmpty()) {
                warnings.add("spec.loadBalancerIP is ignored for headless services");
            }
            if (hasExternalIps) {
                warnings.add("spec.externalIPs is ignored for headless services");
            }
            if (!Tree.text(spec, "sessionAffinity").equals("None")) {
                warnings.add("spec.SessionAffinity is ignored for headless services");
            }
        }
        boolean isExternalName = Tree.text(spec, "type").equals("ExternalName");
        if (isExternalName && hasExternalIps) {
            warnings.add("spec.externalIPs is ignored when spec.type is \"ExternalName\"");
        }
        if (!isExternalName && !Tree.text(spec, "externalName").isEmpty()) {
            warnings.add("spec.externalName is ignored when spec.type is not \"ExternalName\"");
        }
        warnings.addAll(AddressNotation.warnings(
                List.of(
                        AddressField.address("spec.loadBalancerIP"),
                        AddressField.network("spec.loadBalancerSourceRanges[]")),
                object));
    }

    @Override
    public void warnOfStatus(ObjectNode object, ObjectNode before, List<String> warnings) {
        warnings.addAll(
                AddressNotation.warnings(List.of(AddressField.address("status.loadBalancer.ingress[].ip")), object));
    }
}
