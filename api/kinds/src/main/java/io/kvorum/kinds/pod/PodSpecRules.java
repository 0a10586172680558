package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.AddressField;
import io.kvorum.model.IpNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Validates the spec of a pod, alone or in a template. Stateless. */
public final class PodSpecRules {
    private static final int MAX_NAMESERVERS = 3;
    private static final int MAX_SEARCHES = 32;
    private static final int MAX_SEARCH_CHARS = 2048;
    private static final int MAX_HOSTNAME_BYTES = 64;

    private PodSpecRules() {}

    /** Validates a Pod, which has some rules that templates do not have. */
    public static void pod(Field pod) {
        Field spec = pod.get("spec");
        check(spec);
        PodAnnotations.check(pod.get("metadata", "annotations"), spec);
        VolumeRules.checkOfPod(spec.get("volumes"), pod.get("metadata", "name").text());
        for (Field container : Containers.all(spec)) {
            Field image = container.get("image");
            if (!image.is(image.text().strip())) {
                image.invalid("must not have leading or trailing whitespace");
            }
        }
    }

    /** Returns the fields of a pod spec at this path whose IP address notation is checked. */
    public static List<AddressField> addressFields(String spec) {
        return List.of(
                AddressField.address(spec + ".dnsConfig.nameservers[]").judgedByRules(),
                AddressField.address(spec + ".hostAliases[].ip").judgedByRules());
    }

    static void check(Field spec) {
        Map<String, Field> volumes = VolumeRules.check(spec.get("volumes"));
        Set<String> claims = DeviceClaimRules.check(spec.get("resourceClaims"));
        new ContainerRules(spec, volumes, claims).check();
        PodLevelResources.check(spec, claims);
        spec.get("restartPolicy").requireOneOf(List.of("Always", "OnFailure", "Never"));
        spec.get("activeDeadlineSeconds").ifPresent(seconds -> seconds.between(1, Integer.MAX_VALUE));
        spec.get("preemptionPolicy").ifPresent(policy -> policy.requireOneOf(List.of("PreemptLowerPriority", "Never")));
        spec.get("overhead").ifPresent(PodSpecRules::overhead);
        names(spec);
        dns(spec);
        gates(spec);
        SchedulingRules.check(spec);
        SecurityContextRules.pod(spec);
        OsRules.check(spec);
    }

    private static void overhead(Field overhead) {
        ResourceRules.check(Tree.object().set("limits", overhead.value()), overhead.place(), overhead.problems());
    }

    private static void names(Field spec) {
        for (String name : List.of("serviceAccountName", "nodeName", "priorityClassName")) {
            spec.get(name).checkUnlessEmpty(Names::dns1123Subdomain);
        }
        spec.get("runtimeClassName").checkIfPresent(Names::dns1123Subdomain);
        spec.get("hostname").checkUnlessEmpty(Names::dns1123Label);
        spec.get("subdomain").checkUnlessEmpty(Names::dns1123Label);
        spec.get("hostnameOverride").ifPresent(override -> {
            Stream.of("setHostnameAsFQDN", "hostNetwork")
                    .filter(name -> spec.get(name).flag())
                    .forEach(name -> override.forbidden("may not be specified when " + name + " is true"));
            override.maxBytes(MAX_HOSTNAME_BYTES);
            override.check(Names::dns1123Subdomain);
        });
        for (Field alias : spec.get("hostAliases").items()) {
            address(alias.get("ip"));
            alias.get("hostnames").items().forEach(name -> name.check(Names::dns1123Subdomain));
        }
    }

    private static void dns(Field spec) {
        spec.get("dnsPolicy").requireOneOf(List.of("ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"));
        Field config = spec.get("dnsConfig");
        Field servers = config.get("nameservers");
        if (spec.get("dnsPolicy").is("None") && servers.isEmpty()) {
            if (config.isPresent()) {
                servers.required("must provide at least one DNS nameserver when `dnsPolicy` is None");
            } else {
                config.required("must provide `dnsConfig` when `dnsPolicy` is None");
            }
            return;
        }
        if (servers.size() > MAX_NAMESERVERS) {
            servers.invalid("must not have more than 3 nameservers");
        }
        servers.items().forEach(PodSpecRules::address);
        searches(config.get("searches"));
        config.get("options").items().stream()
                .filter(option -> option.get("name").isEmpty())
                .forEach(option -> option.required("must not be empty"));
    }

    private static void searches(Field searches) {
        if (searches.size() > MAX_SEARCHES) {
            searches.invalid("must not have more than " + MAX_SEARCHES + " search paths");
        }
        if (String.join(" ", searches.texts()).length() > MAX_SEARCH_CHARS) {
            searches.invalid("must not have more than " + MAX_SEARCH_CHARS
                    + " characters (including spaces) in the search list");
        }
        for (Field search : searches.items()) {
            // A search domain may be the root, end with a dot, and have underscores anywhere but at the end of a label.
            if (!search.is(".")) {
                search.check(name ->
                        Names.dns1123Subdomain(name.replaceFirst("\\.$", "").replaceAll("_(?=[^.])", "a")));
            }
        }
    }

    private static void address(Field address) {
        if (IpNetwork.address(address.text()).isEmpty()) {
            address.invalid(IpNetwork.NO_ADDRESS);
        }
    }

    private static void gates(Field spec) {
        spec.get("readinessGates")
                .items()
                .forEach(gate -> gate.get("conditionType").check(Names::qualified));
        Set<String> names = new HashSet<>();
        for (Field gate : spec.get("schedulingGates").items()) {
            Field name = gate.get("name").reportedAt(gate);
            name.check(Names::qualified);
            if (!names.add(name.text())) {
                name.duplicate();
            }
        }
    }
}
