package io.kvorum.registry.service;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.registry.request.Metadata;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Decides a Service's {@code ipFamilies} and {@code ipFamilyPolicy} from its spec and the cluster's Service ranges. Thread-safe. */
final class ServiceFamilies {
    private static final String POLICY = "ipFamilyPolicy";
    private static final String FAMILIES = "ipFamilies";
    private static final String ADDRESSES = "clusterIPs";
    private static final String SINGLE = "SingleStack";
    private static final String REQUIRE = "RequireDualStack";

    private final List<String> configured;

    /** @param configured the cluster's families, the primary one first */
    ServiceFamilies(List<String> configured) {
        this.configured = List.copyOf(configured);
    }

    /**
     * Sets {@code ipFamilies} and {@code ipFamilyPolicy} of a Service that is not of type ExternalName, and returns the families.
     *
     * @param old null for a new Service
     * @throws ApiException 422 when the cluster cannot provide what the spec requires
     */
    List<String> fill(ObjectNode service, @Nullable ObjectNode old) {
        ObjectNode spec = service.withObjectProperty("spec");
        JsonNode before = old == null ? Tree.object() : Tree.at(old, "spec");
        if (isUnchanged(spec, before)) {
            return Tree.texts(spec, FAMILIES);
        }
        Tree.fill(spec, POLICY, hasNoBackends(spec) ? REQUIRE : SINGLE);
        String policy = Tree.text(spec, POLICY);
        List<Cause> causes = new ArrayList<>();
        checkCount(spec, before, ADDRESSES, "cluster IP", causes);
        checkCount(spec, before, FAMILIES, "IP family", causes);
        List<String> families = requested(spec, causes);
        reject(service, causes);
        if (!hasNoBackends(spec)) {
            checkConfigured(policy, families, causes);
            reject(service, causes);
        }
        if (families.isEmpty()) {
            families.add(configured.getFirst());
        }
        if (!policy.equals(SINGLE) && families.size() == 1 && (configured.size() > 1 || hasNoBackends(spec))) {
            families.add(families.getFirst().equals("IPv4") ? "IPv6" : "IPv4");
        }
        ArrayNode array = spec.putArray(FAMILIES);
        families.forEach(array::add);
        return families;
    }

    /** Returns true if the update leaves the IP family settings unchanged. Validation ratchets: they are then not checked again. */
    private static boolean isUnchanged(JsonNode spec, JsonNode before) {
        return Tree.has(before, FAMILIES)
                && hasNoBackends(spec) == hasNoBackends(before)
                && List.of(POLICY, FAMILIES, ADDRESSES).stream()
                        .allMatch(field -> Tree.at(spec, field).equals(Tree.at(before, field)));
    }

    /**
     * Returns true for a headless Service without a selector. Such a Service needs no addresses, so it may have IP families that the
     * cluster lacks.
     */
    private static boolean hasNoBackends(JsonNode spec) {
        return Tree.text(spec, "clusterIP").equals("None")
                && Tree.at(spec, "selector").isEmpty();
    }

    /**
     * Checks the number of cluster IPs or IP families against the policy. A change to SingleStack drops the second value; no other
     * update may remove that value.
     */
    private static void checkCount(ObjectNode spec, JsonNode before, String field, String noun, List<Cause> causes) {
        JsonNode values = Tree.at(spec, field);
        String policy = Tree.text(spec, POLICY);
        if (!policy.equals(SINGLE)) {
            if (values.size() == 1 && Tree.at(before, field).size() > 1) {
                causes.add(invalid(POLICY, policy, "must be 'SingleStack' to release the secondary " + noun));
            }
        } else if (values.size() > 1 && values.equals(Tree.at(before, field))) {
            spec.putArray(field).add(values.get(0));
        } else if (values.size() > 1) {
            String plural = field.equals(FAMILIES) ? "IP families" : "cluster IPs";
            causes.add(invalid(
                    POLICY,
                    policy,
                    "must be 'RequireDualStack' or 'PreferDualStack' when multiple %s are specified"
                            .formatted(plural)));
        }
    }

    /** Returns the families in {@code ipFamilies}, followed by the families of the cluster IPs that have no entry there. */
    private List<String> requested(JsonNode spec, List<Cause> causes) {
        List<String> families = new ArrayList<>(Tree.texts(spec, FAMILIES));
        List<String> addresses = ServiceAllocator.addresses(spec);
        for (int i = families.size(); i < addresses.size(); i++) {
            String family = addresses.get(i).contains(":") ? "IPv6" : "IPv4";
            if (!configured.contains(family)) {
                causes.add(invalid(
                        ADDRESSES + "[" + i + "]", addresses.get(i), family + " is not configured on this cluster"));
            }
            families.add(family);
        }
        return families;
    }

    private void checkConfigured(String policy, List<String> families, List<Cause> causes) {
        if (policy.equals(REQUIRE) && configured.size() < 2) {
            causes.add(invalid(POLICY, policy, "this cluster is not configured for dual-stack services"));
        }
        for (int i = 0; i < families.size(); i++) {
            if (!configured.contains(families.get(i))) {
                causes.add(invalid(FAMILIES + "[" + i + "]", families.get(i), "not configured on this cluster"));
            }
        }
    }

    private static Cause invalid(String field, String value, String why) {
        return new Cause("FieldValueInvalid", "Invalid value: \"%s\": %s".formatted(value, why), "spec." + field);
    }

    private static void reject(ObjectNode service, List<Cause> causes) {
        if (!causes.isEmpty()) {
            throw ApiException.invalid("Service", "", Metadata.of(service).name(), causes);
        }
    }
}
