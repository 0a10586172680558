package io.kvorum.network;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.objects.ServiceAddresses;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Corrects a Service's EndpointSlices with the actual addresses and readiness of this node's pods. Thread-safe. */
public final class ActualEndpoints {
    private static final Map<String, String> MANAGED =
            Map.of("endpointslice.kubernetes.io/managed-by", "endpointslice-controller.k8s.io");

    private final String nodeName;
    private final LocalPods pods;

    public ActualEndpoints(String nodeName, LocalPods pods) {
        this.nodeName = nodeName;
        this.pods = pods;
    }

    /** Returns the corrected slices of one Service. The stored objects are not modified. */
    public List<EndpointSlice> of(Service service, List<EndpointSlice> stored) {
        List<EndpointSlice> corrected = stored;
        for (LocalPods view : pods.views()) {
            if (ServiceAddresses.families(service).contains(view.family())) {
                corrected = new ActualEndpoints(nodeName, view).inOwnFamily(service, corrected);
            }
        }
        return corrected;
    }

    private List<EndpointSlice> inOwnFamily(Service service, List<EndpointSlice> stored) {
        Map<String, String> selector = requireNonNullElse(service.getSpec().getSelector(), Map.of());
        if (selector.isEmpty()) {
            return stored;
        }
        Stream<EndpointSlice> missing = pods.unreported().stream()
                .filter(pod -> pod.getMetadata()
                        .getNamespace()
                        .equals(service.getMetadata().getNamespace()))
                .filter(pod ->
                        LabelSelectors.matches(selector, pod.getMetadata().getLabels()))
                .filter(pod -> !PodState.isDeleting(pod) && !isListed(pod, stored))
                .flatMap(
                        pod -> pods
                                .find(pod)
                                .flatMap(LocalPods.State::address)
                                .map(address -> sliceOf(service, pod, address))
                                .stream());
        return Stream.concat(stored.stream(), missing)
                .map(slice -> correct(service, slice))
                .toList();
    }

    private boolean isListed(Pod pod, List<EndpointSlice> slices) {
        return slices.stream()
                .filter(this::isOfOwnFamily)
                .flatMap(slice -> endpoints(slice).stream())
                .anyMatch(endpoint -> isLocalPod(endpoint)
                        && endpoint.getTargetRef()
                                .getName()
                                .equals(pod.getMetadata().getName()));
    }

    private boolean isOfOwnFamily(EndpointSlice slice) {
        return pods.family().toString().equals(slice.getAddressType());
    }

    private static List<Endpoint> endpoints(EndpointSlice slice) {
        return requireNonNullElse(slice.getEndpoints(), List.of());
    }

    private boolean isLocalPod(Endpoint endpoint) {
        var target = endpoint.getTargetRef();
        return nodeName.equals(endpoint.getNodeName())
                && target != null
                && target.getName() != null
                && target.getUid() != null;
    }

    /** Leaves the slices of other controllers, which may list addresses of a pod's additional networks. */
    private EndpointSlice correct(Service service, EndpointSlice slice) {
        if (!isOfOwnFamily(slice)
                || !LabelSelectors.matches(MANAGED, slice.getMetadata().getLabels())
                || endpoints(slice).stream().noneMatch(this::isLocalPod)) {
            return slice;
        }
        var corrected = new EndpointSlice();
        corrected.setMetadata(slice.getMetadata());
        corrected.setAddressType(slice.getAddressType());
        corrected.setPorts(slice.getPorts());
        corrected.setEndpoints(endpoints(slice).stream()
                .flatMap(endpoint -> isLocalPod(endpoint) ? correct(service, endpoint).stream() : Stream.of(endpoint))
                .toList());
        return corrected;
    }

    /** Empty if the pod has no address. */
    private Optional<Endpoint> correct(Service service, Endpoint endpoint) {
        var target = endpoint.getTargetRef();
        Optional<LocalPods.State> state =
                pods.find(new ObjectKey(service.getMetadata().getNamespace(), target.getName()), target.getUid());
        if (state.isEmpty()) {
            return Optional.of(endpoint);
        }
        boolean isServing = state.get().isReady();
        boolean isTerminating = endpoint.getConditions() != null
                && Boolean.TRUE.equals(endpoint.getConditions().getTerminating());
        boolean isReady =
                Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses()) || (isServing && !isTerminating);
        return state.get()
                .address()
                .map(address -> endpoint.edit()
                        .withAddresses(address)
                        .withNewConditions(isReady, isServing, isTerminating)
                        .build());
    }

    /** Builds the slice of a pod that had no address when its status was last stored, as after a graceful shutdown. */
    private EndpointSlice sliceOf(Service service, Pod pod, String address) {
        String name = service.getMetadata().getName();
        var slice = new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace(service.getMetadata().getNamespace())
                .withName(name + "-" + pod.getMetadata().getUid())
                .addToLabels(MANAGED)
                .addToLabels("kubernetes.io/service-name", name)
                .endMetadata()
                .withAddressType(pods.family().toString())
                .addNewEndpoint()
                .withAddresses(address)
                .withNodeName(nodeName)
                .withHostname(
                        name.equals(pod.getSpec().getSubdomain())
                                ? pod.getSpec().getHostname()
                                : null)
                .withNewTargetRef()
                .withName(pod.getMetadata().getName())
                .withUid(pod.getMetadata().getUid())
                .endTargetRef()
                .endEndpoint();
        for (ServicePort port : service.getSpec().getPorts()) {
            targetPort(port, pod)
                    .ifPresent(number -> slice.addNewPort()
                            .withName(port.getName())
                            .withProtocol(port.getProtocol())
                            .withPort(number)
                            .endPort());
        }
        return slice.build();
    }

    private static Optional<Integer> targetPort(ServicePort port, Pod pod) {
        IntOrString target = requireNonNullElse(port.getTargetPort(), new IntOrString(port.getPort()));
        Stream<Container> sidecars =
                pod.getSpec().getInitContainers().stream().filter(each -> "Always".equals(each.getRestartPolicy()));
        return Optional.ofNullable(target.getIntVal())
                .or(() -> Stream.concat(pod.getSpec().getContainers().stream(), sidecars)
                        .flatMap(container -> container.getPorts().stream())
                        .filter(each -> Objects.equals(target.getStrVal(), each.getName())
                                && Objects.equals(port.getProtocol(), each.getProtocol()))
                        .map(ContainerPort::getContainerPort)
                        .findFirst());
    }
}
