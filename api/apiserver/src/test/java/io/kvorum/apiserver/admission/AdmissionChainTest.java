package io.kvorum.apiserver.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.apiserver.admission.podsecurity.PodSecuritySettings;
import io.kvorum.apiserver.admission.request.Admission;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class AdmissionChainTest {
    private static final Catalogue CATALOGUE = BuiltInCatalogue.load();
    private static final Caller ADMIN = new Caller("admin", "", List.of("system:masters"), Map.of());
    private static final Caller NODE = new Caller("system:node:h1", "", List.of("system:nodes"), Map.of());

    private final FakeClusterObjects objects = new FakeClusterObjects();
    private Admission chain =
            chain(new AdmissionSettings(NodeTolerationDefaults.STANDARD, PodSecuritySettings.NONE, false));

    private Admission chain(AdmissionSettings settings) {
        return AdmissionChain.standard(
                objects,
                new Authorizer(objects, List.of()),
                new ServedKinds(BuiltInKinds.load()),
                settings,
                new Random(1));
    }

    @BeforeEach
    void makeNamespace() {
        objects.put(KnownResources.NAMESPACES, "{'metadata':{'name':'web'}}")
                .put(
                        KnownResources.SERVICE_ACCOUNTS,
                        "{'metadata':{'name':'default','namespace':'web'},'imagePullSecrets':[{'name':'pull'}]}");
    }

    @Test
    void podWithoutServiceAccountGetsTheDefault() {
        ObjectNode pod = admitPod("", "");
        assertThat(pod.at("/spec/serviceAccountName").asString()).isEqualTo("default");
        assertThat(pod.at("/spec/imagePullSecrets/0/name").asString()).isEqualTo("pull");
        assertThat(pod.at("/spec/volumes/0/name").asString()).matches("kube-api-access-[a-z0-9]{5}");
    }

    @Test
    void tokenIsNotMountedIfAutomountIsDisabled() {
        assertThat(admitPod("", ",'automountServiceAccountToken':false")
                        .at("/spec")
                        .has("volumes"))
                .isFalse();
    }

    @Test
    void newLoopbackEndpointIsInvalid() {
        ObjectNode slice = FakeClusterObjects.json(
                "{'metadata':{'name':'s','namespace':'web'},'endpoints':[{'addresses':['127.0.0.1']}]}");

        admitRequest(request(Operation.UPDATE, KnownResources.ENDPOINT_SLICES, "", slice, slice, ADMIN));
        assertThatThrownBy(() ->
                        admitRequest(request(Operation.CREATE, KnownResources.ENDPOINT_SLICES, "", slice, null, ADMIN)))
                .hasMessageContaining("may not be in the loopback range");
    }

    @Test
    void accountThatEnforcesMountableSecretsRejectsOthers() {
        objects.put(KnownResources.SERVICE_ACCOUNTS, """
            {'metadata':{'name':'strict','namespace':'web','annotations':{'kubernetes.io/enforce-mountable-secrets':'true'}},
             'secrets':[{'name':'listed'}]}""");
        String spec = ",'serviceAccountName':'strict','volumes':[{'name':'v','secret':{'secretName':'%s'}}]";

        admitPod("", spec.formatted("listed"));
        assertThatThrownBy(() -> admitPod("", spec.formatted("other")))
                .hasMessageContaining("secretName=\"other\" is not allowed because service account strict");
    }

    @Test
    void unknownServiceAccountIsRejected() {
        assertThatThrownBy(() -> admitPod("", ",'serviceAccountName':'ghost'"))
                .hasMessage("pods \"p\" is forbidden: error looking up service account web/ghost: "
                        + "serviceaccount \"ghost\" not found");
    }

    @Test
    void nodeUpdatesOnlyTheSizeOfAClaim() {
        String claim =
                "{'metadata':{'name':'c','namespace':'web'},'status':{'phase':'%s','capacity':{'storage':'%s'}}}";
        ObjectNode old = FakeClusterObjects.json(claim.formatted("Bound", "1Gi"));

        admitRequest(request(
                Operation.UPDATE,
                KnownResources.VOLUME_CLAIMS,
                "status",
                FakeClusterObjects.json(claim.formatted("Bound", "2Gi")),
                old,
                NODE));
        assertThatThrownBy(() -> admitRequest(request(
                        Operation.UPDATE,
                        KnownResources.VOLUME_CLAIMS,
                        "status",
                        FakeClusterObjects.json(claim.formatted("Lost", "1Gi")),
                        old,
                        NODE)))
                .hasMessageContaining("is not allowed to update fields other than status.quantity");
    }

    @Test
    void nodeCannotChooseWhichResourceClaimsItMayRead() {
        String pod = "{'metadata':{'name':'p','namespace':'web'},'spec':{'nodeName':'h1'},"
                + "'status':{'phase':'%s','resourceClaimStatuses':[{'name':'gpu','resourceClaimName':'%s'}]}}";
        ObjectNode old = FakeClusterObjects.json(pod.formatted("Pending", "own"));

        admitRequest(request(
                Operation.UPDATE,
                KnownResources.PODS,
                "status",
                FakeClusterObjects.json(pod.formatted("Running", "own")),
                old,
                NODE));
        assertThatThrownBy(() -> admitRequest(request(
                        Operation.UPDATE,
                        KnownResources.PODS,
                        "status",
                        FakeClusterObjects.json(pod.formatted("Running", "others")),
                        old,
                        NODE)))
                .hasMessageContaining("cannot update resource claim statuses");
    }

    @Test
    void bindingCopiesTheNodesZoneToThePod() {
        objects.put(
                KnownResources.NODES,
                "{'metadata':{'name':'h1','labels':{'topology.kubernetes.io/zone':'cellar','disk':'ssd'}}}");
        ObjectNode binding = FakeClusterObjects.json("{'metadata':{'name':'p'},'target':{'kind':'Node','name':'h1'}}");

        admitRequest(request(Operation.CREATE, KnownResources.PODS, "binding", binding, null, ADMIN));

        assertThat(binding.at("/metadata/labels")).hasToString("{\"topology.kubernetes.io/zone\":\"cellar\"}");
        assertThat(admitPod("", ",'nodeName':'h1'").at("/metadata/labels")).hasSize(1);
    }

    @Test
    void priorityClassIsResolvedToItsValue() {
        objects.put(KnownResources.PRIORITY_CLASSES, "{'metadata':{'name':'high'},'value':1000}");
        assertThat(admitPod("", ",'priorityClassName':'high'")
                        .at("/spec/priority")
                        .asInt())
                .isEqualTo(1000);
        assertThatThrownBy(() -> admitPod("", ",'priorityClassName':'low'"))
                .hasMessageContaining("no PriorityClass with name low was found");
    }

    @Test
    void explicitTolerationsAreKept() {
        ObjectNode pod = admitPod("", ",'tolerations':[{'key':'node.kubernetes.io/not-ready','operator':'Exists'}]");
        assertThat(pod.at("/spec/tolerations")).hasSize(2);
        assertThat(pod.at("/spec/tolerations/1/key").asString()).isEqualTo("node.kubernetes.io/unreachable");
    }

    @Test
    void limitRangesSetDefaultsAndEnforceLimits() {
        objects.put(
                KnownResources.LIMIT_RANGES,
                "{'metadata':{'name':'l','namespace':'web'},'spec':{'limits':[{'type':'Container','max':{'memory':'1Gi'},"
                        + "'default':{'memory':'512Mi'},'defaultRequest':{'cpu':'100m'}}]}}");
        ObjectNode pod = admitPod("", "");
        assertThat(pod.at("/spec/containers/0/resources/limits/memory").asString())
                .isEqualTo("512Mi");
        assertThat(pod.at("/spec/containers/0/resources/requests/cpu").asString())
                .isEqualTo("100m");
        String tooLarge = ",'resources':{'limits':{'memory':'2Gi'}}";
        assertThatThrownBy(() -> admitPod(tooLarge, ""))
                .hasMessageContaining("maximum memory usage per Container is 1Gi, but limit is 2Gi");
        ObjectNode resized = FakeClusterObjects.json(
                "{'metadata':{'name':'p'},'spec':{'containers':[{'name':'c','image':'i'%s}]}}".formatted(tooLarge));
        assertThatThrownBy(() ->
                        admitRequest(request(Operation.UPDATE, KnownResources.PODS, "resize", resized, pod, ADMIN)))
                .hasMessageContaining("maximum memory usage per Container is 1Gi, but limit is 2Gi");
    }

    @Test
    void limitRangeDefaultsAreRecordedInAnAnnotation() {
        objects.put(
                KnownResources.LIMIT_RANGES,
                "{'metadata':{'name':'l','namespace':'web'},'spec':{'limits':[{'type':'Container',"
                        + "'default':{'memory':'512Mi'},'defaultRequest':{'cpu':'100m','memory':'1Mi'}}]}}");
        assertThat(admitPod(",'resources':{'requests':{'memory':'2Mi'}}", "")
                        .at("/metadata/annotations/kubernetes.io~1limit-ranger")
                        .asString())
                .isEqualTo("LimitRanger plugin set: cpu request for container c; memory limit for container c");
    }

    @Test
    void limitRangeEnforcesRatiosAndPodTotals() {
        objects.put(
                KnownResources.LIMIT_RANGES,
                "{'metadata':{'name':'l','namespace':'web'},'spec':{'limits':["
                        + "{'type':'Container','maxLimitRequestRatio':{'cpu':'2'}},"
                        + "{'type':'Pod','min':{'memory':'64Mi'},'max':{'memory':'1Gi'}}]}}");
        String container = ",'resources':{'requests':{'cpu':'%s','memory':'%s'},'limits':{'cpu':'1','memory':'%s'}}";
        admitPod(container.formatted("500m", "64Mi", "1Gi"), "");
        assertThatThrownBy(() -> admitPod(container.formatted("400m", "64Mi", "1Gi"), ""))
                .hasMessageEndingWith(
                        "cpu max limit to request ratio per Container is 2, but provided ratio is 2.500000");
        assertThatThrownBy(() -> admitPod(container.formatted("1", "32Mi", "2Gi"), ""))
                .hasMessageEndingWith("[minimum memory usage per Pod is 64Mi, but request is 32Mi, "
                        + "maximum memory usage per Pod is 1Gi, but limit is 2Gi]");
        assertThatThrownBy(() -> admitPod(
                        container.formatted("1", "64Mi", "512Mi"),
                        ",'initContainers':[{'name':'i','image':'i','resources':{'requests':{'cpu':'1','memory':'1Gi'},"
                                + "'limits':{'cpu':'1','memory':'2Gi'}}}]"))
                .hasMessageEndingWith("maximum memory usage per Pod is 1Gi, but limit is 2Gi");
    }

    @Test
    void expandedClaimMustStayWithinItsLimits() {
        objects.put(
                KnownResources.LIMIT_RANGES,
                "{'metadata':{'name':'l','namespace':'web'},'spec':{'limits':[{'type':'PersistentVolumeClaim',"
                        + "'max':{'storage':'2Gi'}}]}}");
        String claim =
                "{'metadata':{'name':'p','labels':{'a':'%s'}},'spec':{'resources':{'requests':{'storage':'%s'}}}}";
        ObjectNode old = FakeClusterObjects.json(claim.formatted("1", "3Gi"));
        admitRequest(request(
                Operation.UPDATE,
                KnownResources.VOLUME_CLAIMS,
                "",
                FakeClusterObjects.json(claim.formatted("2", "3Gi")),
                old,
                ADMIN));
        assertThatThrownBy(() -> admitRequest(request(
                        Operation.UPDATE,
                        KnownResources.VOLUME_CLAIMS,
                        "",
                        FakeClusterObjects.json(claim.formatted("1", "4Gi")),
                        old,
                        ADMIN)))
                .hasMessageEndingWith("maximum storage usage per PersistentVolumeClaim is 2Gi, but request is 4Gi");
    }

    @Test
    void hardeningGuideConfigAppliesToUnlabeledNamespaces(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("psa.yaml"), """
                apiVersion: apiserver.config.k8s.io/v1
                kind: AdmissionConfiguration
                plugins:
                - name: PodSecurity
                  configuration:
                    apiVersion: pod-security.admission.config.k8s.io/v1beta1
                    kind: PodSecurityConfiguration
                    defaults:
                      enforce: "restricted"
                      enforce-version: "latest"
                      audit: "restricted"
                      audit-version: "latest"
                      warn: "restricted"
                      warn-version: "latest"
                    exemptions:
                      usernames: []
                      runtimeClasses: []
                      namespaces: [kube-system, spared]
                """);
        chain = chain(new AdmissionSettings(NodeTolerationDefaults.STANDARD, PodSecuritySettings.read(file), false));
        assertThatThrownBy(() -> admitPod("", "")).hasMessageContaining("violates PodSecurity \"restricted:latest\"");
        objects.put(
                KnownResources.NAMESPACES,
                "{'metadata':{'name':'web','labels':{'pod-security.kubernetes.io/enforce':'baseline'}}}");
        admitPod("", "");
        assertThatThrownBy(() -> admitPod("", ",'hostNetwork':true")).hasMessageContaining("baseline:latest");
        Files.writeString(file, Files.readString(file).replace("spared", "web"));
        chain = chain(new AdmissionSettings(NodeTolerationDefaults.STANDARD, PodSecuritySettings.read(file), false));
        admitPod("", ",'hostNetwork':true");
        Files.writeString(file, Files.readString(file).replace("enforce: \"restricted", "enforce: \"strict"));
        assertThatThrownBy(() -> PodSecuritySettings.read(file))
                .hasMessageContaining("plugins[0].configuration.defaults.enforce: Unsupported value: \"strict\"");
    }

    @Test
    void enforceLabelEnforcesItsLevel() {
        admitPod(",'securityContext':{'privileged':true}", ",'hostNetwork':true");
        objects.put(
                KnownResources.NAMESPACES,
                "{'metadata':{'name':'web','labels':{'pod-security.kubernetes.io/enforce':'baseline'}}}");
        assertThatThrownBy(() -> admitPod(",'securityContext':{'privileged':true}", ",'hostNetwork':true"))
                .hasMessageContaining("violates PodSecurity \"baseline:latest\": host namespaces (hostNetwork=true), "
                        + "privileged (container \"c\" must not set securityContext.privileged=true)");
        admitPod("", "");
    }

    @Test
    void podSecurityStandardAppliesToEphemeralContainers() {
        objects.put(
                KnownResources.NAMESPACES,
                "{'metadata':{'name':'web','labels':{'pod-security.kubernetes.io/enforce':'baseline'}}}");
        ObjectNode pod = admitPod("", "");
        ObjectNode debugged = FakeClusterObjects.json("""
            {'metadata':{'name':'p'},'spec':{'containers':[{'name':'c','image':'i'}],
             'ephemeralContainers':[{'name':'d','image':'i','securityContext':{'privileged':true}}]}}\
            """);

        assertThatThrownBy(() -> admitRequest(
                        request(Operation.UPDATE, KnownResources.PODS, "ephemeralcontainers", debugged, pod, ADMIN)))
                .hasMessageContaining(
                        "violates PodSecurity \"baseline:latest\": privileged (container \"d\" must not set securityContext.privileged=true)");
        admitRequest(request(Operation.UPDATE, KnownResources.PODS, "status", debugged, pod, ADMIN));
    }

    private List<String> warnings(GroupVersionResource resource, String json) {
        AdmissionRequest request = request(Operation.CREATE, resource, "", FakeClusterObjects.json(json), null, ADMIN);
        chain.check(request);
        return request.context().warnings();
    }

    @Test
    void commonMistakesProduceWarnings() {
        assertThat(warnings(new GroupVersionResource("apps", "v1", "deployments"), """
            {'metadata':{'name':'d'},'spec':{'template':{'spec':{'containers':[{'name':'c','image':'i',
             'resources':{'limits':{'memory':'512m','cpu':'500m'}},
             'env':[{'name':'MODE','value':'old'},{'name':'MODE','value':'new'},
                    {'name':'MODE','value':'$(MODE)er'}]}]}}}}\
            """))
                .containsExactly(
                        "spec.template.spec.containers[0].resources.limits[memory]: fractional byte value \"512m\" is"
                                + " invalid, must be an integer",
                        "spec.template.spec.containers[0].env[1]: hides previous definition of \"MODE\", which may be"
                                + " dropped when using apply");
    }

    @Test
    void warnLevelRejectsNothing() {
        objects.put(
                KnownResources.NAMESPACES,
                "{'metadata':{'name':'web','labels':{'pod-security.kubernetes.io/warn':'baseline'}}}");
        admitPod("", ",'hostNetwork':true");
        assertThat(
                        warnings(
                                KnownResources.PODS,
                                "{'metadata':{'name':'p'},'spec':{'hostNetwork':true,'containers':[{'name':'c','image':'i'}]}}"))
                .containsExactly("would violate PodSecurity \"baseline:latest\": host namespaces (hostNetwork=true)");
    }

    @Test
    void approvalRequiresPermissionForTheSigner() {
        GroupVersionResource requests =
                new GroupVersionResource("certificates.k8s.io", "v1", "certificatesigningrequests");
        ObjectNode asked = FakeClusterObjects.json("{'metadata':{'name':'r'},'spec':{'signerName':'example.com/a'}}");
        Caller bob = new Caller("bob", "", List.of(), Map.of());

        assertThatThrownBy(() ->
                        admitRequest(request(Operation.UPDATE, requests, "approval", asked.deepCopy(), asked, bob)))
                .hasMessageContaining("user not permitted to approve requests with signerName \"example.com/a\"");
        admitRequest(request(Operation.UPDATE, requests, "approval", asked.deepCopy(), asked, ADMIN));
    }

    @Test
    void onlyOnePriorityClassCanBeTheDefault() {
        objects.put(KnownResources.PRIORITY_CLASSES, "{'metadata':{'name':'a'},'value':1,'globalDefault':true}");
        ObjectNode other = FakeClusterObjects.json("{'metadata':{'name':'b'},'value':2,'globalDefault':true}");

        assertThatThrownBy(() -> admit(Operation.CREATE, KnownResources.PRIORITY_CLASSES, other, null, ADMIN))
                .hasMessageContaining("PriorityClass a is already marked as default");
    }

    @Test
    void aClaimWithoutAClassGetsTheNewestDefault() {
        String format = "{'metadata':{'name':'%s','creationTimestamp':'%s','annotations':"
                + "{'storageclass.kubernetes.io/is-default-class':'true'}}}";
        objects.put(KnownResources.STORAGE_CLASSES, format.formatted("old", "2026-01-01T00:00:00Z"))
                .put(KnownResources.STORAGE_CLASSES, format.formatted("new", "2026-02-01T00:00:00Z"));
        ObjectNode claim = FakeClusterObjects.json("{'metadata':{'name':'c'},'spec':{}}");
        admit(Operation.CREATE, KnownResources.VOLUME_CLAIMS, claim, null, ADMIN);
        assertThat(claim.at("/spec/storageClassName").asString()).isEqualTo("new");
        assertThat(claim.at("/metadata/finalizers/0").asString()).isEqualTo("kubernetes.io/pvc-protection");
        ObjectNode none = FakeClusterObjects.json("{'metadata':{'name':'c'},'spec':{'storageClassName':''}}");
        admit(Operation.CREATE, KnownResources.VOLUME_CLAIMS, none, null, ADMIN);
        assertThat(none.at("/spec/storageClassName").asString()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "Bound, true, 3Gi, ''",
        "Bound, false, 3Gi, must support resize",
        "Bound, false, 2Gi, ''",
        "Pending, true, 3Gi, Only bound persistent volume claims"
    })
    void claimExpandsOnlyIfItsStorageClassAllowsIt(String phase, boolean isAllowed, String size, String rejection) {
        objects.put(
                KnownResources.STORAGE_CLASSES,
                "{'metadata':{'name':'disk'},'allowVolumeExpansion':%s}".formatted(isAllowed));
        String claim = "{'metadata':{'name':'c','namespace':'web'},'spec':{'storageClassName':'disk',"
                + "'resources':{'requests':{'storage':'%s'}}},'status':{'phase':'%s'}}";
        ObjectNode before = FakeClusterObjects.json(claim.formatted("2Gi", phase));
        ObjectNode after = FakeClusterObjects.json(claim.formatted(size, phase));

        ThrowingCallable update = () -> admit(Operation.UPDATE, KnownResources.VOLUME_CLAIMS, after, before, ADMIN);

        Throwable rejected = catchThrowable(update);
        assertThat(rejected == null ? "" : rejected.getMessage()).contains(rejection);
        assertThat(rejected == null).isEqualTo(rejection.isEmpty());
    }

    @Test
    void terminatingNamespaceRejectsNewObjects() {
        objects.put(KnownResources.NAMESPACES, "{'metadata':{'name':'web'},'status':{'phase':'Terminating'}}");
        assertThatThrownBy(() -> admitPod("", "")).isInstanceOfSatisfying(ApiException.class, e -> {
            assertThat(e).hasMessageContaining("because it is being terminated");
            assertThat(e.status().details()).isNotNull();
            assertThat(e.status().toString()).contains("NamespaceTerminating");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "kube-system", "kube-public"})
    void protectedNamespacesCannotBeDeleted(String name) {
        ObjectNode namespace = FakeClusterObjects.json("{'metadata':{'name':'%s'}}".formatted(name));
        assertThatThrownBy(() -> admit(Operation.DELETE, KnownResources.NAMESPACES, null, namespace, ADMIN))
                .hasMessageContaining("this namespace may not be deleted");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'metadata':{'name':'h2'},'spec':{}}",
                "{'metadata':{'name':'h1','labels':{'node-restriction.kubernetes.io/zone':'a'}},'spec':{}}",
                "{'metadata':{'name':'h1','labels':{'node-role.kubernetes.io/control-plane':'true'}},'spec':{}}",
                "{'metadata':{'name':'h1'},'spec':{'taints':[{'key':'a','effect':'NoSchedule'}]}}"
            })
    void nodeCannotChangeItsOwnRestrictedFields(String changed) {
        ObjectNode next = FakeClusterObjects.json(changed);
        ObjectNode old = FakeClusterObjects.json("{'metadata':{'name':'%s'},'spec':{}}".formatted(Fields.name(next)));
        assertThatThrownBy(() -> admit(Operation.UPDATE, KnownResources.NODES, next, old, NODE))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("forbidden");
    }

    @Test
    void nodeCanSetKubeletLabelsOnItself() {
        ObjectNode old = FakeClusterObjects.json("{'metadata':{'name':'h1'},'spec':{}}");
        ObjectNode next = FakeClusterObjects.json(
                "{'metadata':{'name':'h1','labels':{'kubernetes.io/hostname':'h1','color':'red'}},'spec':{}}");
        admit(Operation.UPDATE, KnownResources.NODES, next, old, NODE);
        assertThat(next.at("/metadata/labels")).hasSize(2);
    }

    private void requestToken(String bond) {
        ObjectNode wanted = FakeClusterObjects.json("{'metadata':{'name':'default'},'spec':{%s}}".formatted(bond));
        admitRequest(request(Operation.CREATE, KnownResources.SERVICE_ACCOUNTS, "token", wanted, null, NODE));
    }

    @Test
    void aNodeGetsTokensOnlyForPodsThatRunOnIt() {
        objects.put(
                        KnownResources.PODS,
                        "{'metadata':{'name':'here','namespace':'web'},'spec':{'nodeName':'h1',"
                                + "'volumes':[{'projected':{'sources':[{'serviceAccountToken':{}}]}}]}}")
                .put(KnownResources.PODS, "{'metadata':{'name':'there','namespace':'web'},'spec':{'nodeName':'h2'}}");
        requestToken("'boundObjectRef':{'kind':'Pod','name':'here'}");
        assertThatThrownBy(() -> requestToken("'boundObjectRef':{'kind':'Pod','name':'there'}"))
                .hasMessageContaining("node requested token bound to a pod scheduled on a different node");
        assertThatThrownBy(() -> requestToken("")).hasMessageContaining("node requested token not bound to a pod");
    }

    private ObjectNode admitPod(String container, String spec) {
        ObjectNode pod =
                FakeClusterObjects.json("{'metadata':{'name':'p'},'spec':{'containers':[{'name':'c','image':'i'%s}]%s}}"
                        .formatted(container, spec));
        admit(Operation.CREATE, KnownResources.PODS, pod, null, ADMIN);
        return pod;
    }

    private void admit(
            Operation operation,
            GroupVersionResource resource,
            @Nullable ObjectNode object,
            @Nullable ObjectNode old,
            Caller caller) {
        admitRequest(request(operation, resource, "", object, old, caller));
    }

    private static AdmissionRequest request(
            Operation operation,
            GroupVersionResource resource,
            String subresource,
            @Nullable ObjectNode object,
            @Nullable ObjectNode old,
            Caller caller) {
        var type = CATALOGUE.resource(resource).orElseThrow();
        ObjectNode either = object == null ? old : object;
        return new AdmissionRequest(
                operation,
                type,
                subresource,
                type.isNamespaced() ? "web" : "",
                either == null ? "" : Fields.name(either),
                object,
                old,
                caller,
                new AdmissionContext(new AdmissionContext.Options(false, "", "", Tree.object()), true));
    }

    @Test
    void pluginCanWarnAndAddAuditAnnotationsWhileMutatingOrValidating() {
        AdmissionPlugin talking = new AdmissionPlugin() {
            @Override
            public void change(AdmissionRequest request) {
                request.context().warn("changed");
            }

            @Override
            public void check(AdmissionRequest request) {
                request.context().note("policy.example.com/decision", "allow");
            }
        };
        AdmissionRequest request = request(
                Operation.CREATE, KnownResources.PODS, "", FakeClusterObjects.json("{'metadata':{}}"), null, ADMIN);

        chain = new AdmissionChain(List.of(talking));
        admitRequest(request);

        assertThat(request.context().warnings()).containsExactly("changed");
        assertThat(request.context().auditNotes()).containsEntry("policy.example.com/decision", "allow");
    }

    private void admitRequest(AdmissionRequest request) {
        chain.change(request);
        chain.check(request);
    }
}
