package io.kvorum.apiserver.authn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.authz.ImpersonationAuthorizer;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.http.Headers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImpersonationTest {
    private static final GroupVersion CORE = new GroupVersion("", "v1");
    private static final Caller AGENT =
            new Caller("agent", "", List.of(), Map.of("authentication.kubernetes.io/node-name", List.of("h1")));

    private final FakeClusterObjects objects = new FakeClusterObjects();

    @AutoClose
    private final Authorizer authorizer = new Authorizer(objects, List.of());

    private final Impersonation impersonation = new Impersonation(new ImpersonationAuthorizer(authorizer));

    @BeforeEach
    void start() {
        objects.put(KnownResources.CLUSTER_ROLES, """
            {'metadata':{'name':'act'},'rules':[
              {'verbs':['impersonate:user-info'],'apiGroups':['authentication.k8s.io'],'resources':['users'],
               'resourceNames':['carol']},
              {'verbs':['impersonate:serviceaccount'],'apiGroups':['authentication.k8s.io'],
               'resources':['serviceaccounts'],'resourceNames':['robot']},
              {'verbs':['impersonate:associated-node'],'apiGroups':['authentication.k8s.io'],'resources':['nodes']}]}\
            """)
                .put(KnownResources.ROLES, """
                    {'metadata':{'name':'on','namespace':'web'},'rules':[{'apiGroups':[''],'resources':['pods'],'verbs':[
                      'impersonate-on:user-info:list','impersonate-on:serviceaccount:list',
                      'impersonate-on:associated-node:list']}]}\
                    """)
                .put(KnownResources.CLUSTER_ROLE_BINDINGS, """
                    {'metadata':{'name':'act'},'roleRef':{'kind':'ClusterRole','name':'act'},
                     'subjects':[{'kind':'User','name':'agent'}]}\
                    """)
                .put(KnownResources.ROLE_BINDINGS, """
                    {'metadata':{'name':'on','namespace':'web'},'roleRef':{'kind':'Role','name':'on'},
                     'subjects':[{'kind':'User','name':'agent'}]}\
                    """);
        authorizer.start();
    }

    private Caller act(String other, String verb, String namespace, String... groups) {
        Headers headers = new Headers().add("Impersonate-User", other);
        for (String group : groups) {
            headers.add("Impersonate-Group", group);
        }
        return impersonation.apply(
                AGENT,
                headers,
                new RequestInfo(verb, "", CORE, CORE.resource("pods"), "", "", namespace, "", !namespace.isEmpty()));
    }

    @ParameterizedTest
    @CsvSource({"carol", "system:serviceaccount:web:robot", "system:node:h1"})
    void constrainedImpersonationCoversOnlyItsRequests(String other) {
        assertThat(act(other, "list", "web").user()).isEqualTo(other);
        assertThatThrownBy(() -> act(other, "delete", "web")).hasMessageContaining("cannot impersonate resource");
        assertThatThrownBy(() -> act(other, "list", "shop")).hasMessageContaining("cannot impersonate resource");
    }

    @ParameterizedTest
    @CsvSource({"dave", "system:serviceaccount:web:other", "system:serviceaccount:web:robot:x", "system:node:h2"})
    void impersonationCoversOnlyThePermittedIdentities(String other) {
        assertThatThrownBy(() -> act(other, "list", "web")).hasMessageContaining("cannot impersonate resource");
    }

    @Test
    void permissionForAUserDoesNotCoverGroups() {
        assertThatThrownBy(() -> act("carol", "list", "web", "system:masters"))
                .hasMessageContaining("cannot impersonate resource");
        assertThat(act("system:node:h1", "list", "web").groups())
                .containsExactly("system:nodes", "system:authenticated");
    }
}
