package io.kvorum.controllers.apiservice;

import io.fabric8.kubernetes.api.model.APIService;
import io.fabric8.kubernetes.api.model.APIServiceBuilder;
import io.fabric8.kubernetes.api.model.APIServiceCondition;
import io.fabric8.kubernetes.api.model.APIServiceConditionBuilder;
import io.fabric8.kubernetes.api.model.APIServiceSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceReference;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sets the Available condition of APIServices. It probes an aggregated API by requesting its discovery document through the API server,
 * as clients do. Reads APIServices, Services and EndpointSlices; writes the status of APIServices.
 */
public final class ApiServiceController extends KeyedController {
    private static final String AVAILABLE = "Available";
    private static final String SERVICE = "kubernetes.io/service-name";
    private static final String BY_SERVICE = "apiservice-service";
    private static final Duration CHECK_EVERY = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(3);
    /** Several workers, so that one unresponsive APIService does not delay the checks of the others. */
    private static final int WORKERS = 3;

    private final ControllerContext context;
    private final Informer<APIService> apiServices;
    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;

    public ApiServiceController(ControllerContext context) {
        super("apiservice-availability", WORKERS);
        this.context = context;
        this.apiServices = context.informers().of(APIService.class);
        this.services = context.informers().of(Service.class);
        this.slices = context.informers().of(EndpointSlice.class);
        apiServices.addIndex(
                BY_SERVICE,
                each -> server(each).map(ObjectKey::toString).stream().toList());
        slices.addIndex(BY_SERVICE, slice -> List.of(service(slice).toString()));
        follow(apiServices);
        services.onChange((before, after) -> enqueueServed(ObjectKey.of(newest(before, after))));
        slices.onChange((before, after) -> enqueueServed(service(newest(before, after))));
    }

    private static ObjectKey service(EndpointSlice slice) {
        String name = OptionalFields.or(slice.getMetadata().getLabels()).getOrDefault(SERVICE, "");
        return new ObjectKey(slice.getMetadata().getNamespace(), name);
    }

    private void enqueueServed(ObjectKey service) {
        apiServices.byIndex(BY_SERVICE, service.toString()).forEach(each -> enqueue(ObjectKey.of(each)));
    }

    /** Returns the backing Service; empty for a local API. */
    private static Optional<ObjectKey> server(APIService apiService) {
        return Optional.ofNullable(apiService.getSpec().getService())
                .map(named -> new ObjectKey(named.getNamespace(), named.getName()));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<APIService> found = apiServices.find(key);
        if (found.isEmpty()) {
            return Result.done();
        }
        APIService apiService = found.get();
        ServiceReference server = apiService.getSpec().getService();
        Availability now = server == null ? Availability.LOCAL : check(apiService.getSpec(), server);
        say(apiService, now);
        if (server == null) {
            return Result.done();
        }
        return Result.again(now.isAvailable() ? CHECK_EVERY : RETRY);
    }

    private Availability check(APIServiceSpec spec, ServiceReference server) {
        ObjectKey key = new ObjectKey(server.getNamespace(), server.getName());
        List<EndpointSlice> own = slices.byIndex(BY_SERVICE, key.toString());
        return Availability.obstacle(server, services.find(key).orElse(null), own)
                .orElseGet(() -> askForDiscovery("/apis/" + spec.getGroup() + "/" + spec.getVersion()));
    }

    private Availability askForDiscovery(String path) {
        try {
            return context.api().client().raw(path) == null
                    ? Availability.failedDiscovery("bad status from %s: 404".formatted(path))
                    : Availability.PASSED;
        } catch (KubernetesClientException e) {
            String why = ApiErrors.message(e);
            return Availability.failedDiscovery("failing or missing response from %s: %s".formatted(path, why));
        }
    }

    /** Writes the Available condition if it has changed. The condition's time is that of the last change of availability. */
    private void say(APIService apiService, Availability now) {
        Optional<APIServiceCondition> current = conditions(apiService).stream()
                .filter(condition -> AVAILABLE.equals(condition.getType()))
                .findFirst();
        String status = now.isAvailable() ? "True" : "False";
        boolean isSameStatus = current.map(APIServiceCondition::getStatus)
                .filter(status::equals)
                .isPresent();
        boolean isSame = isSameStatus
                && current.map(APIServiceCondition::getReason).equals(Optional.of(now.reason()))
                && current.map(APIServiceCondition::getMessage).equals(Optional.of(now.message()));
        if (isSame) {
            return;
        }
        context.api()
                .updateStatus(new APIServiceBuilder(apiService)
                        .editOrNewStatus()
                        .removeMatchingFromConditions(condition -> AVAILABLE.equals(condition.getType()))
                        .addToConditions(new APIServiceConditionBuilder()
                                .withType(AVAILABLE)
                                .withStatus(status)
                                .withReason(now.reason())
                                .withMessage(now.message())
                                .withLastTransitionTime(
                                        isSameStatus
                                                ? current.get().getLastTransitionTime()
                                                : OptionalFields.now(context.clock()))
                                .build())
                        .endStatus()
                        .build());
    }

    private static List<APIServiceCondition> conditions(APIService service) {
        return service.getStatus() == null ? List.of() : service.getStatus().getConditions();
    }
}
