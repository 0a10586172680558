package io.kvorum.apiserver;

import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.AdmissionChain;
import io.kvorum.apiserver.admission.AdmissionMetrics;
import io.kvorum.apiserver.admission.dynamic.DynamicAdmissionMetrics;
import io.kvorum.apiserver.admission.identity.NodeLabels;
import io.kvorum.apiserver.admission.optional.OptionalPlugins;
import io.kvorum.apiserver.admission.policy.AdmissionPolicies;
import io.kvorum.apiserver.admission.policy.PolicyTypeChecks;
import io.kvorum.apiserver.admission.webhook.AdmissionWebhooks;
import io.kvorum.apiserver.aggregation.AggregatedApis;
import io.kvorum.apiserver.authn.Authenticator;
import io.kvorum.apiserver.authn.IdentityReviews;
import io.kvorum.apiserver.authn.ServiceAccountAuthenticator;
import io.kvorum.apiserver.authn.TokenRequests;
import io.kvorum.apiserver.authn.TokenSecretUsage;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.AccessReviews;
import io.kvorum.apiserver.authz.AuthorizationWebhook;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.authz.ImpersonationAuthorizer;
import io.kvorum.apiserver.authz.NodeSecrets;
import io.kvorum.apiserver.bootstrap.Bootstrap;
import io.kvorum.apiserver.bootstrap.DefaultPolicy;
import io.kvorum.apiserver.bootstrap.LocalApiServices;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.cluster.RegistryObjects;
import io.kvorum.apiserver.discovery.HealthCheck;
import io.kvorum.apiserver.discovery.NonResourceHandler;
import io.kvorum.apiserver.extension.CustomResources;
import io.kvorum.apiserver.fairness.PriorityAndFairness;
import io.kvorum.apiserver.handle.Delegates;
import io.kvorum.apiserver.handle.LocalPodStatuses;
import io.kvorum.apiserver.handle.ResourceHandler;
import io.kvorum.apiserver.handle.TokenIssuer;
import io.kvorum.apiserver.handle.VirtualResource;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestTimeout;
import io.kvorum.apiserver.memory.ServerMemory;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.apiserver.metrics.ProcessMetrics;
import io.kvorum.apiserver.metrics.StorageMetrics;
import io.kvorum.apiserver.metrics.TaskMetrics;
import io.kvorum.apiserver.proxy.Connections;
import io.kvorum.apiserver.proxy.ServiceBackends;
import io.kvorum.apiserver.requestmetrics.AccessMetrics;
import io.kvorum.apiserver.requestmetrics.RequestMetrics;
import io.kvorum.apiserver.routing.RoutingTable;
import io.kvorum.apiserver.stale.StaleReads;
import io.kvorum.apiserver.watch.WatchMetrics;
import io.kvorum.apiserver.webhook.WebhookCalls;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.model.Revision;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.pki.revocation.NodeBinding;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.registry.ObjectSummaries;
import io.kvorum.registry.Registry;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * The Kubernetes API server. Serves an HTTPS listener, in-process calls, or both. Start and close it once; each request runs on its own
 * thread.
 */
public final class ApiServer implements Endpoint, AutoCloseable {
    private final ApiServerConfig config;
    private final ApiServerParts parts;
    private final MetricFamilies families;
    private final Registry registry;
    private final RegistryObjects objects;
    private final Authenticator authenticator;
    private final Authorizer authorizer;
    private final Bootstrap bootstrap;
    private final LocalApiServices localApis;
    private final ServiceBackends services;
    private final CustomResources customResources;
    private final AdmissionWebhooks webhooks;
    private final AdmissionPolicies policies;
    private final OptionalPlugins optionalPlugins;
    private final PolicyTypeChecks policyTypes;
    private final AggregatedApis aggregatedApis;
    private final PriorityAndFairness fairness;
    private final RequestTimeout timeLimit;
    private final LongRunningRequests longRequests = new LongRunningRequests();
    private final LongRunningRequests remoteWatches = new LongRunningRequests();
    private final ServerMemory memory;
    private final RequestPipeline pipeline;
    private volatile LocalPodStatuses localPods = LocalPodStatuses.NONE;
    private volatile boolean isClosed;

    public ApiServer(ApiServerConfig config, ApiServerParts parts) {
        this.config = config;
        this.parts = parts;
        this.families = new MetricFamilies(parts.metrics());
        this.registry = parts.registry();
        this.objects = new RegistryObjects(parts.registry());
        this.authorizer = new Authorizer(
                objects,
                DefaultPolicy.nodeRules(),
                config.authorizationWebhook().map(settings -> new AuthorizationWebhook(settings, parts.clock())));
        TokenSecretUsage usage = new TokenSecretUsage(parts.registry(), parts.clock());
        ServiceAccountAuthenticator serviceAccounts =
                new ServiceAccountAuthenticator(parts.tokens(), objects, parts.clock(), usage::record);
        this.authenticator = new Authenticator(
                config.authentication(),
                serviceAccounts,
                objects,
                new ImpersonationAuthorizer(authorizer),
                parts.clock());
        this.bootstrap = new Bootstrap(parts.registry(), config.cluster(), parts.clock());
        this.services = new ServiceBackends(objects, parts.chance(), config.egress());
        this.customResources = new CustomResources(
                parts.registry(), objects, parts.clock(), new WebhookCalls(services, parts.chance()));
        this.localApis = new LocalApiServices(parts.registry(), objects, customResources::isReady);
        DynamicAdmissionMetrics metrics = new DynamicAdmissionMetrics(parts.metrics());
        OptionalPlugins.Selection plugins = config.admission().plugins();
        var calls = new AdmissionWebhooks.Calls(
                new WebhookCalls(services, parts.chance(), plugins.mutatingUsers()),
                new WebhookCalls(services, parts.chance(), plugins.validatingUsers()));
        this.webhooks = new AdmissionWebhooks(objects, parts.registry().kinds(), calls, authorizer, metrics);
        this.policies = new AdmissionPolicies(objects, parts.registry().kinds(), authorizer, metrics);
        this.optionalPlugins =
                new OptionalPlugins(plugins, new OptionalPlugins.Context(registry, objects, authorizer, parts.clock()));
        this.policyTypes = new PolicyTypeChecks(parts.registry(), objects);
        this.aggregatedApis =
                new AggregatedApis(parts.registry().kinds(), objects, services, parts.frontProxy(), families);
        this.fairness = new PriorityAndFairness(
                config.limits().maxReading() + config.limits().maxMutating(),
                config.limits().requestTimeout(),
                objects,
                parts.registry(),
                parts.clock(),
                families);
        this.timeLimit = new RequestTimeout(config.limits().requestTimeout());
        this.memory = new ServerMemory(parts.registry(), config.limits().heap(), parts.metrics(), parts.clock());
        this.pipeline = new RequestPipeline(stages(objects), longRequests, remoteWatches, parts.chance());
        config.version().register(families);
        ProcessMetrics.register(families);
        TaskMetrics.register(families, parts.tasks());
        StorageMetrics.register(families, parts.registry());
    }

    private RequestPipeline.Stages stages(ClusterObjects objects) {
        Connections connections = new Connections(
                objects,
                services,
                parts.kubeletTls(),
                this::isRevokedKubelet,
                parts.tunnels(),
                config.admission().allowsLoopbackEndpoints());
        Delegates delegates = new Delegates(
                tokenIssuer(objects),
                (request, exchange, pod) -> {
                    String node = pod.path("spec").path("nodeName").asString("");
                    if (!node.isEmpty()
                            && objects.find(KnownResources.NODES, "", node).isPresent()) {
                        exchange.connection().ifPresent(open -> open.tag(RevokedNodes.connectionTag(node)));
                    }
                    connections.connect(request, exchange, pod);
                },
                this::requireCreation,
                memory,
                new WatchMetrics(families, parts.registry().kinds()),
                () -> localPods,
                reviews(authenticator, new AccessReviews(authorizer)));
        ResourceHandler resources = new ResourceHandler(
                parts.registry(),
                AdmissionChain.standard(
                                objects, authorizer, parts.registry().kinds(), config.admission(), parts.chance())
                        .followedBy(policies.plugins())
                        .followedBy(webhooks.plugins())
                        .with(optionalPlugins)
                        .measuredBy(new AdmissionMetrics(families)),
                delegates,
                parts.clock(),
                parts.chance());
        RoutingTable routes = new RoutingTable(parts.registry().kinds(), aggregatedApis::at);
        return new RequestPipeline.Stages(
                new RequestMetrics(families, parts.registry().kinds(), routes),
                new AccessMetrics(families, parts.clock()),
                parts.audit(),
                authenticator,
                fairness,
                timeLimit,
                routes,
                authorizer,
                new StaleReads(registry),
                pages(),
                connections,
                resources);
    }

    /** A server that reuses a revoked name is exempt, because it issues its own certificate, without a generation. */
    private boolean isRevokedKubelet(String node, X509Certificate certificate) {
        return revokedNodes().rejectsCertificate(node, certificate)
                && (NodeBinding.of(certificate).isPresent()
                        || objects.find(KnownResources.NODES, "", node)
                                .filter(NodeLabels::isServer)
                                .isEmpty());
    }

    private TokenIssuer tokenIssuer(ClusterObjects objects) {
        TokenRequests requests = new TokenRequests(
                parts.tokens(), objects, config.authentication().serviceAccounts(), parts.clock());
        return (request, serviceAccount, body) ->
                requests.issue(serviceAccount, body, request.caller(), request.notes());
    }

    private static Map<String, VirtualResource> reviews(Authenticator authenticator, AccessReviews access) {
        IdentityReviews identity = new IdentityReviews(authenticator);
        return Map.of(
                "tokenreviews.authentication.k8s.io", (request, review) -> identity.token(review),
                "selfsubjectreviews.authentication.k8s.io",
                        (request, review) -> identity.self(request.caller(), review),
                "selfsubjectaccessreviews.authorization.k8s.io",
                        (request, review) -> access.self(request.caller(), review),
                "selfsubjectrulesreviews.authorization.k8s.io",
                        (request, review) -> access.rules(request.caller(), review),
                "subjectaccessreviews.authorization.k8s.io", (request, review) -> access.other(review),
                "localsubjectaccessreviews.authorization.k8s.io",
                        (request, review) -> access.local(request.request().namespace(), review));
    }

    private NonResourceHandler pages() {
        List<HealthCheck> alive = List.of(HealthCheck.of("ping", "", () -> true));
        List<HealthCheck> ready = new ArrayList<>(alive);
        ready.addAll(parts.checks());
        ready.add(HealthCheck.of("rbac-cache", "RBAC roles and bindings are still loading", authorizer::isReady));
        ready.add(HealthCheck.of("informer-sync", "informers have not synced yet", webhooks::isReady));
        ready.add(HealthCheck.of(
                "poststarthook/crd-informer-synced",
                "CustomResourceDefinitions are still loading",
                this::hasCustomResources));
        ready.add(HealthCheck.of(
                "poststarthook/apiservice-registration-controller",
                "APIServices are still loading",
                this::hasAggregatedApis));
        ready.add(HealthCheck.of(
                "poststarthook/bootstrap", "bootstrap objects are still being created", this::isBootstrapped));
        ready.add(HealthCheck.of("shutdown", "process is shutting down", () -> !isClosed));
        return new NonResourceHandler(
                config.version(),
                parts.registry().kinds(),
                aggregatedApis,
                parts.tokens(),
                parts.metrics(),
                config.externalAddress(),
                new NonResourceHandler.Health(alive, ready, HealthCheck.ofTasks(parts.tasks())));
    }

    private void requireCreation(Authorized changing) {
        RequestInfo request = changing.request();
        GroupVersionResource resource = request.resource();
        if (resource != null) {
            authorizer.require(
                    changing.caller(),
                    new ToResource(
                            "create", resource.group(), resource.resource(), "", request.namespace(), request.name()));
        }
    }

    private boolean hasCustomResources() {
        return customResources.isReady();
    }

    private boolean hasAggregatedApis() {
        return aggregatedApis.isReady();
    }

    private boolean isBootstrapped() {
        return bootstrap.isDone();
    }

    /** Starts loading the RBAC policy and creating the bootstrap objects, and starts serving requests. */
    public void start() {
        authorizer.start();
        services.start();
        customResources.start();
        policies.start();
        policyTypes.start();
        webhooks.start();
        aggregatedApis.start();
        bootstrap.start();
        localApis.start();
        fairness.start();
    }

    /** Serves an additional API in this process, unless an APIService delegates it to a Service. */
    public void serveToo(String group, String version, Endpoint endpoint) {
        aggregatedApis.serveHere(new GroupVersion(group, version), endpoint);
        localApis.addEmbedded(new GroupVersion(group, version));
    }

    public void showLocalPods(LocalPodStatuses statuses) {
        localPods = statuses;
    }

    /** Returns the reason of each pod of this server that waits for a quorum, by {@code namespace/name}. */
    public SortedMap<String, String> waitingPods() {
        return localPods.waiting().get();
    }

    /** Returns the revocations that this server enforces. The caller keeps them up to date. */
    public RevokedNodes revokedNodes() {
        return authenticator.revokedNodes();
    }

    /** See {@link NodeSecrets#readableBy}. */
    public SortedMap<String, String> secretsReadableBy(String node) {
        return new NodeSecrets(authorizer, objects).readableBy(node);
    }

    /** Adds the requests of an endpoint outside the Kubernetes API to the audit log. */
    public Endpoint audited(Endpoint endpoint) {
        return parts.audit().around(endpoint);
    }

    /** Returns true if the RBAC policy and the pods of each node are loaded. */
    public boolean canAuthorize() {
        return authorizer.isReady();
    }

    /** Returns true if every stage is ready. */
    public boolean isReady() {
        return authorizer.isReady()
                && customResources.isReady()
                && policies.isReady()
                && webhooks.isReady()
                && aggregatedApis.isReady()
                && bootstrap.isDone();
    }

    /** Returns true if authorization and admission have received a write of the resource, which they do asynchronously. */
    public boolean hasSeen(GroupVersionResource resource, Revision write) {
        return objects.hasDelivered(resource, write);
    }

    /** Creates the {@link ObjectSummaries} of a built-in resource of version v1. They bypass authorization and the audit log. */
    public <T> Callable<List<T>> summaries(
            String group, String resource, String namespace, Function<JsonNode, T> summarizer) {
        return new ObjectSummaries<>(
                registry, registry.type(new GroupVersionResource(group, "v1", resource)), namespace, summarizer);
    }

    /** @return false if the bootstrap objects do not exist by the deadline */
    public boolean awaitBootstrap(Duration deadline) throws InterruptedException {
        return bootstrap.awaitDone(deadline);
    }

    /** @throws IOException if the connection fails; every other failure becomes a response */
    @Override
    public void handle(Exchange exchange) throws IOException {
        pipeline.handle(exchange);
    }

    /** Writes the endpoints of the Service {@code kubernetes} now. */
    public void updateEndpoints() {
        bootstrap.ensureEndpoints();
    }

    /** Ends the present and future watches of network clients without an error, so that they resume at another server. */
    public void endRemoteWatches() {
        remoteWatches.interruptAll();
    }

    /** Rejects the writes that add data while there is a reason, as under memory pressure. */
    public void rejectGrowthWhile(Supplier<Optional<String>> reason) {
        memory.rejectGrowthWhile(reason);
    }

    /** Reports memory pressure. May run a garbage collection. */
    public List<NodeProblem> checkMemory() {
        return memory.problems();
    }

    /** Cancels long-running requests; others run to completion. Close the listeners afterwards. */
    @Override
    public void close() {
        isClosed = true;
        bootstrap.close();
        localApis.close();
        fairness.close();
        customResources.close();
        webhooks.close();
        policies.close();
        optionalPlugins.close();
        policyTypes.close();
        aggregatedApis.close();
        services.close();
        longRequests.interruptAll();
        endRemoteWatches();
        authenticator.close();
        authorizer.close();
    }
}
