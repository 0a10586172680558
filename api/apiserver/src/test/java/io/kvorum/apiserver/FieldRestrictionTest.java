package io.kvorum.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The writers of the trust catalogue, with the server h1 and the agent h3. Nearly all writes are dry runs. */
class FieldRestrictionTest {
    private static final String NODES = "/api/v1/nodes";
    private static final String WEB = "/api/v1/namespaces/web";
    private static final String DRY = "?dryRun=All";
    private static final String ENABLE_LB = "'svccontroller.k3s.cattle.io/enablelb':'true'";
    private static final String MIRROR_POD = """
            {'metadata':{'name':'m','annotations':{'kubernetes.io/config.mirror':'x'},%2$s
             'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'%1$s','uid':'1','controller':true}]},
             'spec':{'nodeName':'%1$s','containers':[{'name':'c','image':'i'}]}}""";

    @TempDir
    static Path directory;

    private static RunningServer server;
    private static RunningServer.Client admin;
    private static RunningServer.Client agent;
    private static RunningServer.Client newAgent;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
        agent = node("h3");
        newAgent = node("h9");
        server.makeWeb();
        accepted(admin.post(
                NODES, "{'metadata':{'name':'h1','labels':{'node-role.kubernetes.io/control-plane':'true'}}}"));

        server.runPod("p", "h3", 10250);
        accepted(admin.patch(WEB + "/pods/p", "merge", "{'metadata':{'labels':{'app':'shop'}}}"));
        for (String app : List.of("shop", "static")) {
            accepted(admin.post(WEB + "/services", """
                    {'metadata':{'name':'%1$s'},'spec':{'type':'LoadBalancer','selector':{'app':'%1$s'},'ports':[{'port':80}]}}""".formatted(app)));
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            nodes/h3        | {'metadata':{'annotations':{'etcd.k3s.cattle.io/node-name':'h1-d457d7be'}}}
            nodes/h3/status | {'metadata':{'annotations':{'etcd.k3s.cattle.io/remove':'true'}}}
            nodes/h3        | {'metadata':{'annotations':{'kvorum.io/load-balancer-ports':'TCP/22'}}}
            nodes/h3        | {'metadata':{'finalizers':['example.com/keep']}}
            nodes/h3/status | {'metadata':{'finalizers':['example.com/keep']}}
            nodes/h3        | {'spec':{'podCIDR':'10.42.0.128/25','podCIDRs':['10.42.0.128/25']}}
            nodes/h3/status | {'status':{'addresses':[{'type':'InternalIP','address':'::ffff:192.0.2.1]:10250/healthz?x=['}]}}
            nodes/h3/status | {'status':{'addresses':[{'type':'Hostname','address':'h1:10250/x'}]}}
            namespaces/web/pods/p/status | {'metadata':{'finalizers':['example.com/keep']}}
            namespaces/web/pods/p/status | {'metadata':{'annotations':{'controller.kubernetes.io/pod-deletion-cost':'9'}}}
            """)
    void onlyAnAdministratorWrites(String path, String patch) throws Exception {
        rejected(agent.patch("/api/v1/" + path + DRY, "merge", patch), "is not allowed to modify the");
        accepted(admin.patch("/api/v1/" + path + DRY, "merge", patch));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'metadata':{'name':'h9'},'spec':{'podCIDR':'10.42.0.128/25'}}",
                "{'metadata':{'name':'h9','annotations':{'etcd.k3s.cattle.io/node-name':'h1-d457d7be'}}}",
                "{'metadata':{'name':'h9','labels':{'kubernetes.io/hostname':'h1'}}}",
                "{'metadata':{'name':'h9'},'status':{'addresses':[{'type':'ExternalIP','address':'h1'}]}}"
            })
    void registrationIsRestrictedToo(String node) throws Exception {
        rejected(newAgent.post(NODES + DRY, node), "is not allowed to modify the");
        rejected(
                newAgent.patch(
                        NODES + "/h9" + DRY + "&fieldManager=m",
                        "apply",
                        "{'apiVersion':'v1','kind':'Node'," + node.substring(1)),
                "is not allowed to modify the");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ENABLE_LB,
                "'svccontroller.k3s.cattle.io/lbpool':'a'",
                "'plan.upgrade.cattle.io/agents':'disabled'",
                "'kubernetes.io/hostname':'replaced-host'"
            })
    void agentSetsLabelOnlyAtRegistration(String label) throws Exception {
        String patch = "{'metadata':{'labels':{%s,'color':'red'}}}".formatted(label);

        var later = accepted(agent.patch(NODES + "/h3" + DRY, "merge", patch));

        assertThat(later.at("/metadata/labels").propertyNames()).containsExactly("color");
        assertThat(later.headers().firstValue("Warning").orElse("")).contains("the label is unchanged");
        assertThat(newAgent.post(NODES + DRY, "{'metadata':{'name':'h9','labels':{%s}}}".formatted(label))
                        .at("/metadata/labels"))
                .hasSize(1);
        assertThat(node("h1").patch(NODES + "/h1" + DRY, "merge", patch).at("/metadata/labels"))
                .hasSize(3);
    }

    @Test
    void agentCannotKeepANamespaceWithAnEvent() throws Exception {
        String event = "{'metadata':{'name':'e'%s},'involvedObject':{'namespace':'web'}}";
        for (var client : List.of(agent, server.client("system:kube-proxy"))) {
            rejected(
                    client.post(WEB + "/events" + DRY, event.formatted(",'finalizers':['example.com/keep']")),
                    "finalizer");
            accepted(client.post(WEB + "/events" + DRY, event.formatted("")));
        }
    }

    @Test
    void mirrorPodCannotBeAdoptedOrKept() throws Exception {
        String pod = MIRROR_POD.formatted("h3", "");

        rejected(agent.post(WEB + "/pods" + DRY, pod.replace(",'controller':true", "")), "controller owner reference");
        rejected(
                agent.post(WEB + "/pods" + DRY, MIRROR_POD.formatted("h3", "'finalizers':['example.com/keep'],")),
                "finalizer");
        accepted(agent.post(WEB + "/pods" + DRY, pod));
    }

    @Test
    void agentsMirrorPodCannotJoinTheServiceOfOtherPods() throws Exception {
        rejected(
                agent.post(WEB + "/pods" + DRY, MIRROR_POD.formatted("h3", "'labels':{'app':'shop'},")),
                "Service \"shop\"");
        accepted(agent.post(WEB + "/pods" + DRY, MIRROR_POD.formatted("h3", "'labels':{'app':'static'},")));
        accepted(node("h1").post(WEB + "/pods" + DRY, MIRROR_POD.formatted("h1", "'labels':{'app':'shop'},")));
    }

    @Test
    void addressesInAStatusNeedPermissionInAllNamespaces() throws Exception {
        var owner = bind("owner", "/namespaces/web/rolebindings");
        var controller = bind("controller", "/clusterrolebindings");
        String balancer = "{'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}}";
        String podIp = "{'status':{'podIP':'10.42.0.9','podIPs':[{'ip':'10.42.0.9'}]}}";

        rejected(owner.patch(WEB + "/services/shop/status" + DRY, "merge", balancer), "in all namespaces");
        rejected(owner.patch(WEB + "/pods/p/status" + DRY, "merge", podIp), "in all namespaces");

        accepted(agent.patch(WEB + "/pods/p/status" + DRY, "merge", podIp));
        accepted(controller.patch(WEB + "/services/shop/status", "merge", balancer));
        accepted(owner.patch(
                WEB + "/pods/p/status" + DRY, "merge", "{'status':{'conditions':[{'type':'gate','status':'True'}]}}"));
        accepted(owner.patch(WEB + "/services/shop" + DRY, "merge", "{'spec':{'type':'NodePort'}}"));
    }

    @Test
    void examplePoliciesRestrictSharedResources(@TempDir Path own) throws Exception {
        try (var strict = new RunningServer(own)) {
            var user = strict.admin();
            var node = strict.client("system:node:h3", "system:nodes");
            strict.makeWeb();
            accepted(user.patch(WEB, "merge", "{'metadata':{'labels':{'example.com/tenant':''}}}"));
            for (String document : Files.readString(Path.of("../../examples/tenant-policies.yaml"))
                    .split("---\n")) {
                String resource = document.contains("PolicyBinding")
                        ? "validatingadmissionpolicybindings"
                        : "validatingadmissionpolicies";
                assertThat(user.bytes(
                                        "POST",
                                        "/apis/admissionregistration.k8s.io/v1/" + resource,
                                        document.getBytes(UTF_8),
                                        "Content-Type",
                                        "application/yaml")
                                .statusCode())
                        .isEqualTo(201);
            }
            awaitCode(422, () -> node.post(WEB + "/pods" + DRY, MIRROR_POD.formatted("h3", "")));
            String ingresses = "/apis/networking.k8s.io/v1/namespaces/web/ingresses";
            String service = "{'metadata':{'name':'s'},'spec':{'ports':[{'port':80}]%s}}";
            String pod = "{'metadata':{'name':'p'},'spec':{'containers':[{'name':'c','image':'i'}]%s}}";

            rejected(
                    user.post(WEB + "/services", service.formatted(",'externalIPs':['192.0.2.9']")),
                    "cannot use external IPs");
            rejected(
                    user.post(WEB + "/pods", pod.formatted(",'priorityClassName':'system-node-critical'")),
                    "system priority classes");
            rejected(
                    user.post(ingresses, "{'metadata':{'name':'i'},'spec':{'rules':[{'host':'a.shop.example.com'}]}}"),
                    "must end in");
            rejected(
                    node.post(NODES, "{'metadata':{'name':'h3','labels':{%s}}}".formatted(ENABLE_LB)),
                    "cannot register");

            accepted(user.post(WEB + "/services", service.formatted("")));
            accepted(user.post(WEB + "/pods", pod.formatted("")));
            accepted(user.post(ingresses, "{'metadata':{'name':'i'},'spec':{'rules':[{'host':'a.web.example.com'}]}}"));
            accepted(node.post(NODES, "{'metadata':{'name':'h3'}}"));
            accepted(node.patch(NODES + "/h3", "merge", "{'spec':{'unschedulable':true}}"));
            rejected(node.patch(NODES + "/h3", "merge", "{'spec':{'unschedulable':null}}"), "cannot uncordon");
        }
    }

    private static RunningServer.Client node(String name) {
        return server.client("system:node:" + name, "system:nodes");
    }

    private static RunningServer.Client bind(String user, String bindings) throws Exception {
        accepted(admin.post("/apis/rbac.authorization.k8s.io/v1" + bindings, """
                {'metadata':{'name':'%1$s'},'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'cluster-admin'},
                 'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'User','name':'%1$s'}]}""".formatted(user)));
        var client = server.client(user);
        awaitCode(200, () -> client.get(WEB + "/pods"));
        return client;
    }

    private static void awaitCode(int code, Callable<RunningServer.Answer> request) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        for (var response = request.call(); response.code() != code; response = request.call()) {
            assertThat(System.nanoTime()).as(response.text()).isLessThan(deadline);
        }
    }

    private static RunningServer.Answer accepted(RunningServer.Answer response) {
        assertThat(response.code()).as(response.text()).isBetween(200, 201);
        return response;
    }

    private static void rejected(RunningServer.Answer response, String message) {
        assertThat(response.code()).isIn(403, 422);
        assertThat(response.at("/message").asString()).contains(message);
    }
}
