package io.kvorum.ingress;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressLoadBalancerIngress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressLoadBalancerIngressBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ApiResource;
import io.kvorum.client.ControlLoop;
import io.kvorum.client.EventRecorder;
import io.kvorum.client.Informer;
import io.kvorum.client.Informers;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.PodState;
import io.kvorum.client.Result;
import io.kvorum.client.Scope;
import io.kvorum.pki.CertificateAuthority;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps nginx on the nodes in line with the Ingresses. One per leadership, begun before the informers start. Reads Ingresses,
 * their classes, Services, Secrets, nodes and pods; writes the proxies' Secret, their pods' annotation and the status of Ingresses.
 */
public final class IngressProxy implements AutoCloseable {
    /** As {@code --disable} names it. */
    public static final String NAME = "traefik";

    private static final ObjectKey ROUTES = new ObjectKey("kube-system", "ingress-routes");
    private static final ObjectKey SERVICE = new ObjectKey("kube-system", "traefik");
    /** Changes with the routes, so that nodes read them at once. */
    private static final String REVISION = "kvorum.io/routes";

    /** The API takes a Secret of 1 MiB. */
    private static final long MOST_BYTES = 1_000_000;

    private static final Duration UNTIL_LISTED = Duration.ofMillis(100);
    /** Pods that replace an older version's take some seconds. */
    private static final Duration UNTIL_READY = Duration.ofSeconds(1);

    /** Whether Secrets with passwords have changed. A watch would bring all others of their type into this process's memory. */
    private static final ObjectKey PASSWORDS = new ObjectKey("kube-system", "ingress-passwords");

    private static final Duration BETWEEN_PASSWORDS = Duration.ofSeconds(5);

    private final ObjectApi api;
    private final InstantSource clock;
    private final ProxyObjects objects;
    private final Informer<Ingress> ingresses;
    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private final Informer<Secret> certificates;
    private final TraefikObjects traefik;
    /** Those that routes have asked for under this leadership, whether they were there or not. */
    private final Set<ObjectKey> secretsInUse = ConcurrentHashMap.newKeySet();
    /** Services whose pods nginx tells apart. */
    private final Set<ObjectKey> servicesOfPods = ConcurrentHashMap.newKeySet();

    private final Informer<Node> nodes;
    private final EventRecorder events;
    private final ControlLoop loop;
    /** What was said last about an object; the loop's thread alone uses it, as it does the next three. */
    private final Map<Routes.Owner, String> told = new HashMap<>();
    /** Of Secrets that are not watched, each with its resourceVersion, empty if it was not there. */
    private final Map<ObjectKey, String> passwords = new HashMap<>();

    private final Secrets knownSecrets = new Secrets(this::secret);
    private Map<String, String> written = Map.of();

    /** @param host the server that leads, for events */
    public IngressProxy(KubernetesClient client, Informers informers, String host, InstantSource clock) {
        this.api = new ObjectApi(client);
        this.clock = clock;
        this.objects = new ProxyObjects(api);
        this.events = new EventRecorder(api, "ingress-controller", host, clock);
        this.loop = new ControlLoop("ingress", 1, this::reconcile);
        this.ingresses = informers.of(Ingress.class).onChange((before, after) -> {
            if (!isSameRequest(before, after) || !addresses(after).equals(addresses())) {
                look();
            }
        });
        this.services = informers.of(Service.class).onChange((before, after) -> look());
        this.slices = informers.of(EndpointSlice.class).onChange((before, after) -> {
            if (servicesOfPods.contains(serviceOf(after == null ? before : after))) {
                look();
            }
        });
        this.certificates = informers
                .of(Secret.class, Scope.field("type", "kubernetes.io/tls"))
                .onChange(this::look);
        this.traefik = new TraefikObjects(client, this::look);
        this.nodes = informers.of(Node.class).onChange((before, after) -> look());
        informers.of(Pod.class).onChange((before, after) -> {
            if (before != null && ProxyObjects.isProxy(before) && (after == null || !PodState.isActive(after))) {
                look();
            }
        });
    }

    /** Whether the cluster has the proxies already. */
    public static boolean isThere(KubernetesClient client) {
        return new ProxyObjects(new ObjectApi(client)).areThere();
    }

    public void start() {
        loop.start();
        look();
        loop.enqueue(PASSWORDS);
    }

    /** Whether only the status differs, which is written here for each new Ingress: no route depends on it. */
    static boolean isSameRequest(@Nullable Ingress before, @Nullable Ingress after) {
        return before != null
                && after != null
                && Objects.equals(before.getSpec(), after.getSpec())
                && metadata(before).equals(metadata(after));
    }

    /** Without what the write of a status changes, too. */
    private static ObjectMeta metadata(Ingress ingress) {
        return new ObjectMetaBuilder(ingress.getMetadata())
                .withResourceVersion(null)
                .withManagedFields(List.of())
                .build();
    }

    /** Everything is looked at together: one file holds it all. */
    private void look() {
        loop.enqueue(ROUTES);
    }

    private void look(@Nullable Secret before, @Nullable Secret after) {
        Secret secret = after == null ? before : after;
        if (secret != null && secretsInUse.contains(ObjectKey.of(secret))) {
            look();
        }
    }

    private Result reconcile(ObjectKey key) {
        return key.equals(PASSWORDS) ? lookForPasswords() : writeRoutes();
    }

    private Result lookForPasswords() {
        if (passwords.entrySet().stream()
                .anyMatch(known -> !known.getValue().equals(version(api.find(Secret.class, known.getKey()))))) {
            look();
        }
        return Result.again(BETWEEN_PASSWORDS);
    }

    private static String version(Optional<Secret> secret) {
        return secret.map(found -> found.getMetadata().getResourceVersion()).orElse("");
    }

    private Result writeRoutes() {
        // routes and pods there are would go away whenever another server leads
        if (!Stream.of(ingresses, services, slices, nodes, certificates).allMatch(Informer::isListed)) {
            return Result.again(UNTIL_LISTED);
        }
        if (objects.isTaken()) {
            return Result.done();
        }
        objects.ensureDefinitions();
        if (!traefik.areListed(UNTIL_LISTED)) {
            return Result.again(UNTIL_LISTED);
        }
        passwords.clear();
        List<Ingress> own =
                ingresses.all().stream().filter(IngressClassName::isOurs).toList();
        List<IngressRoute> routes = traefik.routes();
        Optional<TraefikValues> values = traefik.values();
        ClusterObjects.Traefik others = traefik.others(values);
        ProxyConfiguration wanted = Room.configurationWithin(
                MOST_BYTES, new ClusterObjects(own, routes, services::find, this::pods, knownSecrets, others));
        List<HasMetadata> authored = new ArrayList<>(own);
        authored.addAll(routes);
        authored.addAll(others.tlsOptions());
        authored.addAll(others.tlsStores());
        Map<Routes.Owner, String> faults = new HashMap<>(wanted.faults());
        traefik.unserved((object, fault) -> {
            authored.add(object);
            faults.put(Routes.Owner.of(object), fault);
        });
        write(wanted.files());
        objects.reachBy(values.map(ServiceSettings::of).orElse(ServiceSettings.NONE));
        boolean isSettled = objects.ensure(nodes.all());
        values.ifPresent(object -> {
            authored.add(object);
            String fault = others.settings().fault();
            faults.put(Routes.Owner.of(object), fault.isEmpty() ? objects.refusal() : fault);
        });
        tell(authored, faults);
        List<IngressLoadBalancerIngress> addresses = addresses();
        own.forEach(ingress -> report(ingress, addresses));
        return isSettled ? Result.done() : Result.again(UNTIL_READY);
    }

    private List<EndpointSlice> pods(ObjectKey service) {
        servicesOfPods.add(service);
        return slices.inNamespace(service.namespace()).stream()
                .filter(slice -> service.equals(serviceOf(slice)))
                .toList();
    }

    private static ObjectKey serviceOf(@Nullable EndpointSlice slice) {
        Map<String, String> labels = slice == null || slice.getMetadata().getLabels() == null
                ? Map.of()
                : slice.getMetadata().getLabels();
        return new ObjectKey(
                slice == null ? "" : slice.getMetadata().getNamespace(),
                labels.getOrDefault("kubernetes.io/service-name", ""));
    }

    /** Secrets of other types may hold a certificate too. */
    private Optional<Secret> secret(ObjectKey key) {
        secretsInUse.add(key);
        Optional<Secret> found = api.find(Secret.class, key);
        if (certificates.find(key).isEmpty()) {
            passwords.put(key, version(found));
        }
        return found;
    }

    /** For hosts without a certificate: the one that is there already, which people may have told their browsers to take. */
    private TlsFiles fallback() {
        Map<String, String> known = written.isEmpty() ? stored() : written;
        String certificate = known.getOrDefault(NginxConfig.FALLBACK + ".crt", "");
        String key = known.getOrDefault(NginxConfig.FALLBACK + ".key", "");
        return certificate.isEmpty() || key.isEmpty()
                ? TlsFiles.of(CertificateAuthority.selfSigned("ingress default certificate", clock))
                : new TlsFiles(certificate, key);
    }

    private Map<String, String> stored() {
        Map<String, String> stored = new TreeMap<>();
        api.find(Secret.class, ROUTES)
                .map(Secret::getData)
                .orElse(Map.of())
                .forEach((name, value) ->
                        stored.put(name, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)));
        return stored;
    }

    private void write(Map<String, String> wanted) {
        TlsFiles fallback = fallback();
        SortedMap<String, String> files = new TreeMap<>(wanted);
        files.put(NginxConfig.FALLBACK + ".crt", fallback.certificate());
        files.put(NginxConfig.FALLBACK + ".key", fallback.key());
        if (files.equals(written)) {
            return;
        }
        boolean isThere = api.mergePatchAt(
                ApiResource.of(Secret.class).path(ROUTES),
                "{\"data\":null,\"stringData\":%s}".formatted(Json.text(files)));
        if (!isThere) {
            api.create(new SecretBuilder()
                    .withNewMetadata()
                    .withNamespace(ROUTES.namespace())
                    .withName(ROUTES.name())
                    .addToLabels(ProxyObjects.OWNED)
                    .endMetadata()
                    .withStringData(files)
                    .build());
        }
        written = Map.copyOf(files);
        for (Pod pod : objects.pods()) {
            api.mergePatch(
                    Pod.class,
                    ObjectKey.of(pod),
                    "{\"metadata\":{\"annotations\":{\"%s\":\"%08x\"}}}".formatted(REVISION, files.hashCode()));
        }
    }

    private List<IngressLoadBalancerIngress> addresses() {
        return services
                .find(SERVICE)
                .flatMap(service -> Optional.ofNullable(service.getStatus()))
                .flatMap(status -> Optional.ofNullable(status.getLoadBalancer()))
                .flatMap(balancer -> Optional.ofNullable(balancer.getIngress()))
                .orElse(List.of())
                .stream()
                .map(LoadBalancerIngress::getIp)
                .filter(Objects::nonNull)
                .map(address ->
                        new IngressLoadBalancerIngressBuilder().withIp(address).build())
                .toList();
    }

    /** Those that its status names. */
    private static List<IngressLoadBalancerIngress> addresses(@Nullable Ingress ingress) {
        return Optional.ofNullable(ingress)
                .flatMap(known -> Optional.ofNullable(known.getStatus()))
                .flatMap(status -> Optional.ofNullable(status.getLoadBalancer()))
                .flatMap(balancer -> Optional.ofNullable(balancer.getIngress()))
                .orElse(List.of());
    }

    /** Without addresses another controller, which has the ports, may be the one that serves it, and say so there. */
    private void report(Ingress ingress, List<IngressLoadBalancerIngress> addresses) {
        if (!addresses.isEmpty() && !addresses(ingress).equals(addresses)) {
            api.changeStatus(
                    Ingress.class,
                    ObjectKey.of(ingress),
                    live -> new IngressBuilder(live)
                            .editOrNewStatus()
                            .withNewLoadBalancer()
                            .withIngress(addresses)
                            .endLoadBalancer()
                            .endStatus()
                            .build());
        }
    }

    private void tell(List<? extends HasMetadata> objects, Map<Routes.Owner, String> faults) {
        told.keySet().retainAll(objects.stream().map(Routes.Owner::of).collect(Collectors.toSet()));
        for (HasMetadata object : objects) {
            String fault = faults.getOrDefault(Routes.Owner.of(object), "");
            if (!fault.equals(told.put(Routes.Owner.of(object), fault)) && !fault.isEmpty()) {
                events.warning(object, "NotServed", fault);
            }
        }
    }

    @Override
    public void close() {
        loop.close();
        traefik.close();
        events.close();
    }
}
