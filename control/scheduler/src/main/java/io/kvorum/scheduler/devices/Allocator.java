package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceConstraint;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSelector;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.kvorum.client.ObjectKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Searches one node, with backtracking, for devices that satisfy all claims of a pod. Deterministic, single-use and not thread-safe. */
public final class Allocator {
    /** Bounds the search, which delays other pods. */
    private static final int MAX_STEPS = 100_000;
    /** The maximum number of results in a claim's status. */
    private static final int MAX_DEVICES = 32;

    /** One of the devices that a claim gets. */
    record Choice(int claim, RequestedDevices wanted, PublishedDevice device) {}

    private record Request(int claim, List<RequestedDevices> alternatives) {}

    private final List<ResourceClaim> claims;
    private final Node node;
    private final Map<String, DeviceClass> classes;
    private final DeviceSelectors selectors;
    private final DevicePools pools;
    private final List<PublishedDevice> offered;
    private final DeviceUsage use;
    private final List<Request> requests = new ArrayList<>();
    private final Map<RequestedDevices, List<PublishedDevice>> matching = new HashMap<>();
    private final List<Choice> chosen = new ArrayList<>();
    private int steps;

    private Allocator(
            List<ResourceClaim> claims, Node node, DeviceInventory offers, Collection<ResourceClaim> allClaims) {
        this.claims = claims;
        this.node = node;
        this.classes = offers.classes();
        this.selectors = offers.selectors().forSearch();
        this.pools = offers.pools();
        this.offered = pools.on(node);
        this.use = new DeviceUsage(pools, allClaims);
        for (int claim = 0; claim < claims.size(); claim++) {
            for (DeviceRequest request : requestsOf(claims.get(claim))) {
                requests.add(new Request(claim, RequestedDevices.of(request)));
            }
        }
    }

    /**
     * Returns the allocation of each claim on the node; empty if there are not enough devices.
     *
     * @param claims the unallocated claims of one pod
     * @param allClaims all claims of the cluster, whose devices are in use
     * @throws AllocationFailed if the allocation cannot be computed
     */
    public static Optional<Map<ObjectKey, AllocationResult>> allocate(
            List<ResourceClaim> claims, Node node, DeviceInventory offers, Collection<ResourceClaim> allClaims) {
        Allocator allocator = new Allocator(claims, node, offers, allClaims);
        return allocator.satisfy(0) ? Optional.of(allocator.results()) : Optional.empty();
    }

    static List<DeviceRequest> requestsOf(ResourceClaim claim) {
        return claim.getSpec() == null || claim.getSpec().getDevices() == null
                ? List.of()
                : claim.getSpec().getDevices().getRequests();
    }

    private boolean satisfy(int index) {
        if (index == requests.size()) {
            return true;
        }
        Request request = requests.get(index);
        for (RequestedDevices wanted : request.alternatives()) {
            List<PublishedDevice> candidates = matching.computeIfAbsent(wanted, this::match);
            int count = wanted.isAll() ? candidates.size() : wanted.count();
            if (count > 0
                    && count <= Math.min(candidates.size(), MAX_DEVICES)
                    && pick(index, wanted, candidates, 0, count)) {
                return true;
            }
        }
        return false;
    }

    /** Selects the remaining devices from the candidates at or after the given position, then continues with the next request. */
    private boolean pick(int index, RequestedDevices wanted, List<PublishedDevice> candidates, int from, int left) {
        if (left == 0) {
            return satisfy(index + 1);
        }
        for (int i = from; i <= candidates.size() - left; i++) {
            Choice choice = new Choice(requests.get(index).claim(), wanted, candidates.get(i));
            if (take(choice)) {
                if (pick(index, wanted, candidates, i + 1, left - 1)) {
                    return true;
                }
                giveBack(choice);
            }
        }
        return false;
    }

    private boolean take(Choice choice) {
        steps++;
        if (steps > MAX_STEPS) {
            throw new AllocationFailed(
                    "too many device combinations to search; request fewer devices or use fewer constraints");
        }
        long ofClaim =
                chosen.stream().filter(each -> each.claim() == choice.claim()).count();
        boolean isTaken = ofClaim < MAX_DEVICES
                && fitsOthers(choice)
                && (choice.wanted().isAdmin() || use.take(choice.device().id()));
        if (isTaken) {
            chosen.add(choice);
        }
        return isTaken;
    }

    private void giveBack(Choice choice) {
        chosen.removeLast();
        if (!choice.wanted().isAdmin()) {
            use.giveBack(choice.device().id());
        }
    }

    private boolean fitsOthers(Choice choice) {
        return claims.get(choice.claim()).getSpec().getDevices().getConstraints().stream()
                .filter(constraint -> choice.wanted().isAmong(constraint.getRequests()))
                .allMatch(constraint -> holds(constraint, choice));
    }

    private boolean holds(DeviceConstraint constraint, Choice choice) {
        steps++;
        boolean mustMatch = constraint.getMatchAttribute() != null;
        String name = mustMatch ? constraint.getMatchAttribute() : constraint.getDistinctAttribute();
        if (name == null) {
            throw new AllocationFailed("the claim has an unsupported constraint");
        }
        PublishedDevice device = choice.device();
        var value = device.named(device.device().getAttributes(), name);
        return value.isPresent()
                && chosen.stream()
                        .filter(each ->
                                each.claim() == choice.claim() && each.wanted().isAmong(constraint.getRequests()))
                        .allMatch(each -> each.device()
                                        .named(each.device().device().getAttributes(), name)
                                        .equals(value)
                                == mustMatch);
    }

    private List<PublishedDevice> match(RequestedDevices wanted) {
        DeviceClass deviceClass = classes.get(wanted.deviceClass());
        if (deviceClass == null) {
            throw new AllocationFailed(
                    "request %s: device class %s does not exist".formatted(wanted.name(), wanted.deviceClass()));
        }
        Optional<String> unfinished = wanted.isAll() ? pools.unfinished(node) : Optional.empty();
        if (unfinished.isPresent()) {
            throw new AllocationFailed("request %s requires all devices, but pool %s is being updated by its driver"
                    .formatted(wanted.name(), unfinished.get()));
        }
        return offered.stream()
                .filter(each -> each.isTolerated(wanted.tolerations()) && hasCapacity(each, wanted))
                .filter(each ->
                        matches(each, deviceClass.getSpec().getSelectors()) && matches(each, wanted.selectors()))
                .toList();
    }

    private static boolean hasCapacity(PublishedDevice offered, RequestedDevices wanted) {
        Device device = offered.device();
        return wanted.capacity().entrySet().stream()
                .allMatch(each -> offered.named(device.getCapacity(), each.getKey())
                        .filter(capacity -> capacity.getValue()
                                        .getNumericalAmount()
                                        .compareTo(each.getValue().getNumericalAmount())
                                >= 0)
                        .isPresent());
    }

    private boolean matches(PublishedDevice offered, List<DeviceSelector> all) {
        return all.stream().allMatch(selector -> {
            if (selector.getCel() == null) {
                throw new AllocationFailed("unsupported device selector");
            }
            return selectors.matches(
                    selector.getCel().getExpression(), offered.id().driver(), offered.device());
        });
    }

    private Map<ObjectKey, AllocationResult> results() {
        Map<ObjectKey, AllocationResult> results = new LinkedHashMap<>();
        for (int index = 0; index < claims.size(); index++) {
            int claim = index;
            List<Choice> ofClaim =
                    chosen.stream().filter(each -> each.claim() == claim).toList();
            results.put(
                    ObjectKey.of(claims.get(claim)), AllocationResults.of(claims.get(claim), ofClaim, node, classes));
        }
        return results;
    }
}
