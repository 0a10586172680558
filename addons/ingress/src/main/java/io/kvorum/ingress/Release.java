package io.kvorum.ingress;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The objects rendered from a set of values, in the order in which they are applied. */
record Release(List<Manifest> manifests, UnappliedValues unapplied, boolean hasGatewayApi) {
    Release {
        manifests = List.copyOf(manifests);
    }

    /** @throws InvalidValues if a value has the wrong type */
    static Release of(ObjectNode given, ClusterState site) {
        var values = new Values(Templates.expand(given.deepCopy()));
        List<EntryPoint> entryPoints = EntryPoint.all(values.at("ports"));
        var configuration = new InstallConfiguration(values, entryPoints, site);
        var placement = new Placement(values, configuration.hasAcme(), site.trust());
        Optional<Manifest> service = Services.main(values.at("service"), entryPoints, placement);
        boolean isBalanced =
                site.hasServiceLb() && service.filter(Services::isBalanced).isPresent();

        List<Manifest> manifests = new ArrayList<>();
        List<Manifest> toLocate = new ArrayList<>(ExtraObjects.of(values.at("extraObjects")));
        Stream.concat(TraefikRbac.of(values, configuration).stream(), Routing.of(values, configuration, site).stream())
                .forEach(manifest -> (manifest.isInOtherNamespace() ? toLocate : manifests).add(manifest));
        claim(values.at("persistence")).ifPresent(manifests::add);
        Manifest workload = new Workload(values, entryPoints, configuration, placement).build(site, isBalanced);
        if (values.at("deployment").at("enabled").flag(true)) {
            manifests.add(workload);
        }
        // nodes must start forwarding before they lose their pods
        service.ifPresent(main -> manifests.add(placement.isRestricted() ? 0 : manifests.size(), main));
        manifests.addAll(Services.additional(values.at("service"), entryPoints, placement));
        Values prometheus = values.at("metrics").at("prometheus");
        Services.metrics(prometheus, entryPoints).ifPresent(manifests::add);
        disruptionBudget(values.at("podDisruptionBudget")).ifPresent(manifests::add);
        autoscaler(values.at("autoscaling")).ifPresent(manifests::add);
        List<String> restricting = new ArrayList<>(configuration.unknownArguments());
        restricting.addAll(addLocated(toLocate, site, manifests));
        List<String> harmless = addLocated(Monitoring.of(prometheus), site, manifests);
        manifests.forEach(
                manifest -> manifest.addLabels(values.at("commonLabels").strings()));

        skipDisabledFeatures(values);
        return new Release(manifests, UnappliedValues.of(values, harmless, restricting), configuration.hasGatewayApi());
    }

    private static Optional<Manifest> claim(Values persistence) {
        if (!persistence.isEnabled(false)) {
            return Optional.empty();
        }
        if (persistence.at("existingClaim").isSet()) {
            persistence.skip();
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
        if (!budget.isEnabled(false)) {
            return Optional.empty();
        }
        Manifest manifest = Manifest.of("policy/v1", "PodDisruptionBudget", Names.TRAEFIK);
        manifest.spec().putObject("selector").set("matchLabels", Names.podLabels());
        List.of("maxUnavailable", "minAvailable").forEach(key -> budget.at(key).copyTo(manifest.spec()));
        return Optional.of(manifest);
    }

    private static Optional<Manifest> autoscaler(Values autoscaling) {
        if (!autoscaling.isEnabled(false)) {
            return Optional.empty();
        }
        Manifest manifest = Manifest.of("autoscaling/v2", "HorizontalPodAutoscaler", Names.TRAEFIK);
        manifest.spec()
                .putObject("scaleTargetRef")
                .put("apiVersion", "apps/v1")
                .put("kind", "Deployment")
                .put("name", Names.TRAEFIK)
                .setAll(autoscaling.at("scaleTargetRef").map());
        List.of("minReplicas", "maxReplicas", "metrics", "behavior")
                .forEach(key -> autoscaling.at(key).copyTo(manifest.spec()));
        return Optional.of(manifest);
    }

    /** Adds the objects whose kind and namespace exist, and returns a description of each other one. */
    private static List<String> addLocated(List<Manifest> wanted, ClusterState site, List<Manifest> manifests) {
        List<String> missing = new ArrayList<>();
        for (Manifest manifest : wanted) {
            site.locator()
                    .locate(manifest)
                    .ifPresentOrElse(
                            manifests::add,
                            () -> missing.add(manifest.title() + " (its kind or namespace does not exist)"));
        }
        return missing;
    }

    /** Skips the sections of unsupported features that the values do not enable. */
    private static void skipDisabledFeatures(Values values) {
        Stream.of(
                        values.at("podSecurityPolicy"),
                        values.at("oci_meta"),
                        values.at("providers").at("knative"))
                .filter(section -> Values.isFalse(section.at("enabled").peek()))
                .forEach(Values::skip);
        Stream.of(
                        values.at("core").at("strictTLSOptions"),
                        values.at("providers").at("kubernetesCRD").at("safeNaming"))
                .filter(flag -> Values.isFalse(flag.peek()))
                .forEach(Values::skip);
        if (!values.at("hub").at("token").isSet()
                && !values.at("hub").at("enabled").peek().asBoolean(false)) {
            values.at("hub").skip();
        }
    }
}
