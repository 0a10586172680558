package io.kvorum.controllers.servicecidr;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IPAddress;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDRBuilder;
import io.kvorum.client.ConditionLists;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Finalizers;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.model.IpNetwork;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Marks ServiceCIDRs as ready, and delays the deletion of a ServiceCIDR while a Service has an address that no other ServiceCIDR covers.
 * Reads ServiceCIDRs and IPAddresses; writes ServiceCIDRs.
 */
public final class ServiceCidrController extends KeyedController {
    private static final String FINALIZER = "networking.k8s.io/service-cidr-finalizer";
    private static final Duration PERIOD = Duration.ofSeconds(10);
    /** The grace period of a deleted ServiceCIDR, because an address may have been allocated while the deletion was propagating. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final ControllerContext context;
    private final Informer<ServiceCIDR> cidrs;

    public ServiceCidrController(ControllerContext context) {
        super("service-cidrs", 1);
        this.context = context;
        this.cidrs = context.informers().of(ServiceCIDR.class);
        follow(cidrs);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<ServiceCIDR> found = cidrs.find(key);
        if (found.isEmpty()) {
            return Result.done();
        }
        ServiceCIDR cidr = found.get();
        if (cidr.getMetadata().getDeletionTimestamp() != null) {
            return Finalizers.has(cidr, FINALIZER) ? release(cidr) : Result.done();
        }
        if (!Finalizers.has(cidr, FINALIZER)) {
            Finalizers.add(context.api(), cidr, FINALIZER);
            return Result.done(); // its update triggers another reconciliation
        }
        report(cidr, "True", "", "Kubernetes Service CIDR is ready");
        return Result.done();
    }

    private Result release(ServiceCIDR cidr) {
        if (isUsed(cidr)) {
            report(
                    cidr,
                    "False",
                    "Terminating",
                    "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new"
                            + " ServiceCIDR");
            return Result.again(PERIOD);
        }
        Instant end =
                OptionalFields.time(cidr.getMetadata().getDeletionTimestamp()).plus(GRACE);
        Duration left = Duration.between(context.clock().instant(), end);
        if (left.isPositive()) {
            return Result.again(left);
        }
        Finalizers.remove(context.api(), cidr, FINALIZER);
        return Result.done();
    }

    private boolean isUsed(ServiceCIDR cidr) {
        List<IpNetwork> others = cidrs.all().stream()
                .filter(other -> other.getMetadata().getDeletionTimestamp() == null)
                .flatMap(other -> networks(other).stream())
                .toList();
        List<IpNetwork> own = networks(cidr);
        return context.api().client().resources(IPAddress.class).list().getItems().stream()
                .flatMap(address -> IpNetwork.address(address.getMetadata().getName()).stream())
                .filter(address -> own.stream().anyMatch(network -> network.contains(address)))
                .anyMatch(address -> others.stream().noneMatch(network -> network.contains(address)));
    }

    private static List<IpNetwork> networks(ServiceCIDR cidr) {
        return cidr.getSpec().getCidrs().stream()
                .flatMap(each -> IpNetwork.cidr(each).stream())
                .toList();
    }

    private void report(ServiceCIDR cidr, String status, String reason, String message) {
        boolean isKnown = cidr.getStatus() != null
                && cidr.getStatus().getConditions().stream()
                        .anyMatch(each -> each.getType().equals("Ready") && status.equals(each.getStatus()));
        if (isKnown) {
            return;
        }
        Condition ready = new ConditionBuilder()
                .withType("Ready")
                .withStatus(status)
                .withReason(reason)
                .withMessage(message)
                .withLastTransitionTime(OptionalFields.now(context.clock()))
                .build();
        context.api()
                .changeStatus(
                        ServiceCIDR.class,
                        ObjectKey.of(cidr),
                        live -> new ServiceCIDRBuilder(live)
                                .editOrNewStatus()
                                .withConditions(ConditionLists.with(
                                        live.getStatus() == null
                                                ? List.of()
                                                : live.getStatus().getConditions(),
                                        List.of(ready),
                                        Condition::getType))
                                .endStatus()
                                .build());
    }
}
