package io.kvorum.network.proxy;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.ServiceAddresses;
import io.kvorum.model.IpFamily;
import io.kvorum.network.RuleValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Computes the rules for Services and EndpointSlices, in a stable order. Pure. */
final class ServiceTable {
    /** The name of both the Service and the EndpointSlice of the API servers. */
    static final ObjectKey API_SERVERS = new ObjectKey("default", "kubernetes");

    private static final String SERVICE_NAME = "kubernetes.io/service-name";
    private static final String PREFER_LOCAL = "kvorum.io/prefer-local";
    private static final String STRICT_LOCAL = "kvorum.io/strict-local";
    private static final int USUAL_AFFINITY_SECONDS = 10_800;
    private static final int MAX_AFFINITY_SECONDS = 86_400;
    static final int MAX_RULES_PER_NAMESPACE = 100_000;
    private static final int SEARCHED_PORTS_PER_RULE = 100;
    /** Sorts Services by age, so that a new Service never displaces one that is in use. */
    static final Comparator<Service> OLDEST_FIRST = Comparator.comparing((Service service) ->
                    requireNonNullElse(service.getMetadata().getCreationTimestamp(), ""))
            .thenComparing(ObjectKey::of);

    private final ProxyConfig node;
    private final TopologyHints near;
    private final Predicate<Endpoint> answers;
    private final SyncCache<ObjectKey, List<ServicePortRules>> cache;

    /**
     * @param zone the node's zone; empty if it has no zone label
     * @param answers tests whether an endpoint's node is reachable
     * @param cache must have been used only with the same zone and the same reachability
     */
    ServiceTable(
            ProxyConfig node,
            Optional<String> zone,
            Predicate<Endpoint> answers,
            SyncCache<ObjectKey, List<ServicePortRules>> cache) {
        this.cache = cache;
        this.node = node;
        this.near = new TopologyHints(node.nodeName(), zone);
        this.answers = answers;
    }

    ServiceTable(ProxyConfig node, Optional<String> zone, Predicate<Endpoint> answers) {
        this(node, zone, answers, new SyncCache<>());
    }

    /** Returns the Service that the EndpointSlice belongs to. Only the API servers' own slice belongs to their Service. */
    static Optional<ObjectKey> service(EndpointSlice slice) {
        return Optional.ofNullable(slice.getMetadata().getLabels())
                .map(labels -> labels.get(SERVICE_NAME))
                .map(name -> new ObjectKey(slice.getMetadata().getNamespace(), name))
                .filter(service -> !service.equals(API_SERVERS)
                        || API_SERVERS.name().equals(slice.getMetadata().getName()));
    }

    /** @param overBudget receives each Service that is omitted because its namespace needs too many rules */
    List<ServicePortRules> rules(List<Service> services, List<EndpointSlice> slices, Consumer<Service> overBudget) {
        Map<ObjectKey, List<EndpointSlice>> byService = new HashMap<>();
        for (EndpointSlice slice : slices) {
            service(slice)
                    .filter(service -> node.family().toString().equals(slice.getAddressType()))
                    .ifPresent(service -> byService
                            .computeIfAbsent(service, each -> new ArrayList<>())
                            .add(slice));
        }
        List<ServicePortRules> rules = new ArrayList<>();
        Map<String, Long> used = new HashMap<>();
        cache.startSync();
        for (Service service : services.stream().sorted(OLDEST_FIRST).toList()) {
            ObjectKey key = ObjectKey.of(service);
            List<EndpointSlice> own = byService.getOrDefault(key, List.of());
            Optional<String> address =
                    addresses(ServiceAddresses.clusterIps(service)).stream().findFirst();
            if (address.isEmpty() || hasAnotherProxy(service)) {
                continue;
            }
            long total = used.getOrDefault(key.namespace(), 0L) + ruleCount(service, own);
            if (total > MAX_RULES_PER_NAMESPACE) {
                overBudget.accept(service);
                continue;
            }
            used.put(key.namespace(), total);
            List<Object> inputs = new ArrayList<>(own);
            inputs.add(service);
            rules.addAll(cache.get(key, inputs, () -> portRules(address.get(), service, own)));
        }
        rules.sort(Comparator.comparing(ServicePortRules::name));
        return rules;
    }

    private List<ServicePortRules> portRules(String address, Service service, List<EndpointSlice> slices) {
        return service.getSpec().getPorts().stream()
                .flatMap(port -> rule(address, service, port, slices).stream())
                .toList();
    }

    private List<String> addresses(List<String> texts) {
        return node.family().filter(RuleValues.addresses(texts));
    }

    private static boolean hasAnotherProxy(Service service) {
        Map<String, String> labels = service.getMetadata().getLabels();
        return labels != null && labels.containsKey("service.kubernetes.io/service-proxy-name");
    }

    /**
     * Estimates the number of rules that a Service needs. Each port needs rules for all endpoints and external addresses, and the search
     * for the port in each EndpointSlice counts too.
     */
    private static long ruleCount(Service service, List<EndpointSlice> slices) {
        ServiceSpec spec = service.getSpec();
        long perPort = 1L
                + spec.getExternalIPs().size()
                + spec.getLoadBalancerSourceRanges().size()
                + balancers(service).size();
        for (EndpointSlice slice : slices) {
            perPort += requireNonNullElse(slice.getEndpoints(), List.of()).size()
                    + requireNonNullElse(slice.getPorts(), List.of()).size() / SEARCHED_PORTS_PER_RULE;
        }
        return perPort * spec.getPorts().size();
    }

    private Optional<ServicePortRules> rule(
            String address, Service service, ServicePort port, List<EndpointSlice> slices) {
        ServiceSpec spec = service.getSpec();
        return RuleValues.protocol(port.getProtocol())
                .filter(_ -> RuleValues.isPort(port.getPort()))
                .map(protocol -> {
                    List<Backend> backends = backends(port, slices);
                    return new ServicePortRules(
                            ObjectKey.of(service) + ":" + port.getPort() + "/" + protocol,
                            protocol,
                            address,
                            port.getPort(),
                            outside(service, port, backends),
                            backends,
                            "Local".equals(spec.getInternalTrafficPolicy()),
                            affinity(spec));
                });
    }

    private ServicePortRules.Outside outside(Service service, ServicePort port, List<Backend> backends) {
        ServiceSpec spec = service.getSpec();
        List<String> balancers = new ArrayList<>(addresses(balancers(service)));
        if (balancers.stream().anyMatch(node.externalAddresses()::contains)
                && !balancers.contains(node.nodeAddress())) {
            balancers.add(node.nodeAddress());
        }
        List<String> written = spec.getLoadBalancerSourceRanges();
        List<String> ranges = written.stream()
                .flatMap(text -> RuleValues.network(text).stream())
                .filter(node.family()::includes)
                .distinct()
                .toList();
        // If no source range is valid, disable the load balancer addresses, which would otherwise be open to all
        // clients. As in kube-proxy, IPv6 ranges alone do not restrict IPv4.
        boolean isClosed = ranges.isEmpty()
                && written.stream()
                        .anyMatch(text -> node.family() == IpFamily.IPV6 || text == null || !text.contains(":"));
        return new ServicePortRules.Outside(
                Optional.ofNullable(port.getNodePort()).filter(RuleValues::isPort),
                addresses(spec.getExternalIPs()),
                isClosed ? List.of() : balancers,
                ranges,
                prefersLocal(service)
                        ? backends.stream().anyMatch(Backend::local)
                        : "Local".equals(spec.getExternalTrafficPolicy()),
                isSet(service, STRICT_LOCAL)
                        ? List.of()
                        : balancers.stream().filter(this::isVirtual).toList());
    }

    private boolean isVirtual(String balancerAddress) {
        return node.controlPlane().addresses().contains(balancerAddress)
                && !balancerAddress.equals(node.nodeAddress())
                && !node.externalAddresses().contains(balancerAddress);
    }

    /** Returns true for a packaged Service that keeps client addresses on the nodes of its pods, while other nodes forward to them. */
    private static boolean prefersLocal(Service service) {
        return "kube-system".equals(service.getMetadata().getNamespace())
                && isSet(service, PREFER_LOCAL)
                && !isSet(service, STRICT_LOCAL);
    }

    private static boolean isSet(Service service, String annotation) {
        Map<String, String> annotations =
                requireNonNullElse(service.getMetadata().getAnnotations(), Map.of());
        return "true".equals(annotations.get(annotation));
    }

    /** Returns the Service's external IPs and load balancer addresses. */
    static List<String> outsideAddresses(Service service) {
        return RuleValues.addresses(
                Stream.concat(service.getSpec().getExternalIPs().stream(), balancers(service).stream())
                        .toList());
    }

    private static List<String> balancers(Service service) {
        return Optional.ofNullable(service.getStatus())
                .flatMap(status -> Optional.ofNullable(status.getLoadBalancer()))
                .flatMap(balancer -> Optional.ofNullable(balancer.getIngress()))
                .orElse(List.of())
                .stream()
                .filter(ingress -> !"Proxy".equals(ingress.getIpMode()))
                .map(LoadBalancerIngress::getIp)
                .filter(Objects::nonNull) // another provider may give only a host name
                .toList();
    }

    /** The health checks of Services with a health check node port, by port. */
    SortedMap<Integer, HealthCheck> healthChecks(List<Service> services, List<ServicePortRules> rules) {
        SortedMap<Integer, HealthCheck> checks = new TreeMap<>();
        for (Service service : services) {
            Integer port = service.getSpec().getHealthCheckNodePort();
            if (RuleValues.isPort(port)) {
                String namespace = service.getMetadata().getNamespace();
                String name = service.getMetadata().getName();
                String prefix = namespace + "/" + name + ":";
                long local = rules.stream()
                        .filter(rule -> rule.name().startsWith(prefix))
                        .flatMap(rule -> rule.localBackends().stream())
                        .map(Backend::address)
                        .distinct()
                        .count();
                checks.put(port, new HealthCheck(namespace, name, Math.toIntExact(local)));
            }
        }
        return checks;
    }

    private static Optional<Integer> affinity(ServiceSpec spec) {
        if (!"ClientIP".equals(spec.getSessionAffinity())) {
            return Optional.empty();
        }
        return Optional.ofNullable(spec.getSessionAffinityConfig())
                .flatMap(config -> Optional.ofNullable(config.getClientIP()))
                .flatMap(client -> Optional.ofNullable(client.getTimeoutSeconds()))
                .filter(seconds -> seconds > 0 && seconds <= MAX_AFFINITY_SECONDS)
                .or(() -> Optional.of(USUAL_AFFINITY_SECONDS));
    }

    private List<Backend> backends(ServicePort port, List<EndpointSlice> slices) {
        List<Endpoint> ready = new ArrayList<>();
        List<Endpoint> ending = new ArrayList<>();
        IdentityHashMap<Endpoint, Backend> targets = new IdentityHashMap<>();
        for (EndpointSlice slice : slices) {
            Optional<Integer> target = target(port, slice);
            for (Endpoint endpoint : Optional.ofNullable(slice.getEndpoints()).orElse(List.of())) {
                var conditions = endpoint.getConditions();
                boolean isReady = conditions == null || !Boolean.FALSE.equals(conditions.getReady());
                boolean serves = conditions != null && Boolean.TRUE.equals(conditions.getServing());
                Optional<String> address = endpoint.getAddresses().stream()
                        .findFirst()
                        .flatMap(RuleValues::address)
                        .filter(node.family()::includes);
                if (target.isPresent() && address.isPresent() && (isReady || serves)) {
                    (isReady ? ready : ending).add(endpoint);
                    boolean isLocal = node.nodeName().equals(endpoint.getNodeName());
                    targets.put(
                            endpoint,
                            new Backend(
                                    address.get(), target.get(), isLocal, !isLocal && endpoint.getNodeName() != null));
                }
            }
        }
        return chosen(ready, ending).stream()
                .map(endpoint -> Objects.requireNonNull(targets.get(endpoint)))
                .distinct()
                .sorted(Comparator.comparing(Backend::address).thenComparingInt(Backend::port))
                .toList();
    }

    /**
     * Selects the ready endpoints according to their topology hints or, if none is ready, the terminating endpoints that still serve.
     * Endpoints on unreachable nodes are used only if there are no others.
     */
    private List<Endpoint> chosen(List<Endpoint> ready, List<Endpoint> ending) {
        List<Endpoint> readyThere = ready.stream().filter(answers).toList();
        if (!readyThere.isEmpty()) {
            return near.of(readyThere);
        }
        List<Endpoint> endingThere = ending.stream().filter(answers).toList();
        if (!endingThere.isEmpty()) {
            return endingThere;
        }
        return ready.isEmpty() ? ending : near.of(ready);
    }

    private static Optional<Integer> target(ServicePort port, EndpointSlice slice) {
        String wanted = Optional.ofNullable(port.getName()).orElse("");
        return Optional.ofNullable(slice.getPorts()).orElse(List.of()).stream()
                .filter(each -> Objects.equals(
                        wanted, Optional.ofNullable(each.getName()).orElse("")))
                .map(EndpointPort::getPort)
                .filter(RuleValues::isPort)
                .findFirst();
    }
}
