package io.kvorum.controllers.endpoints;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mirrors the custom Endpoints of a Service without a selector to EndpointSlices, which proxies read. Reads Services and Endpoints;
 * writes its own EndpointSlices.
 */
public final class EndpointMirrorController extends KeyedController {
    private static final String BY_ENDPOINTS = "mirrored-endpoints";
    private static final String SKIP = "endpointslice.kubernetes.io/skip-mirror";
    /** Endpoints that legacy components use for leader election are not mirrored. */
    private static final String LEADER = "control-plane.alpha.kubernetes.io/leader";

    private final ControllerContext context;
    private final Informer<Service> services;
    private final Informer<Endpoints> endpoints;
    private final Informer<EndpointSlice> slices;

    public EndpointMirrorController(ControllerContext context) {
        super("endpointslicemirroring", 1);
        this.context = context;
        this.services = context.informers().of(Service.class);
        this.endpoints = context.informers().of(Endpoints.class);
        this.slices = context.informers().of(EndpointSlice.class);
        slices.addIndex(
                BY_ENDPOINTS,
                slice -> source(slice).map(ObjectKey::toString).stream().toList());
        follow(services);
        follow(endpoints);
        slices.onChange((before, after) -> source(newest(before, after)).ifPresent(this::enqueue));
    }

    private static Optional<ObjectKey> source(EndpointSlice slice) {
        Map<String, String> labels = OptionalFields.or(slice.getMetadata().getLabels());
        return MirroredSlices.MANAGER.equals(labels.get(Slices.MANAGED_BY))
                ? Optional.ofNullable(labels.get(Slices.SERVICE))
                        .map(name -> new ObjectKey(slice.getMetadata().getNamespace(), name))
                : Optional.empty();
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        List<EndpointSlice> present = slices.byIndex(BY_ENDPOINTS, key.toString());
        Optional<Endpoints> source = endpoints.find(key).filter(found -> isMirrored(key, found));
        List<EndpointSlice> wanted = source.map(MirroredSlices::of).orElse(List.of());
        boolean isChanged = false;
        for (EndpointSlice slice : wanted) {
            Optional<EndpointSlice> known = named(slice, present);
            if (known.isEmpty()) {
                context.api().createIfAbsent(slice);
                isChanged = true;
            } else if (!MirroredSlices.isSame(slice, known.get())) {
                slice.getMetadata().setResourceVersion(known.get().getMetadata().getResourceVersion());
                context.api().update(slice);
                isChanged = true;
            }
        }
        if (isChanged) {
            source.ifPresent(found -> tellOfRest(found, wanted));
        }
        present.stream()
                .filter(slice -> named(slice, wanted).isEmpty())
                .forEach(slice -> context.api().delete(slice, ObjectApi.Dependents.BACKGROUND));
        return Result.done();
    }

    private void tellOfRest(Endpoints source, List<EndpointSlice> mirrored) {
        int rest = MirroredSlices.leftOut(source, mirrored);
        if (rest > 0) {
            context.events()
                    .warning(
                            source,
                            "TooManyAddressesToMirror",
                            ("at most 1000 addresses with the same ports are mirrored to EndpointSlices; %d addresses receive "
                                            + "no traffic")
                                    .formatted(rest));
        }
    }

    private static Optional<EndpointSlice> named(EndpointSlice slice, List<EndpointSlice> among) {
        return among.stream()
                .filter(other ->
                        other.getMetadata().getName().equals(slice.getMetadata().getName()))
                .findFirst();
    }

    private boolean isMirrored(ObjectKey key, Endpoints found) {
        boolean isRequested = !"true"
                        .equals(OptionalFields.or(found.getMetadata().getLabels())
                                .get(SKIP))
                && !OptionalFields.or(found.getMetadata().getAnnotations()).containsKey(LEADER);
        return isRequested
                && found.getMetadata().getDeletionTimestamp() == null
                && services.find(key)
                        .filter(service -> !ServicePods.hasSelector(service))
                        .isPresent();
    }
}
