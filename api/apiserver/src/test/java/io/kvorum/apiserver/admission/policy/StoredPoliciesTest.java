package io.kvorum.apiserver.admission.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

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
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Policies and bindings that were stored before they were checked. */
class StoredPoliciesTest {
    private static final ServedKinds KINDS = new ServedKinds(BuiltInKinds.load());
    private static final String UNREADABLE = "{'matchExpressions':[{'key':'a','operator':'Is'}]}";
    private static final String POLICY = """
            {'metadata':{'name':'p'},'spec':{'failurePolicy':'%s','paramKind':{'apiVersion':'v1','kind':'ConfigMap'},
             'matchConstraints':{'resourceRules':[{'apiGroups':[''],'apiVersions':['v1'],'operations':['*'],
              'resources':['configmaps']}]%s},'validations':[{'expression':'true'}]}}""";
    private static final String BINDING =
            "{'metadata':{'name':'b'},'spec':{'policyName':'p','validationActions':['Warn']MORE}}";

    private final FakeClusterObjects objects =
            new FakeClusterObjects().put(KnownResources.NAMESPACES, "{'metadata':{'name':'web'}}");

    private AdmissionPolicies policies() {
        var policies = new AdmissionPolicies(
                objects,
                KINDS,
                new Authorizer(objects, List.of()),
                new DynamicAdmissionMetrics(new PrometheusRegistry()));
        policies.start();
        return policies;
    }

    private static AdmissionRequest request() {
        return request("configmaps");
    }

    private static AdmissionRequest request(String resource) {
        return new AdmissionRequest(
                Operation.CREATE,
                KINDS.resource(new GroupVersionResource("", "v1", resource)).orElseThrow(),
                "",
                "web",
                "m",
                FakeClusterObjects.json("{'metadata':{'name':'m','namespace':'web'}}"),
                null,
                new Caller("ann", "", List.of(), Map.of()),
                new AdmissionContext(new AdmissionContext.Options(false, "", "", Tree.object()), true));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                ",'namespaceSelector':SELECTOR|~~|'p' denied request: failed to configure policy: namespaceSelector",
                "~~|,'matchResources':{'objectSelector':SELECTOR}|'p' with binding 'b' denied request: failed to configure binding: objectSelector",
                "~~|,'paramRef':{'selector':SELECTOR}|'p' with binding 'b' denied request: failed to configure binding: paramRef.selector"
            })
    void invalidSelectorIsAMisconfiguration(String ofPolicy, String ofBinding, String rejection) {
        String constraints = ofPolicy.replace("SELECTOR", UNREADABLE);
        objects.put(KnownResources.VALIDATING_POLICIES, POLICY.formatted("Fail", constraints));
        objects.put(
                KnownResources.VALIDATING_POLICY_BINDINGS,
                BINDING.replace("MORE", ofBinding).replace("SELECTOR", UNREADABLE));
        try (var policies = policies()) {
            assertThatThrownBy(() -> policies.plugins().forEach(each -> each.check(request())))
                    .hasMessage("configmaps \"m\" is forbidden: ValidatingAdmissionPolicy " + rejection
                            + ": \"Is\" is not a valid label selector operator");

            objects.put(KnownResources.VALIDATING_POLICIES, POLICY.formatted("Ignore", constraints));
            assertThatCode(() -> policies.plugins().forEach(each -> each.check(request())))
                    .doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @CsvSource({"Deny,true,0", "Warn,false,1", "Audit,false,0"})
    void policyThatDoesNotCompileUsesTheActionsOfItsBinding(String action, boolean isRejected, int warnings) {
        String broken = POLICY.replace("{'expression':'true'}", "{'expression':'none.a == 1'}");
        objects.put(KnownResources.VALIDATING_POLICIES, broken.formatted("Fail", ""));
        objects.put(
                KnownResources.VALIDATING_POLICY_BINDINGS,
                BINDING.replace("Warn", action).replace("MORE", ""));
        try (var policies = policies()) {
            AdmissionRequest request = request();

            Throwable rejection = catchThrowable(() -> policies.plugins().forEach(each -> each.check(request)));

            assertThat(rejection != null).isEqualTo(isRejected);
            assertThat(request.context().warnings()).hasSize(warnings);
            assertThat(request.context().auditNotes()).hasSize(action.equals("Audit") ? 1 : 0);

            objects.put(KnownResources.VALIDATING_POLICIES, broken.formatted("Ignore", ""));
            AdmissionRequest ignored = request();
            policies.plugins().forEach(each -> each.check(ignored));
            assertThat(ignored.context().warnings()).isEmpty();
        }
    }

    @Test
    void allFailuresAreReportedAndTheFirstDenialWins() {
        objects.put(
                KnownResources.VALIDATING_POLICIES,
                POLICY.replace(
                                "{'expression':'true'}",
                                "{'expression':'false','message':'one'},{'expression':'false','message':'two'}")
                        .formatted("Fail", ""));
        objects.put(
                KnownResources.VALIDATING_POLICY_BINDINGS,
                BINDING.replace("'Warn'", "'Deny','Warn','Audit'").replace("MORE", ""));
        try (var policies = policies()) {
            AdmissionRequest request = request();

            assertThatThrownBy(() -> policies.plugins().forEach(each -> each.check(request)))
                    .hasMessageEndingWith("denied request: one");

            assertThat(request.context().warnings()).hasSize(2);
            assertThat(request.context().auditNotes().values())
                    .singleElement()
                    .asString()
                    .contains("\"message\":\"one\"", "\"message\":\"two\"");
        }
    }

    @Test
    void unmatchedWriteCausesNoLookups() {
        objects.put(
                KnownResources.VALIDATING_POLICIES,
                POLICY.formatted("Fail", ",'namespaceSelector':{'matchLabels':{'a':'b'}}"));
        objects.put(KnownResources.VALIDATING_POLICY_BINDINGS, BINDING.replace("MORE", ""));
        objects.remove(KnownResources.NAMESPACES, "", "web");
        try (var policies = policies()) {
            assertThatThrownBy(() -> policies.plugins().forEach(each -> each.check(request())))
                    .hasMessageContaining("namespaces \"web\" not found");
            assertThatCode(() -> policies.plugins().forEach(each -> each.check(request("secrets"))))
                    .doesNotThrowAnyException();
        }
    }
}
