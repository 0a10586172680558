package io.kvorum.apiserver.authz;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Access.ToPath;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Decision.Rejected;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class AuthorizerTest {
    private static final Caller NODE = caller("system:node:h1", "system:nodes");

    private final FakeClusterObjects objects = new FakeClusterObjects();

    @AutoClose
    private final Authorizer authorizer = new Authorizer(
            objects,
            List.of(new PolicyRule(
                    List.of("get", "list", "watch"),
                    List.of(""),
                    List.of("services", "pods", "nodes"),
                    List.of(),
                    List.of())));

    @BeforeEach
    void start() {
        objects.put(KnownResources.CLUSTER_ROLES, """
            {'metadata':{'name':'reader'},'rules':[
              {'verbs':['get','list'],'apiGroups':[''],'resources':['pods','pods/log']},
              {'verbs':['get'],'apiGroups':[''],'resources':['configmaps'],'resourceNames':['settings']},
              {'verbs':['patch'],'apiGroups':['apps'],'resources':['*/scale']},
              {'verbs':['get'],'nonResourceURLs':['/metrics','/debug/*']}]}\
            """)
                .put(KnownResources.ROLES, """
                    {'metadata':{'name':'writer','namespace':'web'},'rules':[
                      {'verbs':['*'],'apiGroups':['*'],'resources':['*']}]}\
                    """)
                .put(KnownResources.CLUSTER_ROLE_BINDINGS, """
                    {'metadata':{'name':'readers'},'roleRef':{'kind':'ClusterRole','name':'reader'},
                     'subjects':[{'kind':'User','name':'alice'},{'kind':'Group','name':'staff'}]}\
                    """)
                .put(KnownResources.ROLE_BINDINGS, """
                    {'metadata':{'name':'writers','namespace':'web'},'roleRef':{'kind':'Role','name':'writer'},
                     'subjects':[{'kind':'ServiceAccount','name':'deployer'},
                                 {'kind':'ServiceAccount','name':'robot','namespace':'ci'}]}\
                    """);
        authorizer.start();
    }

    @ParameterizedTest
    @CsvSource({"system:k3s-controller,false", "system:kube-proxy,false", "carol,true"})
    void usersThatAllAgentsShareCannotWriteWhateverTheirRoles(String user, boolean mayWrite) {
        objects.put(KnownResources.CLUSTER_ROLES, """
                {'metadata':{'name':'migrated'},'rules':[{'verbs':['*'],'apiGroups':[''],'resources':['nodes','nodes/status','events']}]}""").put(KnownResources.CLUSTER_ROLE_BINDINGS, """
                {'metadata':{'name':'migrated'},'roleRef':{'kind':'ClusterRole','name':'migrated'},
                 'subjects':[{'kind':'User','name':'%s'}]}""".formatted(user));

        assertThat(List.of(
                        new ToResource("update", "", "nodes", "", "", "h2"),
                        new ToResource("patch", "", "nodes", "status", "", "h2"),
                        new ToResource("delete", "", "events", "", "web", "e")))
                .allMatch(write -> authorizer.decide(caller(user), write).isAllowed() == mayWrite);
        assertThat(List.of(
                        new ToResource("list", "", "nodes", "", "", ""),
                        new ToResource("create", "", "events", "", "web", "")))
                .allMatch(access -> authorizer.decide(caller(user), access).isAllowed());
    }

    @ParameterizedTest
    @CsvSource({
        "alice, get,    '',   pods,        '',     web, nginx,    true",
        "alice, get,    '',   pods,        log,    web, nginx,    true",
        "alice, get,    '',   pods,        exec,   web, nginx,    false",
        "alice, delete, '',   pods,        '',     web, nginx,    false",
        "alice, list,   '',   pods,        '',     '',  '',       true",
        "alice, list,   apps, pods,        '',     '',  '',       false",
        "alice, get,    '',   configmaps,  '',     web, settings, true",
        "alice, get,    '',   configmaps,  '',     web, other,    false",
        "alice, get,    '',   configmaps,  '',     web, '',       false",
        "alice, patch,  apps, deployments, scale,  web, d,        true",
        "alice, patch,  apps, deployments, status, web, d,        false",
        "bob,   get,    '',   pods,        '',     web, nginx,    false",
        "system:serviceaccount:web:deployer, delete, apps, deployments, '', web,   d, true",
        "system:serviceaccount:web:deployer, delete, apps, deployments, '', other, d, false",
        "system:serviceaccount:ci:robot,     delete, apps, deployments, '', web,   d, true",
        "system:serviceaccount:web:robot,    delete, apps, deployments, '', web,   d, false",
    })
    void rolesAllowWhatTheirRulesGrant(
            String user,
            String verb,
            String group,
            String resource,
            String sub,
            String namespace,
            String name,
            boolean is) {
        assertThat(authorizer
                        .decide(caller(user), new ToResource(verb, group, resource, sub, namespace, name))
                        .isAllowed())
                .isEqualTo(is);
    }

    @ParameterizedTest
    @CsvSource({"/metrics,true", "/metrics/cadvisor,false", "/debug/pprof,true", "/debug,false", "/,false"})
    void urlsMatchExactlyOrByPrefix(String path, boolean is) {
        assertThat(authorizer
                        .decide(caller("bob", "staff"), new ToPath("get", path))
                        .isAllowed())
                .isEqualTo(is);
    }

    @Test
    void aggregatedRoleHasTheRulesOfTheSelectedRoles() {
        objects.put(KnownResources.CLUSTER_ROLES, """
            {'metadata':{'name':'top'},'aggregationRule':{'clusterRoleSelectors':[{'matchLabels':{'to-top':'true'}}]}}\
            """)
                .put(KnownResources.CLUSTER_ROLES, """
                    {'metadata':{'name':'middle','labels':{'to-top':'true'}},
                     'aggregationRule':{'clusterRoleSelectors':[{'matchLabels':{'to-middle':'true'}}]}}\
                    """)
                .put(KnownResources.CLUSTER_ROLES, """
                    {'metadata':{'name':'bottom','labels':{'to-middle':'true'}},
                     'rules':[{'verbs':['get'],'apiGroups':[''],'resources':['secrets']}]}\
                    """)
                .put(KnownResources.ROLE_BINDINGS, """
                    {'metadata':{'name':'tops','namespace':'web'},'roleRef':{'kind':'ClusterRole','name':'top'},
                     'subjects':[{'kind':'User','name':'carol'}]}\
                    """);
        ToResource secret = new ToResource("get", "", "secrets", "", "web", "s");
        assertThat(authorizer.decide(caller("carol"), secret).isAllowed()).isTrue();
        objects.remove(KnownResources.CLUSTER_ROLES, "", "bottom");
        assertThat(authorizer.decide(caller("carol"), secret).isAllowed()).isFalse();
    }

    @Test
    void denialNamesAMissingRole() {
        objects.put(KnownResources.CLUSTER_ROLE_BINDINGS, """
            {'metadata':{'name':'ghosts'},'roleRef':{'kind':'ClusterRole','name':'ghost'},
             'subjects':[{'kind':'User','name':'dave'}]}\
            """);
        assertThat(authorizer.decide(caller("dave"), new ToPath("get", "/x")))
                .isEqualTo(new Rejected("RBAC: clusterrole.rbac.authorization.k8s.io \"ghost\" not found"));
    }

    @Test
    void administratorsHaveAllPermissions() {
        assertThat(authorizer
                        .decide(caller("x", "system:masters"), new ToPath("delete", "/anything"))
                        .isAllowed())
                .isTrue();
    }

    @Test
    void aNodeReadsOnlyWhatItsPodsReferTo() {
        ToResource secret = new ToResource("get", "", "secrets", "", "web", "tls");
        assertThat(authorizer.decide(NODE, secret))
                .isEqualTo(new Rejected("no relationship found between node 'h1' and this object"));
        putPod("h2");
        assertThat(authorizer.decide(NODE, secret).isAllowed()).isFalse();
        putPod("h1");
        assertThat(authorizer.decide(NODE, secret).isAllowed()).isTrue();
        assertThat(authorizer
                        .decide(NODE, new ToResource("watch", "", "secrets", "", "web", "tls"))
                        .isAllowed())
                .isTrue();
        assertThat(authorizer
                        .decide(NODE, new ToResource("list", "", "secrets", "", "web", ""))
                        .isAllowed())
                .isFalse();
        assertThat(authorizer
                        .decide(NODE, new ToResource("create", "", "serviceaccounts", "token", "web", "runner"))
                        .isAllowed())
                .isTrue();
        objects.remove(KnownResources.PODS, "web", "nginx");
        assertThat(authorizer.decide(NODE, secret).isAllowed()).isFalse();
    }

    @Test
    void nodeCanReadTheResourceClaimsOfItsPods() {
        objects.put(KnownResources.PODS, """
            {'metadata':{'name':'train','namespace':'web'},
             'spec':{'nodeName':'h1','resourceClaims':[{'name':'a','resourceClaimName':'card'},{'name':'b','resourceClaimTemplateName':'t'}]},
             'status':{'resourceClaimStatuses':[{'name':'b','resourceClaimName':'train-b-x7k2p'}]}}\
            """);

        assertThat(List.of("card", "train-b-x7k2p", "others").stream()
                        .filter(name -> authorizer
                                .decide(
                                        NODE,
                                        new ToResource("get", "resource.k8s.io", "resourceclaims", "", "web", name))
                                .isAllowed()))
                .containsExactly("card", "train-b-x7k2p");
    }

    @Test
    void aNodeReadsTheSecretsOfItsPodsVolumes() {
        ToResource secret = new ToResource("get", "", "secrets", "", "storage", "key");
        objects.put(KnownResources.VOLUMES, """
            {'metadata':{'name':'data'},'spec':{'claimRef':{'namespace':'web','name':'data'},'csi':{
              'nodePublishSecretRef':{'namespace':'storage','name':'key'},
              'controllerExpandSecretRef':{'namespace':'storage','name':'master'}}}}\
            """);
        assertThat(authorizer.decide(NODE, secret).isAllowed()).isFalse();

        objects.put(KnownResources.PODS, """
            {'metadata':{'name':'db','namespace':'web'},'spec':{'nodeName':'h1',
             'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'data'}}]}}\
            """);

        assertThat(authorizer.decide(NODE, secret).isAllowed()).isTrue();
        assertThat(authorizer
                        .decide(NODE, new ToResource("get", "", "secrets", "", "storage", "master"))
                        .isAllowed())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'rawSelector':'metadata.name=a'}                                                                            | false",
                "{'rawSelector':'spec.nodeName=h1'}                                            | true",
                "{'rawSelector':'spec.nodeName=h2'}                                            | false",
                "{'requirements':[{'key':'spec.nodeName','operator':'In','values':['h1']}]}    | true",
                "{'requirements':[{'key':'spec.nodeName','operator':'NotIn','values':['h1']}]} | false"
            })
    void accessReviewRespectsTheFieldSelector(String selector, boolean is) {
        ObjectNode review = FakeClusterObjects.json("""
            {'spec':{'user':'system:node:h1','groups':['system:nodes'],'resourceAttributes':
             {'verb':'list','resource':'pods','fieldSelector':%s}}}\
            """.formatted(selector));

        assertThat(new AccessReviews(authorizer)
                        .other(review)
                        .at("/status/allowed")
                        .asBoolean())
                .isEqualTo(is);
    }

    @ParameterizedTest
    @CsvSource({
        "get,    coordination.k8s.io, leases,   kube-node-lease, h1, true",
        "update, coordination.k8s.io, leases,   kube-node-lease, h2, false",
        "create, coordination.k8s.io, leases,   kube-node-lease, '', true",
        "get,    coordination.k8s.io, leases,   kube-system,     h1, false",
        "get,    storage.k8s.io,      csinodes, '',              h1, true",
        "get,    storage.k8s.io,      csinodes, '',              h2, false",
        "list,   '',                  services, '',              '', true",
        "delete, '',                  services, web,             s,  false"
    })
    void nodeIsRestrictedToItsOwnObjects(
            String verb, String group, String resource, String namespace, String name, boolean is) {
        assertThat(authorizer
                        .decide(NODE, new ToResource(verb, group, resource, "", namespace, name))
                        .isAllowed())
                .isEqualTo(is);
    }

    @ParameterizedTest
    @CsvSource({
        "list,  pods,  '',    '',    '', false",
        "watch, pods,  '',    '',    h2, false",
        "watch, pods,  '',    '',    h1, true",
        "get,   pods,  web,   nginx, '', false",
        "get,   pods,  web,   none,  '', true",
        "list,  nodes, '',    '',    '', false",
        "get,   nodes, '',    h2,    '', false",
        "watch, nodes, '',    h1,    '', true"
    })
    void aNodeReadsItselfAndItsOwnPods(
            String verb, String resource, String namespace, String name, String selected, boolean is) {
        putPod("h2");

        assertThat(authorizer
                        .decide(NODE, new ToResource(verb, "", resource, "", namespace, name, selected))
                        .isAllowed())
                .isEqualTo(is);
    }

    @Test
    void usersCanGrantOnlyPermissionsThatTheyHold() {
        PolicyRule own = new PolicyRule(List.of("get", "list"), List.of(""), List.of("pods"), List.of(), List.of());
        PolicyRule named = new PolicyRule(List.of("get"), List.of(""), List.of("pods"), List.of("p"), List.of());
        PolicyRule more = new PolicyRule(List.of("get", "delete"), List.of(""), List.of("pods"), List.of(), List.of());
        assertThat(Escalation.notCovered(List.of(own), List.of(own, named))).isEmpty();
        assertThat(Escalation.notCovered(List.of(named), List.of(own))).hasSize(2);
        assertThat(Escalation.notCovered(List.of(own), List.of(more)))
                .containsExactly(new PolicyRule(List.of("delete"), List.of(""), List.of("pods"), List.of(), List.of()));
    }

    private void putPod(String node) {
        objects.put(KnownResources.PODS, """
            {'metadata':{'name':'nginx','namespace':'web'},'spec':{'nodeName':'%s','serviceAccountName':'runner',
             'containers':[{'name':'c','envFrom':[{'configMapRef':{'name':'env'}}]}],
             'volumes':[{'name':'v','secret':{'secretName':'tls'}}]}}\
            """.formatted(node));
    }

    private static Caller caller(String user, String... groups) {
        return new Caller(user, "", List.of(groups), Map.of());
    }
}
