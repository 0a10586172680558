package io.kvorum.kinds.core;

import static io.kvorum.apimachinery.table.Row.NONE;
import static io.kvorum.apimachinery.table.Row.orElse;
import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldLabels;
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
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Services. The registry allocates their cluster IPs and node ports. */
public final class Service implements Kind {
    private static final int AFFINITY_SECONDS = 10_800;
    private static final FieldLabels FIELDS = FieldLabels.own().plain("spec.clusterIP", "spec.type");

    @Override
    public void setDefaults(ObjectNode service) {
        ObjectNode spec = ensureObject(service, "spec");
        fill(spec, "sessionAffinity", "None");
        if (Tree.text(spec, "sessionAffinity").equals("None")) {
            spec.remove("sessionAffinityConfig");
        } else if (Tree.text(spec, "sessionAffinity").equals("ClientIP")) {
            fill(
                    ensureObject(ensureObject(spec, "sessionAffinityConfig"), "clientIP"),
                    "timeoutSeconds",
                    AFFINITY_SECONDS);
        }
        fill(spec, "type", "ClusterIP");
        objects(spec, "ports").forEach(Service::port);
        traffic(spec, Tree.text(spec, "type"));
        if (Tree.text(spec, "type").equals("LoadBalancer")) {
            objects(service, "status", "loadBalancer", "ingress").stream()
                    .filter(ingress -> !Tree.text(ingress, "ip").isEmpty())
                    .forEach(ingress -> OptionalField.fill(ingress, "ipMode", "VIP"));
        }
    }

    private static void port(ObjectNode port) {
        fill(port, "protocol", "TCP");
        JsonNode target = Tree.at(port, "targetPort");
        boolean isUnset = target.isMissingNode()
                || (target.isString() && target.stringValue().isEmpty())
                || (target.isNumber() && target.longValue() == 0);
        if (isUnset && Tree.has(port, "port")) {
            port.set("targetPort", port.get("port"));
        }
    }

    private static void traffic(ObjectNode spec, String type) {
        boolean isBalanced = type.equals("LoadBalancer");
        if (ServiceSpec.isReachableFromOutside(spec)) {
            fill(spec, "externalTrafficPolicy", "Cluster");
        }
        if (!type.equals("ExternalName")) {
            OptionalField.fill(spec, "internalTrafficPolicy", "Cluster");
        }
        if (isBalanced) {
            fill(spec, "allocateLoadBalancerNodePorts", true);
        }
    }

    @Override
    public KindRules rules() {
        return new ServiceRules();
    }

    @Override
    public List<AddressField> addressFields() {
        return List.of(
                AddressField.address("spec.clusterIPs[]").judgedByRules(),
                ServiceRules.EXTERNAL_IPS,
                AddressField.address("status.loadBalancer.ingress[].ip"));
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.CREATED_BY_UPDATE);
    }

    @Override
    public List<String> checkName(String name) {
        return Names.dns1123Label(name);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public boolean hasClusterAddresses() {
        return true;
    }

    @Override
    public void prepareCreate(ObjectNode object) {
        object.putObject("status").putObject("loadBalancer");
        ObjectNode spec = ensureObject(object, "spec");
        ServiceSpec.alignClusterIps(spec, Tree.object());
        dropUnusedPolicy(spec);
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        ObjectNode spec = ensureObject(next, "spec");
        ServiceSpec.keepWhatTheServerChose(spec, old.path("spec"));
        ServiceSpec.alignClusterIps(spec, old.path("spec"));
        dropUnusedPolicy(spec);
        if (!Tree.text(spec, "type").equals("LoadBalancer")) {
            ensureObject(next, "status").putObject("loadBalancer");
        }
    }

    /** Drops a traffic policy that the Service does not use. An invalid value stays, so that validation reports it. */
    private static void dropUnusedPolicy(ObjectNode spec) {
        if (!ServiceSpec.needsAddress(spec)
                && List.of("Cluster", "Local").contains(Tree.text(spec, "internalTrafficPolicy"))) {
            spec.remove("internalTrafficPolicy");
        }
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                Service::cells,
                Column.named(),
                Column.text("Type", "The type of the Service."),
                Column.text("Cluster-IP", "The cluster IP address."),
                Column.text("External-IP", "The external IP addresses."),
                Column.text("Port(s)", "The ports and their node ports."),
                Column.age(),
                Column.wide("Selector", "The label selector for the Service's pods."));
    }

    private static void cells(Row row) {
        ObjectNode service = row.object();
        row.name()
                .text(Tree.text(service, "spec", "type"))
                .text(orElse(Tree.text(service, "spec", "clusterIP"), NONE))
                .text(externalAddress(service))
                .text(orElse(ports(service), NONE))
                .age()
                .text(Row.labels(Tree.at(service, "spec", "selector")));
    }

    private static String externalAddress(ObjectNode service) {
        return switch (Tree.text(service, "spec", "type")) {
            case "ExternalName" -> Tree.text(service, "spec", "externalName");
            case "LoadBalancer" -> balancedAddress(service);
            default -> orElse(String.join(",", Tree.texts(service, "spec", "externalIPs")), NONE);
        };
    }

    private static String balancedAddress(ObjectNode service) {
        List<String> external = new ArrayList<>();
        for (ObjectNode ingress : Tree.objects(service, "status", "loadBalancer", "ingress")) {
            external.add(orElse(Tree.text(ingress, "ip"), Tree.text(ingress, "hostname")));
        }
        external.addAll(Tree.texts(service, "spec", "externalIPs"));
        return external.isEmpty() ? "<pending>" : String.join(",", external);
    }

    private static String ports(ObjectNode service) {
        return Tree.objects(service, "spec", "ports").stream()
                .map(port -> {
                    long nodePort = Tree.number(port, "nodePort");
                    String number = Long.toString(Tree.number(port, "port"));
                    return (nodePort > 0 ? number + ":" + nodePort : number) + "/" + Tree.text(port, "protocol");
                })
                .collect(Collectors.joining(","));
    }
}
