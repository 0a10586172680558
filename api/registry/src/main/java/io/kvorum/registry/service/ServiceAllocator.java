package io.kvorum.registry.service;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.kinds.core.ServiceSpec;
import io.kvorum.model.Bytes;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.request.IdGenerator;
import io.kvorum.registry.request.Metadata;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.registry.storage.Reservation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Allocates unique cluster IPs and node ports in the Service's own transaction: an IPAddress object per address, and a bit per node
 * port. Thread-safe.
 */
public final class ServiceAllocator {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String ADDRESS_PREFIX = "/registry/ipaddresses/";
    private static final int TRIES_BY_CHANCE = 32;
    private static final String HEADLESS = "None";

    private final Store store;
    private final StoredServices services;
    private final ServiceAddressIndex stored;
    private final List<ServiceRange> ranges;
    private final ServiceFamilies families;
    private final NodePortAllocator nodePorts;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final IdGenerator ids;

    public ServiceAllocator(
            Store store,
            RegistryConfiguration configuration,
            InstantSource clock,
            RandomGenerator random,
            IdGenerator ids) {
        this.store = store;
        this.services = new StoredServices(store, configuration.seal());
        this.stored = new ServiceAddressIndex(services);
        this.ranges =
                configuration.serviceRanges().stream().map(ServiceRange::parse).toList();
        this.families = new ServiceFamilies(
                ranges.stream().map(ServiceRange::family).distinct().toList());
        this.nodePorts = new NodePortAllocator(services, configuration.nodePorts(), random);
        this.clock = clock;
        this.random = random;
        this.ids = ids;
    }

    /**
     * Allocates or releases the object's addresses and ports in the same transaction, and sets them in {@code next}.
     *
     * @param next null for a delete
     * @param old null for a create
     */
    public Reservation reserve(@Nullable ObjectNode next, @Nullable ObjectNode old) {
        List<Compare> compares = new ArrayList<>();
        List<Operation> writes = new ArrayList<>();
        reserveAddresses(next, old, compares, writes);
        return new Reservation(compares, writes).and(nodePorts.reserve(next, old));
    }

    private void reserveAddresses(
            @Nullable ObjectNode next, @Nullable ObjectNode old, List<Compare> compares, List<Operation> writes) {
        Set<String> held = new HashSet<>(old == null ? List.of() : addresses(old.path("spec")));
        List<String> wanted = next == null ? List.of() : fillAddresses(next, old, held);
        for (String address : wanted) {
            if (!held.remove(address)) {
                compares.add(Compare.isMissing(addressKey(address)));
                writes.add(new Operation.Put(addressKey(address), addressObject(address, next)));
            }
        }
        held.stream()
                .sorted()
                .forEach(address -> writes.add(new Operation.DeleteRange(KeyRange.single(addressKey(address)), false)));
    }

    private static Key addressKey(String address) {
        return Key.of(ADDRESS_PREFIX + address);
    }

    /** The cluster IPs in a spec; none for a headless Service. */
    static List<String> addresses(JsonNode spec) {
        List<String> addresses = new ArrayList<>();

        spec.path("clusterIPs").forEach(each -> addresses.add(each.asString("")));
        String first = spec.path("clusterIP").asString("");
        if (addresses.isEmpty() && !first.isEmpty()) {
            addresses.add(first);
        }
        addresses.removeIf(each -> each.equals(HEADLESS) || each.isEmpty());
        return addresses;
    }

    private List<String> fillAddresses(ObjectNode service, @Nullable ObjectNode old, Set<String> held) {
        ObjectNode spec = service.withObjectProperty("spec");
        if (!ServiceSpec.needsAddress(spec)) {
            return List.of();
        }
        List<String> wanted = families.fill(service, old);
        if (spec.path("clusterIP").asString("").equals(HEADLESS)) {
            spec.putArray("clusterIPs").add(HEADLESS);
            return List.of();
        }
        List<String> addresses = addresses(spec);
        if (addresses.size() < wanted.size() || !held.containsAll(addresses)) {
            Set<String> taken = stored.addresses();
            addresses.stream().filter(each -> !held.contains(each)).forEach(each -> checkChosen(service, each, taken));
            for (int i = addresses.size(); i < wanted.size(); i++) {
                addresses.add(anyFree(service, wanted.get(i), taken));
            }
        }
        spec.put("clusterIP", addresses.getFirst());
        ArrayNode array = spec.putArray("clusterIPs");
        addresses.forEach(array::add);

        return addresses;
    }

    private void checkChosen(ObjectNode service, String address, Set<String> taken) {
        IpNetwork chosen = IpNetwork.address(address)
                .orElseThrow(() -> invalid(
                        service,
                        "spec.clusterIPs[0]",
                        "Invalid value: \"%s\": %s".formatted(address, IpNetwork.NO_ADDRESS)));
        if (allRanges().stream().noneMatch(range -> range.contains(chosen))) {
            throw invalid(
                    service,
                    "spec.clusterIPs",
                    "Invalid value: [\"%s\"]: failed to allocate IP %s: the provided IP (%s) is not in the valid range. The range of valid IPs is %s"
                            .formatted(
                                    address, address, address, ranges.getFirst().network()));
        }
        if (isTaken(address, taken)) {
            throw invalid(
                    service,
                    "spec.clusterIPs",
                    "Invalid value: [\"%s\"]: failed to allocate IP %s: provided IP is already allocated"
                            .formatted(address, address));
        }
    }

    /** Returns the cluster's configured ranges, then those of additional ServiceCIDRs that are not being deleted. */
    private List<ServiceRange> allRanges() {
        List<ServiceRange> all = new ArrayList<>(ranges);
        for (ObjectNode each : services.cidrs()) {
            if (!Metadata.of(each).isBeingDeleted()) {
                each.path("spec")
                        .path("cidrs")
                        .forEach(cidr -> IpNetwork.cidr(cidr.asString(""))
                                .map(ServiceRange::new)
                                .filter(range -> !all.contains(range))
                                .ifPresent(all::add));
            }
        }
        return all;
    }

    /** Returns a free address of the IP family. Reads additional ServiceCIDRs only when the cluster's configured range is full. */
    private String anyFree(ObjectNode service, String family, Set<String> taken) {
        return firstFree(ranges, family, taken)
                .or(() -> firstFree(allRanges().stream().skip(ranges.size()).toList(), family, taken))
                .orElseThrow(() -> ApiException.internal(
                        ("failed to allocate a serviceIP: range is full (%s, for service %s); create a ServiceCIDR to add "
                                        + "a range")
                                .formatted(family, Metadata.of(service).name())));
    }

    private Optional<String> firstFree(List<ServiceRange> candidates, String family, Set<String> taken) {
        return candidates.stream()
                .filter(range -> range.family().equals(family))
                .flatMap(range -> Stream.ofNullable(freeIn(range, taken)))
                .findFirst();
    }

    private @Nullable String freeIn(ServiceRange range, Set<String> taken) {
        int tries = range.size() < 1 ? 0 : TRIES_BY_CHANCE; // a range of one address has nothing to allocate
        for (int i = 0; i < tries; i++) {
            String address = range.random(random, i > tries / 2);
            if (!isTaken(address, taken)) {
                return address;
            }
        }
        for (long offset = 1; offset <= range.size(); offset++) {
            String address = range.address(offset);
            if (!isTaken(address, taken)) {
                return address;
            }
        }
        return null;
    }

    private boolean isTaken(String address, Set<String> taken) {
        return taken.contains(address)
                || !store.range(new Operation.Range(KeyRange.single(addressKey(address))), Consistency.SERIALIZABLE)
                        .answer()
                        .items()
                        .isEmpty();
    }

    private Bytes addressObject(String address, @Nullable ObjectNode service) {
        ObjectNode object = JSON.createObjectNode();
        object.put("kind", "IPAddress").put("apiVersion", "networking.k8s.io/v1");
        ObjectNode metadata = object.putObject("metadata");
        metadata.put("name", address).put("uid", ids.uid()).put("creationTimestamp", Metadata.time(clock.instant()));
        metadata.putObject("labels")
                .put("ipaddress.kubernetes.io/ip-family", address.contains(":") ? "IPv6" : "IPv4")
                .put("ipaddress.kubernetes.io/managed-by", "ipallocator.k8s.io");
        ObjectNode parent = object.putObject("spec").putObject("parentRef");
        parent.put("group", "").put("resource", "services");
        if (service != null) {
            Metadata owner = Metadata.of(service);
            parent.put("namespace", owner.namespace()).put("name", owner.name());
        }
        return Bytes.wrap(JSON.writeValueAsBytes(object));
    }

    private static ApiException invalid(ObjectNode service, String field, String message) {
        return ApiException.invalid(
                "Service", "", Metadata.of(service).name(), List.of(new Cause("FieldValueInvalid", message, field)));
    }
}
