package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.AddressNotation;
import io.kvorum.kinds.pod.ProbeRules;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Services. */
final class ServiceRules implements KindRules {
    static final AddressField EXTERNAL_IPS =
            AddressField.address("spec.externalIPs[]").asDestination();

    private static final Place SPEC = Place.of("spec");
    private static final String EXTERNAL_NAME = "ExternalName";
    private static final String NOT_EXTERNAL = "may not be set for ExternalName services";
    private static final int KUBELET_PORT = 10_250;

    @Override
    public void check(ObjectNode object, Problems problems) {
        JsonNode spec = Tree.at(object, "spec");
        String type = Tree.text(spec, "type");
        AddressNotation.checkLoopback(List.of(EXTERNAL_IPS), object, null, problems);
        boolean isHeadless = Tree.text(spec, "clusterIP").equals("None");
        List<ObjectNode> ports = Tree.objects(spec, "ports");
        if (ports.isEmpty() && !isHeadless && !type.equals(EXTERNAL_NAME)) {
            problems.required(SPEC.field("ports"));
        }
        if (type.equals(EXTERNAL_NAME)) {
            externalName(spec, problems);
        }
        if (isHeadless && (type.equals("NodePort") || type.equals("LoadBalancer"))) {
            problems.invalid(
                    SPEC.fields("clusterIPs").index(0), "None", "may not be set to 'None' for " + type + " services");
        }
        ports(ports, type, problems);
        ServiceTrafficRules.check(spec, SPEC, problems);
        MetadataRules.labels(SPEC.field("selector"), Tree.textMap(spec, "selector"), problems);
    }

    private static void externalName(JsonNode spec, Problems problems) {
        String name = Tree.text(spec, "externalName");
        String bare = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        if (name.isEmpty()) {
            problems.required(SPEC.field("externalName"));
        } else {
            problems.invalid(SPEC.field("externalName"), name, Names.dns1123Subdomain(bare));
        }
        if (!Tree.text(spec, "clusterIP").isEmpty()) {
            problems.forbidden(SPEC.field("clusterIPs"), NOT_EXTERNAL);
        }
        for (String field : List.of("ipFamilies", "ipFamilyPolicy")) {
            if (!Tree.at(spec, field).isEmpty() || !Tree.text(spec, field).isEmpty()) {
                problems.forbidden(SPEC.field(field), NOT_EXTERNAL);
            }
        }
    }

    private static void ports(List<ObjectNode> ports, String type, Problems problems) {
        Set<String> names = new HashSet<>();
        Set<String> numbers = new HashSet<>();
        Set<String> nodePorts = new HashSet<>();
        for (int i = 0; i < ports.size(); i++) {
            ObjectNode port = ports.get(i);
            Place at = SPEC.field("ports").index(i);
            String name = Tree.text(port, "name");
            if (name.isEmpty()) {
                if (ports.size() > 1) {
                    problems.required(at.field("name"));
                }
            } else {
                problems.invalid(at.field("name"), name, Names.dns1123Label(name));
                if (!names.add(name)) {
                    problems.duplicate(at.field("name"), name);
                }
            }
            if (!numbers.add(Tree.text(port, "protocol") + Tree.number(port, "port"))) {
                problems.duplicate(at, duplicate(port));
            }
            numbers(port, at, type, problems);
            long nodePort = Tree.number(port, "nodePort");
            if (nodePort != 0 && !nodePorts.add(Tree.text(port, "protocol") + nodePort)) {
                problems.duplicate(at.field("nodePort"), Tree.whole(nodePort));
            }
        }
    }

    private static ObjectNode duplicate(ObjectNode port) {
        ObjectNode shown = Tree.object();
        shown.put("protocol", Tree.text(port, "protocol"));
        shown.set("port", Tree.at(port, "port"));
        return shown;
    }

    private static void numbers(ObjectNode port, Place at, String type, Problems problems) {
        problems.port(at.field("port"), Tree.number(port, "port"));
        if (type.equals("LoadBalancer") && Tree.number(port, "port") == KUBELET_PORT) {
            problems.invalid(at, KUBELET_PORT, "may not expose port 10250 externally since it is used by kubelet");
        }
        String application = Tree.text(port, "appProtocol");
        if (!application.isEmpty()) {
            problems.invalid(at.field("appProtocol"), application, Names.qualified(application));
        }
        if (Tree.has(port, "targetPort")) {
            ProbeRules.port(Tree.at(port, "targetPort"), at.field("targetPort"), problems);
        }
        if (Tree.number(port, "nodePort") != 0) {
            if (type.equals("ClusterIP")) {
                problems.forbidden(at.field("nodePort"), "may not be used when `type` is 'ClusterIP'");
            } else {
                problems.port(at.field("nodePort"), Tree.number(port, "nodePort"));
            }
        }
    }

    @Override
    public void checkStatus(ObjectNode object, Problems problems) {
        List<ObjectNode> balancers = Tree.objects(object, "status", "loadBalancer", "ingress");
        for (int i = 0; i < balancers.size(); i++) {
            String hostname = Tree.text(balancers.get(i), "hostname");
            if (!hostname.isEmpty()) {
                Place at =
                        Place.of("status", "loadBalancer", "ingress").index(i).field("hostname");
                problems.invalid(at, hostname, Names.dns1123Subdomain(hostname));
            }
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, Problems problems) {
        String address = Tree.text(object, "spec", "clusterIP");
        String old = Tree.text(before, "spec", "clusterIP");
        String balancer = Tree.text(before, "spec", "loadBalancerClass");
        boolean isBalanced = Tree.text(object, "spec", "type").equals("LoadBalancer")
                && Tree.text(before, "spec", "type").equals("LoadBalancer");
        if (isBalanced && !Tree.text(object, "spec", "loadBalancerClass").equals(balancer)) {
            problems.invalid(
                    SPEC.field("loadBalancerClass"),
                    Tree.text(object, "spec", "loadBalancerClass"),
                    "may not change once set");
        }
        if (ServiceSpec.needsHealthPort(object.path("spec")) && ServiceSpec.needsHealthPort(before.path("spec"))) {
            problems.unchanged(
                    SPEC.field("healthCheckNodePort"),
                    Tree.at(object, "spec", "healthCheckNodePort"),
                    Tree.at(before, "spec", "healthCheckNodePort"));
        }
        boolean wasExternal = Tree.text(before, "spec", "type").equals(EXTERNAL_NAME);
        boolean isExternal = Tree.text(object, "spec", "type").equals(EXTERNAL_NAME);
        if (!wasExternal && !isExternal && !old.isEmpty() && !address.equals(old)) {
            problems.invalid(SPEC.field("clusterIPs").index(0), addresses(object), "may not change once set");
        }
    }

    private static JsonNode addresses(ObjectNode service) {
        JsonNode list = Tree.at(service, "spec", "clusterIPs");
        return list.isArray() ? list : Tree.array().add(Tree.text(service, "spec", "clusterIP"));
    }
}
