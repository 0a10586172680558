package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.discovery.RemoteVersion;
import io.kvorum.apimachinery.openapi.RemoteSchemas;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.apiserver.proxy.ServiceBackends;
import io.kvorum.apiserver.proxy.ServiceReference;
import io.kvorum.apiserver.proxy.ServiceReference.Proof;
import io.kvorum.apiserver.proxy.ServiceRelay;
import io.kvorum.http.Endpoint;
import io.kvorum.pki.PkiException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The APIs that APIServices delegate to other servers. Locally served APIs take precedence over any APIService. Thread-safe; start and
 * close it once.
 */
public final class AggregatedApis implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AggregatedApis.class);
    private static final String GROUPS = "/apis/";
    private static final String DOCUMENTS = "/openapi/v3";
    private static final Comparator<RemoteApi> FIRST_TO_LAST = Comparator.comparingLong(RemoteApi::groupPriority)
            .thenComparingLong(RemoteApi::versionPriority)
            .reversed()
            .thenComparing(RemoteApi::name);

    private final Catalogue catalogue;
    private final ClusterObjects objects;
    private final @Nullable KeyManager frontProxy;
    private final ServiceBackends backends;
    private final AvailabilityMetrics availability;
    /** In-process APIs; an APIService with a Service overrides them. */
    private final Map<GroupVersion, AggregatedApi> own = new ConcurrentHashMap<>();

    private volatile Map<GroupVersion, AggregatedApi> apis = Map.of();
    private volatile ClusterObjects.@Nullable Following following;

    /** @param frontProxy the front proxy client certificate; null for none */
    public AggregatedApis(
            Catalogue catalogue,
            ClusterObjects objects,
            ServiceBackends backends,
            @Nullable KeyManager frontProxy,
            MetricFamilies metrics) {
        this.catalogue = catalogue;
        this.objects = objects;
        this.frontProxy = frontProxy;
        this.backends = backends;
        this.availability = new AvailabilityMetrics(metrics);
    }

    public void start() {
        following = objects.follow(KnownResources.API_SERVICES, new Keeper());
    }

    /** Serves an API in this process, unless an APIService delegates it to a Service. */
    public void serveHere(GroupVersion groupVersion, Endpoint endpoint) {
        own.put(groupVersion, new AggregatedApi(RemoteApi.here(groupVersion), ExtensionApiServer.here(endpoint)));
    }

    /** Returns true once the initial APIServices are loaded. */
    public boolean isReady() {
        ClusterObjects.Following started = following;
        return started != null && started.isSynced();
    }

    /**
     * Returns the aggregated API that serves the path, which may be the path of the API's OpenAPI document; empty if this server serves
     * the path.
     *
     * @throws ApiException 503 while APIServices are loading, because clients would conclude from a 404 that the objects are deleted
     */
    public Optional<AggregatedApi> at(String requested) {
        String path = requested.startsWith(DOCUMENTS) ? requested.substring(DOCUMENTS.length()) : requested;
        if (!path.startsWith(GROUPS)) {
            return Optional.empty();
        }
        String[] parts = path.substring(GROUPS.length()).split("/", 3);
        if (parts.length < 2 || parts[1].isEmpty()) {
            return Optional.empty();
        }
        GroupVersion wanted = new GroupVersion(parts[0], parts[1]);
        AggregatedApi found = apis.getOrDefault(wanted, own.get(wanted));
        if (found == null && isReady()) {
            return Optional.empty();
        }
        if (catalogue.groupVersions().contains(wanted)) {
            return Optional.empty();
        }
        if (found == null) {
            throw ApiException.unavailable("APIServices are still loading", 1);
        }
        return Optional.of(found);
    }

    /** Returns the discovery entries of the aggregated APIs. */
    public List<RemoteVersion> versions() {
        return documents().map(RemoteDocuments::version).toList();
    }

    /** Returns the OpenAPI v2 schemas of the aggregated APIs. */
    public List<RemoteSchemas> schemas() {
        return documents().flatMap(each -> each.schemas().stream()).toList();
    }

    /** Returns the URLs of the aggregated APIs' OpenAPI v3 documents, by path without the leading slash. */
    public SortedMap<String, String> openApiV3() {
        SortedMap<String, String> urls = new TreeMap<>();
        documents()
                .forEach(each ->
                        each.openApiV3().ifPresent(url -> urls.put(each.path().substring(1), url)));
        return urls;
    }

    /** Returns the documents of the APIs that are not served locally. */
    private Stream<RemoteDocuments> documents() {
        List<GroupVersion> builtIn = catalogue.groupVersions();
        Map<GroupVersion, AggregatedApi> all = new HashMap<>(own);
        all.putAll(apis);
        return all.values().stream()
                .filter(api -> !builtIn.contains(api.remote().groupVersion()))
                .sorted(Comparator.comparing(AggregatedApi::remote, FIRST_TO_LAST))
                .map(AggregatedApi::documents);
    }

    @Override
    public void close() {
        ClusterObjects.Following started = following;
        if (started != null) {
            started.close();
        }
        apis.values().forEach(AggregatedApi::close);
        own.values().forEach(AggregatedApi::close);
    }

    /** Receives APIService changes, from one thread at a time. */
    private final class Keeper implements ClusterObjects.Listener {
        private final Map<String, RemoteApi> known = new TreeMap<>();

        @Override
        public void replaced(List<ObjectNode> all) {
            availability.replaced(all);
            known.clear();
            all.forEach(this::put);
            serve(new ArrayList<>(known.values()));
        }

        @Override
        public void changed(ObjectNode object) {
            availability.changed(object);
            put(object);
            serve(new ArrayList<>(known.values()));
        }

        @Override
        public void removed(ObjectNode object) {
            availability.removed(object);
            known.remove(Tree.text(object, "metadata", "name"));
            serve(new ArrayList<>(known.values()));
        }

        private void put(ObjectNode object) {
            String name = Tree.text(object, "metadata", "name");
            RemoteApi.of(object).ifPresentOrElse(remote -> known.put(name, remote), () -> known.remove(name));
        }
    }

    private void serve(List<RemoteApi> wanted) {
        Map<GroupVersion, AggregatedApi> next = new HashMap<>();
        for (RemoteApi remote : wanted) {
            AggregatedApi present = apis.get(remote.groupVersion());
            boolean isSame = present != null && present.remote().equals(remote);
            next.put(remote.groupVersion(), isSame ? present : open(remote));
        }
        List<AggregatedApi> gone =
                apis.values().stream().filter(api -> !next.containsValue(api)).toList();
        apis = Map.copyOf(next);
        gone.forEach(AggregatedApi::close);
    }

    private AggregatedApi open(RemoteApi remote) {
        try {
            return new AggregatedApi(remote, relay(remote.service()));
        } catch (PkiException e) {
            log.atWarn()
                    .addKeyValue("apiservice", remote.name())
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot proxy to an aggregated API server: the APIService's caBundle is invalid");
            return new AggregatedApi(remote, relay(remote.service().provenBy(new Proof.By(""))));
        }
    }

    private ExtensionApiServer relay(ServiceReference service) {
        return ExtensionApiServer.behind(new ServiceRelay(service, backends, frontProxy));
    }
}
