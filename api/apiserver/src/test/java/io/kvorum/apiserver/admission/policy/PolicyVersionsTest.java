package io.kvorum.apiserver.admission.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.dynamic.DynamicAdmissionMetrics;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import io.kvorum.kinds.custom.Definition;
import io.kvorum.kinds.custom.RegexCache;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Tests the API version in which policies read and mutate an object. */
class PolicyVersionsTest {
    private static final ServedKinds KINDS = new ServedKinds(BuiltInKinds.load());
    private static final String DEPLOYMENT = """
            {'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'d','namespace':'web'},'spec':{'replicas':5,
             'selector':{'matchLabels':{'a':'b'}},'template':{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[]}}}}""";
    private static final String AUTOSCALER = """
            {'apiVersion':'autoscaling/v2','kind':'HorizontalPodAutoscaler','metadata':{'name':'h','namespace':'web'},
             'spec':{'maxReplicas':3,'scaleTargetRef':{'kind':'Deployment','name':'d'},'metrics':[{'type':'Resource',
              'resource':{'name':'cpu','target':{'type':'Utilization','averageUtilization':80}}}]}}""";

    private final FakeClusterObjects objects =
            new FakeClusterObjects().put(KnownResources.NAMESPACES, "{'metadata':{'name':'web'}}");

    @AutoClose
    private final AdmissionPolicies policies = new AdmissionPolicies(
            objects, KINDS, new Authorizer(objects, List.of()), new DynamicAdmissionMetrics(new PrometheusRegistry()));

    @BeforeEach
    void start() {
        policies.start();
    }

    /** Binds a policy for one resource, such as {@code autoscaling/v1/horizontalpodautoscalers}. */
    private void bind(String sort, String resource, String spec) {
        String[] parts = resource.split("/", 3);
        boolean isMutating = sort.equals("mutating");
        objects.put(isMutating ? KnownResources.MUTATING_POLICIES : KnownResources.VALIDATING_POLICIES, """
                        {'metadata':{'name':'p'},'spec':{'failurePolicy':'Fail','matchConstraints':{'matchPolicy':'Equivalent',
                         'resourceRules':[{'apiGroups':['%s'],'apiVersions':['%s'],'operations':['*'],'resources':['%s']}]},%s}}""".formatted(
                        parts[0], parts[1], parts[2], spec));
        objects.put(
                isMutating ? KnownResources.MUTATING_POLICY_BINDINGS : KnownResources.VALIDATING_POLICY_BINDINGS,
                "{'metadata':{'name':'b'},'spec':{'policyName':'p','validationActions':['Deny']}}");
    }

    private static AdmissionRequest update(
            String group, String version, String resource, String subresource, String object) {
        return update(KINDS, group, version, resource, subresource, object);
    }

    private static AdmissionRequest update(
            ServedKinds kinds, String group, String version, String resource, String subresource, String object) {
        ObjectNode changed = FakeClusterObjects.json(object);
        return new AdmissionRequest(
                Operation.UPDATE,
                kinds.resource(new GroupVersionResource(group, version, resource))
                        .orElseThrow(),
                subresource,
                "web",
                changed.at("/metadata/name").asString(),
                changed,
                changed.deepCopy(),
                new Caller("ann", "", List.of(), Map.of()),
                new AdmissionContext(new AdmissionContext.Options(false, "", "", Tree.object()), true));
    }

    @Test
    void policyForTheScaleSubresourceReceivesAScale() {
        bind("validating", "apps/v1/*/scale", """
                'validations':[{'expression':'object.kind == \\"Scale\\" && request.kind.kind == \\"Scale\\"','message':'no scale'},
                 {'expression':'object.spec.replicas <= 3','message':'too many'}]""");
        AdmissionRequest request = update("apps", "v1", "deployments", "scale", DEPLOYMENT);

        assertThatThrownBy(() -> policies.plugins().forEach(each -> each.check(request)))
                .hasMessageContaining("too many");
    }

    @Test
    void policyForTheScaleSubresourceMutatesTheObjectsReplicas() {
        bind("mutating", "apps/v1/*/scale", """
                'mutations':[{'patchType':'ApplyConfiguration','applyConfiguration':{'expression':
                 'Object{spec: Object.spec{replicas: object.spec.replicas - 1}}'}},
                 {'patchType':'JSONPatch','jsonPatch':{'expression':
                 '[JSONPatch{op: \\"replace\\", path: \\"/spec/replicas\\", value: object.spec.replicas - 1}]'}}]""");
        AdmissionRequest request = update("apps", "v1", "deployments", "scale", DEPLOYMENT);

        policies.plugins().forEach(each -> each.change(request));

        assertThat(request.object())
                .isEqualTo(FakeClusterObjects.json(DEPLOYMENT.replace("'replicas':5", "'replicas':3")));
    }

    @Test
    void policyMutatesTheApiVersionThatItsRuleMatches() {
        bind("mutating", "autoscaling/v1/horizontalpodautoscalers", """
                'mutations':[{'patchType':'ApplyConfiguration','applyConfiguration':{'expression':
                 'Object{spec: Object.spec{targetCPUUtilizationPercentage: object.spec.targetCPUUtilizationPercentage / 2}}'}}]""");
        AdmissionRequest request = update("autoscaling", "v2", "horizontalpodautoscalers", "", AUTOSCALER);

        policies.plugins().forEach(each -> each.change(request));

        ObjectNode changed = java.util.Objects.requireNonNull(request.object());
        assertThat(changed.at("/apiVersion").asString()).isEqualTo("autoscaling/v2");
        assertThat(changed.at("/spec/metrics/0/resource/target/averageUtilization")
                        .asInt())
                .isEqualTo(40);
        assertThat(changed.at("/spec/targetCPUUtilizationPercentage").isMissingNode())
                .isTrue();
    }

    @Test
    void evaluatingAnotherApiVersionDoesNotModifyTheObject() {
        bind("validating", "autoscaling/v1/horizontalpodautoscalers", """
                'validations':[{'expression':'object.spec.targetCPUUtilizationPercentage == 80'}]""");
        AdmissionRequest request = update("autoscaling", "v2", "horizontalpodautoscalers", "", AUTOSCALER);

        assertThatCode(() -> policies.plugins().forEach(each -> each.check(request)))
                .doesNotThrowAnyException();

        assertThat(request.object()).isEqualTo(FakeClusterObjects.json(AUTOSCALER));
    }

    @ParameterizedTest
    @CsvSource({"Fail,true", "Ignore,false"})
    void conversionFailureIsAPolicyFailure(String failurePolicy, boolean isRejected) {
        ServedKinds kinds = new ServedKinds(KINDS.now());
        kinds.serve(new Definition(FakeClusterObjects.json("""
                        {'metadata':{'name':'widgets.example.com'},'spec':{'group':'example.com','scope':'Namespaced',
                         'names':{'plural':'widgets','kind':'Widget'},'conversion':{'strategy':'Webhook'},'versions':[
                          {'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}},
                          {'name':'v2','served':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}""")).resources(new RegexCache(), (_, version) -> {
            throw ApiException.internal("no conversion to " + version);
        }));
        objects.put(KnownResources.VALIDATING_POLICIES, """
                {'metadata':{'name':'p'},'spec':{'failurePolicy':'%s','matchConstraints':{'resourceRules':[{'apiGroups':['example.com'],
                 'apiVersions':['v2'],'operations':['*'],'resources':['widgets']}]},'validations':[{'expression':'true'}]}}""".formatted(failurePolicy));
        objects.put(
                KnownResources.VALIDATING_POLICY_BINDINGS,
                "{'metadata':{'name':'b'},'spec':{'policyName':'p','validationActions':['Deny']}}");
        AdmissionRequest request = update(
                kinds,
                "example.com",
                "v1",
                "widgets",
                "",
                "{'apiVersion':'example.com/v1','kind':'Widget','metadata':{'name':'d'}}");
        try (var ofWidgets = new AdmissionPolicies(
                objects,
                kinds,
                new Authorizer(objects, List.of()),
                new DynamicAdmissionMetrics(new PrometheusRegistry()))) {
            ofWidgets.start();

            Throwable rejection = catchThrowable(() -> ofWidgets.plugins().forEach(each -> each.check(request)));

            assertThat(rejection != null).isEqualTo(isRejected);
        }
    }
}
