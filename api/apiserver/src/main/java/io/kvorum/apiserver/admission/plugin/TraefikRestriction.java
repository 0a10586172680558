package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Authorizer;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Reserves Traefik's internal entry points and cluster-wide defaults for kube-system. A user who could create the object there may use
 * Traefik's own names in any namespace, as Traefik's Helm chart does. An update may keep what the object already has. Thread-safe.
 */
public record TraefikRestriction(Authorizer authorizer) implements AdmissionPlugin {
    private static final String SYSTEM = "kube-system";
    private static final String ANNOTATION = "traefik.ingress.kubernetes.io/router.entrypoints";
    private static final String MATCHER = "traefik.ingress.kubernetes.io/router.pathmatcher";
    private static final List<String> MATCHERS = List.of("Path", "PathPrefix", "PathRegexp");

    @Override
    public void check(AdmissionRequest request) {
        GroupVersionResource resource = request.type().id();
        JsonNode object = request.object();
        boolean isRouting = resource.group().equals("traefik.io")
                || (resource.group().equals("networking.k8s.io")
                        && resource.resource().equals("ingresses"));
        if (!isRouting || object == null || request.namespace().equals(SYSTEM)) {
            return;
        }
        JsonNode old = request.old();
        Set<String> added = entryPoints(object);
        if (old != null) {
            added.removeAll(entryPoints(old));
        }
        for (String name : added) {
            boolean isInternal = name.equals("traefik") || name.equals("metrics");
            if (name.startsWith("kvorum-") || (isInternal && !isAdministrator(request))) {
                throw reserved(request, "the entry point " + name);
            }
        }
        Set<String> matchers = pathMatchers(object);
        if (old != null) {
            matchers.removeAll(pathMatchers(old));
        }
        if (!MATCHERS.containsAll(matchers)) {
            // Traefik copies the value into the route's rule, where it could name any host.
            throw AdmissionRequests.forbidden(
                    request, "the annotation %s must be one of %s".formatted(MATCHER, MATCHERS));
        }
        if (extendsStartupRoute(object) && (old == null || !extendsStartupRoute(old))) {
            throw reserved(request, "the startup route");
        }
        boolean isDefault = List.of("tlsoptions", "tlsstores").contains(resource.resource())
                && request.name().equals("default");
        if (isDefault && old == null && !isAdministrator(request)) {
            throw reserved(request, "the name default, which applies to all namespaces,");
        }
    }

    private static Set<String> entryPoints(JsonNode object) {
        Stream<String> annotated = object.at("/metadata/annotations")
                .propertyStream()
                .filter(annotation -> isEntryPointAnnotation(annotation.getKey()))
                .flatMap(annotation ->
                        Stream.of(annotation.getValue().asString("").split("[^\\w-]+")));
        Stream<String> listed = object.at("/spec/entryPoints").valueStream().map(name -> name.asString(""));
        return Stream.concat(annotated, listed).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> pathMatchers(JsonNode object) {
        return object.at("/metadata/annotations")
                .propertyStream()
                .filter(annotation ->
                        annotation.getKey().toLowerCase(Locale.ROOT).startsWith(MATCHER))
                .map(annotation -> annotation.getValue().asString(""))
                .filter(value -> !value.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Traefik ignores the case of option names. */
    private static boolean isEntryPointAnnotation(String key) {
        return key.toLowerCase(Locale.ROOT).startsWith(ANNOTATION);
    }

    /** Traefik disables a route with a service if another route names it as its parent. */
    private static boolean extendsStartupRoute(JsonNode object) {
        return object.at("/spec/parentRefs")
                .valueStream()
                .anyMatch(parent -> parent.path("namespace").asString("").equals(SYSTEM)
                        && parent.path("name").asString("").startsWith("traefik-startup"));
    }

    private boolean isAdministrator(AdmissionRequest request) {
        GroupVersionResource resource = request.type().id();
        return authorizer
                .decide(
                        request.caller(),
                        new ToResource("create", resource.group(), resource.resource(), "", SYSTEM, ""))
                .isAllowed();
    }

    private static RuntimeException reserved(AdmissionRequest request, String subject) {
        return AdmissionRequests.forbidden(request, subject + " is reserved for the namespace " + SYSTEM);
    }
}
