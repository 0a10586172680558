package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Sends every method to every URL shape of every served resource as several identities, and classifies the responses. */
final class AuthorizationMatrix {
    /** GET with watch=true is listed as WATCH. */
    static final List<String> METHODS = List.of("GET", "WATCH", "POST", "PUT", "PATCH", "DELETE");

    private static final String NAMESPACE = "matrix";
    private static final String AUTHENTICATED = "system:authenticated";
    private static final List<List<String>> IDENTITIES = List.of(
            List.of("system:anonymous", "system:unauthenticated"),
            List.of("system:serviceaccount:matrix:default"),
            List.of("matrix-view", AUTHENTICATED),
            List.of("matrix-edit", AUTHENTICATED),
            List.of("matrix-admin", AUTHENTICATED),
            List.of("matrix-cluster-admin", AUTHENTICATED),
            List.of("system:node:matrix", "system:nodes", AUTHENTICATED),
            List.of("root", "system:masters"));
    /** The invalid timeout ends a watch right after authorization. */
    private static final String QUERY = "?dryRun=All&timeoutSeconds=invalid";

    /** Distinguishes the authorizer's 403 from that of an admission plugin. */
    private static final Pattern DENIAL = Pattern.compile(" cannot \\w+ resource ");

    /** An API server, called as its administrator. */
    interface Server {
        Response send(String method, String path, String body, List<String> headers) throws Exception;
    }

    record Response(int code, String body) {}

    private final Server server;

    AuthorizationMatrix(Server server) {
        this.server = server;
    }

    /** Creates the namespace, binds the default roles in it, and defines a namespaced and a cluster-scoped custom resource. */
    void prepare() throws Exception {
        create("/api/v1/namespaces", "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'matrix'}}");
        for (String role : List.of("view", "edit", "admin", "cluster-admin")) {
            create("/apis/rbac.authorization.k8s.io/v1/namespaces/matrix/rolebindings", """
                    {'apiVersion':'rbac.authorization.k8s.io/v1','kind':'RoleBinding','metadata':{'name':'%1$s'},
                     'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'%1$s'},
                     'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'User','name':'matrix-%1$s'}]}""".formatted(role));
        }
        define("shops", "Shop", "Namespaced");
        define("regions", "Region", "Cluster");
        await("/apis/example.com/v1/namespaces/matrix/shops", "matrix-cluster-admin");
        await("/apis/example.com/v1/regions", "");
        for (String role : List.of("view", "edit", "admin")) {
            await("/api/v1/namespaces/matrix/pods", "matrix-" + role);
        }
    }

    private void define(String plural, String kind, String scope) throws Exception {
        create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','metadata':{'name':'%1$s.example.com'},
                 'spec':{'group':'example.com','scope':'%3$s','names':{'plural':'%1$s','kind':'%2$s'},
                  'versions':[{'name':'v1','served':true,'storage':true,'subresources':{'status':{}},
                   'schema':{'openAPIV3Schema':{'type':'object'}}}]}}""".formatted(plural, kind, scope));
    }

    private void create(String path, String body) throws Exception {
        Response response =
                server.send("POST", path, body.replace('\'', '"'), List.of("Content-Type", "application/json"));
        assertThat(response.code()).as(response.body()).isIn(201, 409);
    }

    private void await(String path, String user) throws Exception {
        List<String> headers = user.isEmpty() ? List.of() : List.of("Impersonate-User", user);
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (server.send("GET", path, "", headers).code() != 200) {
            assertThat(deadline - System.nanoTime()).as("time left for " + path).isPositive();
        }
    }

    /** Paths in the right and the wrong scope, with served and unknown subresources. */
    static List<String> paths(ResourceType type) {
        List<String> subresources =
                type.subresources().stream().map(ResourceType.Subresource::name).toList();
        return paths(type.id().groupVersion(), type.id().resource(), subresources);
    }

    static List<String> paths(GroupVersion version, String resource, List<String> subresources) {
        String root = (version.group().isEmpty() ? "/api/" : "/apis/") + version.apiVersion();
        Set<String> paths = new LinkedHashSet<>();
        for (String scope : List.of("/", "/namespaces/" + NAMESPACE + "/")) {
            String collection = root + scope + resource;
            paths.addAll(List.of(collection, collection + "/absent", collection + "/absent/proxy/healthz"));
            paths.addAll(List.of(root + "/watch" + scope + resource, root + "/watch" + scope + resource + "/absent"));
            subresources.forEach(name -> paths.add(collection + "/absent/" + name));
            subresources.stream().findFirst().ifPresent(name -> paths.add(collection + "/absent/" + name + "/more"));
        }
        return List.copyOf(paths);
    }

    /** One word per method, with one letter per identity: forbidden (f), no such path (n), wrong method (m) or served (S). */
    String decisions(String path) {
        return METHODS.stream()
                .map(method -> IDENTITIES.stream()
                        .map(identity -> decision(method, path, identity))
                        .collect(Collectors.joining()))
                .collect(Collectors.joining(" "));
    }

    private String decision(String method, String path, List<String> identity) {
        List<String> headers = new ArrayList<>(List.of("Impersonate-User", identity.getFirst()));
        identity.stream().skip(1).forEach(group -> headers.addAll(List.of("Impersonate-Group", group)));
        headers.addAll(
                List.of("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json"));
        boolean isWatch = method.equals("WATCH");
        String body = isWatch || method.equals("GET") || method.equals("DELETE") ? "" : "{}";
        try {
            return classify(server.send(
                    isWatch ? "GET" : method, path + QUERY + (isWatch ? "&watch=true" : ""), body, headers));
        } catch (Exception e) {
            throw new AssertionError(method + " " + path, e);
        }
    }

    private static String classify(Response response) {
        return switch (response.code()) {
            case 403 -> DENIAL.matcher(response.body()).find() ? "f" : "S";
            case 404 -> response.body().contains("\\\"absent\\\" not found") ? "S" : "n";
            case 405 -> "m";
            default -> "S";
        };
    }
}
