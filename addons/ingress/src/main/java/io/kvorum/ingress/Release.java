package io.kvorum.ingress;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The objects rendered from a set of values, in the order in which they are applied.
 *
 * @param unsupported the names of the values that have no effect
 */
record Release(List<Manifest> manifests, List<String> unsupported, boolean hasGatewayApi) {
    /** The sections of the values in which an ignored value may allow access that the user meant to restrict. */
    private static final Pattern RESTRICTING = Pattern.compile(
            "(ports|providers|service|tlsOptions|tlsStore|ingressRoute|ingressClass|gateway|gatewayClass|api|core|certificatesResolvers"
                    + "|certResolvers|additionalArguments|globalArguments|experimental|extraObjects|rbac|hub|ssl)\\b.*");
    /** The values in the restricting sections that only allow access and never restrict it. */
    private static final Pattern OPENING =
            Pattern.compile("ports\\.[^.]+\\.expose\\..*|service\\.additionalServices\\..*|rbac\\.aggregateTo");

    Release {
        manifests = List.copyOf(manifests);
        unsupported = List.copyOf(unsupported);
    }

    /** @throws InvalidValues if a value has the wrong type */
    static Release of(AcceptedValues accepted, ClusterState site) {
        var values = new Values(accepted.effective());
        List<EntryPoint> entryPoints = EntryPoint.all(values.at("ports"));
        var configuration = new InstallConfiguration(values, entryPoints, accepted.isUpgraded(), site);
        var placement = new Placement(values, configuration.hasAcme(), site.trust());
        Optional<Manifest> service = Services.main(values.at("service"), entryPoints, placement);
        boolean isBalanced =
                site.hasServiceLb() && service.filter(Services::isBalanced).isPresent();

        List<Manifest> manifests = new ArrayList<>(TraefikRbac.of(values, configuration.hasGatewayApi()));
        manifests.addAll(Routing.of(values, configuration, site));
        claim(values.at("persistence")).ifPresent(manifests::add);
        Manifest workload = new Workload(values, entryPoints, configuration, placement).build(site, isBalanced);
        if (values.at("deployment").at("enabled").flag(true)) {
            manifests.add(workload);
        }
        // nodes must start forwarding before they lose their pods
        service.ifPresent(main -> manifests.add(placement.isRestricted() ? 0 : manifests.size(), main));
        Services.metrics(values.at("metrics").at("prometheus").at("service"), entryPoints)
                .ifPresent(manifests::add);
        disruptionBudget(values.at("podDisruptionBudget")).ifPresent(manifests::add);
        manifests.forEach(
                manifest -> manifest.addLabels(values.at("commonLabels").strings()));

        List<String> unsupported = new ArrayList<>(values.unread());
        unsupported.addAll(configuration.unknownArguments());
        return new Release(manifests, unsupported, configuration.hasGatewayApi());
    }

    private static Optional<Manifest> claim(Values persistence) {
        if (!persistence.at("enabled").flag(false)
                || persistence.at("existingClaim").isSet()) {
            List.of("accessMode", "size", "storageClass")
                    .forEach(key -> persistence.at(key).take());
            return Optional.empty();
        }
        Manifest claim =
                Manifest.of("v1", "PersistentVolumeClaim", Names.TRAEFIK).describedBy(persistence);
        claim.spec().putArray("accessModes").add(persistence.at("accessMode").text("ReadWriteOnce"));
        claim.spec()
                .withObject("/resources/requests")
                .put("storage", persistence.at("size").text("128Mi"));
        persistence.at("volumeName").copyTo(claim.spec());
        if (persistence.at("storageClass").isSet()) {
            claim.spec().put("storageClassName", persistence.at("storageClass").text(""));
        }
        return Optional.of(claim);
    }

    private static Optional<Manifest> disruptionBudget(Values budget) {
        if (!budget.at("enabled").flag(false)) {
            return Optional.empty();
        }
        Manifest manifest = Manifest.of("policy/v1", "PodDisruptionBudget", Names.TRAEFIK);
        manifest.spec().putObject("selector").set("matchLabels", Names.podLabels());
        List.of("maxUnavailable", "minAvailable").forEach(key -> budget.at(key).copyTo(manifest.spec()));
        return Optional.of(manifest);
    }

    /** The unsupported values that could restrict access. */
    List<String> restricting() {
        return unsupported.stream()
                .filter(name -> RESTRICTING.matcher(name).matches()
                        && !OPENING.matcher(name).matches())
                .toList();
    }
}
