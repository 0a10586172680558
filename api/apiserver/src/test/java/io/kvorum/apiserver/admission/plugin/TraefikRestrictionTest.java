package io.kvorum.apiserver.admission.plugin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TraefikRestrictionTest {
    private final TraefikRestriction plugin =
            new TraefikRestriction(new Authorizer(new FakeClusterObjects(), List.of()));

    private void write(String group, String namespace, String resource, String object, @Nullable String old) {
        var id = new GroupVersionResource(
                resource.equals("ingresses") ? "networking.k8s.io" : "traefik.io", "v1", resource);
        plugin.check(new AdmissionRequest(
                old == null ? Operation.CREATE : Operation.UPDATE,
                new ResourceType(id, "", "", true, List.of(), List.of(), List.of(), List.of(), "", "", "", false),
                "",
                namespace,
                "default",
                FakeClusterObjects.json(object),
                old == null ? null : FakeClusterObjects.json(old),
                new Caller("ann", "", List.of(group), Map.of()),
                new AdmissionContext(new AdmissionContext.Options(false, "", "", Tree.object()), true)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        true  | ingresses        | {'metadata':{'annotations':{'traefik.ingress.kubernetes.io/router.entryPoints':'web, traefik'}}}
        true  | ingressroutetcps | {'spec':{'entryPoints':['metrics']}}
        true  | tlsstores        | {}
        true  | tlsoptions       | {}
        false | ingressroutes    | {'spec':{'entryPoints':['kvorum-probes-1']}}
        false | ingressroutes    | {'spec':{'parentRefs':[{'namespace':'kube-system','name':'traefik-startup-1'}]}}
        """)
    void reservedNamesAreRejectedOutsideKubeSystem(boolean allowsAdministrators, String resource, String object) {
        assertThatThrownBy(() ->
                        write(allowsAdministrators ? "tenants" : "system:masters", "shop", resource, object, null))
                .hasMessageContaining("is reserved");

        write("system:masters", allowsAdministrators ? "shop" : "kube-system", resource, object, null);
        write("tenants", "shop", resource, object, object);
    }

    @Test
    void pathMatcherMustBeTheNameOfAMatcher() {
        String ingress = "{'metadata':{'annotations':{'traefik.ingress.kubernetes.io/router.pathMatcher':'%s'}}}";
        String rule = ingress.formatted("Path(`/x`) || Host(`bank.example.com`) && PathPrefix");

        assertThatThrownBy(() -> write("tenants", "shop", "ingresses", rule, ingress.formatted("Path")))
                .hasMessageContaining("must be one of");
        write("tenants", "shop", "ingresses", ingress.formatted("PathRegexp"), null);
        write("tenants", "shop", "ingresses", rule, rule);
    }

    @Test
    void anUpdateCannotAddAnInternalEntryPoint() {
        String route = "{'spec':{'entryPoints':['web']}}";
        write("tenants", "shop", "ingressroutes", route, null);

        assertThatThrownBy(() -> write("tenants", "shop", "ingressroutes", route.replace("web", "traefik"), route))
                .hasMessageContaining("is reserved");
    }
}
