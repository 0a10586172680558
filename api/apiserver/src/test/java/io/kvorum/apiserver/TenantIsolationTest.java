package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.Endpoint;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests by which a tenant or a node could reach beyond its own objects. */
class TenantIsolationTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";
    private static final String PODS = "/api/v1/namespaces/web/pods";
    private static final String MIRROR_POD = """
            {'apiVersion':'v1','kind':'Pod','metadata':{'name':'m','annotations':{'kubernetes.io/config.mirror':'x'},
              'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'h1','uid':'1','controller':true}]},
             'spec':{'nodeName':'h1','containers':[{'name':'c','image':'i'%s}]%s}}""";

    @TempDir
    static Path directory;

    private static RunningServer server;
    private static RunningServer.Client admin;
    private static RunningServer.Client node;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
        node = server.client("system:node:h1", "system:nodes");
        server.makeWeb();
        Endpoint kubelet = exchange ->
                exchange.respond(200, "text/plain", exchange.rawPath().getBytes(StandardCharsets.UTF_8));
        server.runPod("p", "h1", server.serve("h1", kubelet));
        server.runPod("q", "proxy1", server.serve("proxy1", kubelet));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void namespaceRightsDoNotReachClusterScopedResources() throws Exception {
        var owner = grant("owner", "'apiGroups':['*'],'resources':['*'],'verbs':['*']");

        assertThat(owner.get("/api/v1/namespaces/web/nodes").code()).isEqualTo(404);
        assertThat(owner.get("/api/v1/namespaces/web/nodes/h1/proxy/pods").code())
                .isEqualTo(404);
        assertThat(owner.delete("/api/v1/namespaces/web/namespaces/web").code()).isEqualTo(404);
        assertThat(admin.get("/apis/example.com/v1/nodes/h1/proxy/healthz").code())
                .isEqualTo(404);
    }

    @Test
    void deleteWithoutNamespaceIsRejected() throws Exception {
        assertThat(admin.delete("/api/v1/pods").code()).isEqualTo(405);
        assertThat(admin.get(PODS + "/p").code()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec", "attach", "portforward"})
    void streamingSessionRequiresCreatePermissionForEveryHttpMethod(String subresource) throws Exception {
        var reader = grant("reader-" + subresource, "'apiGroups':[''],'resources':['*'],'verbs':['get','list']");

        var response = reader.get(PODS + "/p/" + subresource + "?command=id&stdout=true");

        assertThat(response.code()).isEqualTo(403);
        assertThat(response.at("/message").asString()).contains("cannot create resource \"pods/" + subresource);
    }

    @Test
    void fieldSelectorRestrictsOnlyListAndWatch() throws Exception {
        var user = grant("named", "'apiGroups':[''],'resources':['secrets'],'resourceNames':['own'],'verbs':['*']");
        String path = "/api/v1/namespaces/web/secrets?fieldSelector=metadata.name%3Down";

        assertThat(user.get(path).code()).isEqualTo(200);
        assertThat(user.post(path, "{'apiVersion':'v1','kind':'Secret','metadata':{'name':'another'}}")
                        .code())
                .isEqualTo(403);
        assertThat(user.delete(path).code()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ,'envFrom':[{'secretRef':{'name':'s'}}]                              | ""                                            | secrets
            ,'env':[{'name':'V','valueFrom':{'configMapKeyRef':{'name':'c','key':'k'}}}] | ""                                    | configmaps
            "" | ,'imagePullSecrets':[{'name':'s'}]                                                                             | secrets
            "" | ,'volumes':[{'name':'v','cephfs':{'monitors':['m'],'secretRef':{'name':'s'}}}]                                 | secrets
            "" | ,'volumes':[{'name':'v','ephemeral':{}}]                                                        | persistentvolumeclaims
            "" | ,'volumes':[{'name':'v','csi':{'driver':'d'}}]                                                                 | csidrivers
            "" | ,'volumes':[{'name':'v','projected':{'sources':[{'serviceAccountToken':{'path':'t'}}]}}]             | a service account
            """)
    void mirrorPodMayNotReferenceObjects(String container, String spec, String kind) throws Exception {
        var response = node.post(PODS, MIRROR_POD.formatted(container, spec));

        assertThat(response.code()).isEqualTo(403);
        assertThat(response.text()).contains("can not create pods that reference " + kind);
    }

    @Test
    void nodeCreatesMirrorPodWithoutReferences() throws Exception {
        assertThat(node.post(PODS + "?dryRun=All", MIRROR_POD.formatted("", "")).code())
                .isEqualTo(201);
    }

    @Test
    void nodeCannotSetOwnersOfItsNode() throws Exception {
        var response = node.patch(
                "/api/v1/nodes/h1",
                "merge",
                "{'metadata':{'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'gone','uid':'1'}]}}");

        assertThat(response.text()).contains("is not allowed to modify ownerReferences");
    }

    @Test
    void nodeGetsTokensOnlyForAudiencesOfThePod() throws Exception {
        String request = """
                {'apiVersion':'authentication.k8s.io/v1','kind':'TokenRequest',
                 'spec':{'audiences':[%s],'boundObjectRef':{'apiVersion':'v1','kind':'Pod','name':'p'}}}""";
        String path = "/api/v1/namespaces/web/serviceaccounts/default/token";

        assertThat(node.post(path, request.formatted("")).code()).isEqualTo(201);
        assertThat(node.post(path, request.formatted("'vault'")).text()).contains("not found in pod spec volume");
    }

    @Test
    void proxyPathIsCutBySegmentNotByName() throws Exception {
        assertThat(admin.get("/api/v1/nodes/proxy1/proxy/a%20b/proxy/c").text()).isEqualTo("/a%20b/proxy/c");
    }

    @Test
    void proxyRequestsPassAdmission() throws Exception {
        String group = "/apis/admissionregistration.k8s.io/v1/validatingadmission";
        admin.post(group + "policies", """
                {'apiVersion':'admissionregistration.k8s.io/v1','kind':'ValidatingAdmissionPolicy','metadata':{'name':'no-proxy'},
                 'spec':{'matchConstraints':{'resourceRules':[{'apiGroups':[''],'apiVersions':['v1'],'operations':['CONNECT'],
                  'resources':['nodes/proxy'],'resourceNames':['h1']}]},'validations':[{'expression':'false','message':'no proxy'}]}}""");
        admin.post(group + "policybindings", """
                {'apiVersion':'admissionregistration.k8s.io/v1','kind':'ValidatingAdmissionPolicyBinding',
                 'metadata':{'name':'no-proxy'},'spec':{'policyName':'no-proxy','validationActions':['Deny']}}""");

        assertThat(awaitOther(200, admin, "/api/v1/nodes/h1/proxy/healthz").text())
                .contains("no proxy");
    }

    @Test
    void hugeRoleIsRejectedWithoutExpandingIt() throws Exception {
        var user = grant("author", "'apiGroups':['*'],'resources':['roles','pods'],'verbs':['create','list']");
        String many = IntStream.range(0, 2000).mapToObj(i -> "'n" + i + "'").collect(Collectors.joining(",", "[", "]"));

        var response = user.post(
                RBAC + "/namespaces/web/roles",
                "{'metadata':{'name':'huge'},'rules':[{'verbs':%1$s,'apiGroups':%1$s,'resources':%1$s}]}"
                        .formatted(many));

        assertThat(response.code()).isEqualTo(403);
        assertThat(response.text()).contains("too large to check for privilege escalation");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            pods/p        | {'metadata':{'annotations':{'container.apparmor.security.beta.kubernetes.io/c':'unconfined'}}} | may not add AppArmor
            pods/p/status | {'metadata':{'annotations':{'kubernetes.io/config.mirror':'x'}}} | may not add mirror pod annotation
            pods/p/status | {'status':{'podIP':'10.0.0.1 }; flush ruleset'}}                 | must be a valid IP address
            """)
    void unsafeChangeOfPodIsInvalid(String path, String patch, String message) throws Exception {
        var response = admin.patch("/api/v1/namespaces/web/" + path, "merge", patch);

        assertThat(response.code()).isEqualTo(422);
        assertThat(response.text()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            api/v1/namespaces/web/pods | 'spec':{'containers':[{'name':'c','image':'i','securityContext':{'procMount':'Unmasked'}}]} | `hostUsers` must be false
            api/v1/namespaces/web/pods | 'spec':{'containers':[{'name':'c','image':'i'}],'securityContext':{'seccompProfile':{'type':'Localhost','localhostProfile':'/a'}}} | must be a relative path
            api/v1/namespaces/web/pods | 'spec':{'containers':[{'name':'c','image':'i','securityContext':{'seccompProfile':{'type':'Localhost','localhostProfile':'../a'}}}]} | must not contain '..'
            api/v1/namespaces/web/pods | 'spec':{'containers':[{'name':'c','image':'i'}],'volumes':[{'name':'v','projected':{'sources':[{'serviceAccountToken':{'path':'../t'}}]}}]} | must not contain '..'
            api/v1/persistentvolumes | 'spec':{'accessModes':['ReadWriteOnce'],'capacity':{'storage':'1Gi'},'hostPath':{'path':'/a/../b'}} | must not contain '..'
            api/v1/namespaces/web/services | 'spec':{'externalIPs':['127.0.0.1'],'ports':[{'port':1}]} | may not be in the loopback range
            api/v1/namespaces/web/services | 'spec':{'externalIPs':['169.254.0.1'],'ports':[{'port':1}]} | may not be in the link-local range
            apis/discovery.k8s.io/v1/namespaces/web/endpointslices | 'addressType':'IPv4','endpoints':[{'addresses':['0.0.0.0']}] | may not be unspecified
            apis/discovery.k8s.io/v1/namespaces/web/endpointslices | 'addressType':'IPv4','endpoints':[{'addresses':['169.254.0.1']}] | may not be in the link-local range
            apis/scheduling.k8s.io/v1/priorityclasses | 'value':2147483647 | maximum allowed value of a user defined priority
            apis/resource.k8s.io/v1/namespaces/web/resourceclaims | 'spec':{'devices':{'requests':[{'name':'r','exactly':{'deviceClassName':'c','adminAccess':true}}]}} | admin access to devices requires
            """)
    void unsafeObjectIsInvalid(String path, String fields, String message) throws Exception {
        var response = admin.post("/" + path, "{'metadata':{'name':'unsafe'}," + fields + "}");

        assertThat(response.code()).as(response.text()).isEqualTo(422);
        assertThat(response.at("/message").asString()).contains(message);
    }

    @Test
    void loadBalancerStatusMustHoldAddresses() throws Exception {
        String services = "/api/v1/namespaces/web/services";
        admin.post(services, "{'metadata':{'name':'lb'},'spec':{'type':'LoadBalancer','ports':[{'port':80}]}}");

        var response = admin.patch(
                services + "/lb/status", "merge", "{'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1/33'}]}}}");

        assertThat(response.code()).isEqualTo(422);
    }

    @Test
    void systemPriorityClassCannotBeDeleted() throws Exception {
        assertThat(admin.delete("/apis/scheduling.k8s.io/v1/priorityclasses/system-cluster-critical")
                        .code())
                .isEqualTo(403);
    }

    /** Binds a role with this rule in the namespace, and waits until the authorizer has seen it. */
    private static RunningServer.Client grant(String user, String rule) throws Exception {
        admin.post(RBAC + "/namespaces/web/roles", """
                {'metadata':{'name':'%s'},'rules':[{%s},{'apiGroups':[''],'resources':['limitranges'],'verbs':['list']}]}""".formatted(user, rule));
        admin.post(RBAC + "/namespaces/web/rolebindings", """
                {'metadata':{'name':'%1$s'},'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'Role','name':'%1$s'},
                 'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'User','name':'%1$s'}]}""".formatted(user));
        var client = server.client(user);
        assertThat(awaitOther(403, client, "/api/v1/namespaces/web/limitranges").code())
                .isEqualTo(200);
        return client;
    }

    private static RunningServer.Answer awaitOther(int code, RunningServer.Client client, String path)
            throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        var response = client.get(path);
        while (response.code() == code && System.nanoTime() < deadline) {
            response = client.get(path);
        }
        return response;
    }
}
