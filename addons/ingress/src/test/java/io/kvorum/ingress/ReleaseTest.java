package io.kvorum.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvorum.client.Json;
import io.kvorum.client.objects.TrustedPlacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class ReleaseTest {
    private static final ClusterState SITE = upgraded(List.of(node("a", "{}"), node("b", "{}")), Set.of());

    static ClusterState upgraded(List<Node> nodes, Set<String> nodesWithPod) {
        return new ClusterState(
                nodes,
                nodesWithPod,
                false,
                true,
                new TrustedPlacement(false, false, List.of()),
                "id",
                false,
                Optional::of);
    }

    private static Release onNewCluster(String values, Node... agents) {
        Node server = node("server", "{}");
        server.getMetadata().getLabels().put("node-role.kubernetes.io/control-plane", "true");
        List<Node> nodes = Stream.concat(Stream.of(server), Stream.of(agents)).toList();
        return Release.of(
                JsonTrees.ofYaml(values),
                new ClusterState(
                        nodes,
                        Set.of("a"),
                        false,
                        true,
                        new TrustedPlacement(true, false, List.of(server)),
                        "id",
                        false,
                        Optional::of));
    }

    private static Node node(String name, String spec) {
        return Json.read("metadata: {name: %s, labels: {name: %s}}\nspec: %s".formatted(name, name, spec), Node.class);
    }

    private static Release release(String values) {
        return Release.of(JsonTrees.ofYaml(values), SITE);
    }

    private static JsonNode object(Release release, String title) {
        return release.manifests().stream()
                .filter(each -> each.title().equals(title))
                .findFirst()
                .orElseThrow()
                .object();
    }

    private static JsonNode container(Release release) {
        return object(release, "Deployment traefik").at("/spec/template/spec/containers/0");
    }

    private static List<String> arguments(Release release) {
        return container(release)
                .path("args")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private static int replicas(Release release) {
        return object(release, "Deployment traefik").at("/spec/replicas").asInt();
    }

    private static String trafficPolicy(Release release) {
        return object(release, "Service traefik")
                .at("/spec/externalTrafficPolicy")
                .asString("Cluster");
    }

    @Test
    void agentsDoNotChangeTheObjectsOfANewCluster() {
        Release release = onNewCluster("", node("a", "{unschedulable: true}"), node("b", "{}"));

        assertThat(release).isEqualTo(onNewCluster(""));
        assertThat(release.manifests()).map(Manifest::kind).containsSubsequence("Service", "Deployment");
        assertThat(replicas(release)).isEqualTo(1);
        assertThat(trafficPolicy(release)).isEqualTo("Cluster");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        false | deployment: {replicas: 3}
        false | deployment: {kind: DaemonSet}
        false | nodeSelector: {name: null}
        false | affinity: {podAntiAffinity: {}, nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: []}}
        true  | nodeSelector: {name: a}
        true  | affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: name, operator: Exists}]}]}}}
        """)
    void onlyValuesThatSelectNodesPlaceTraefikOnAnAgent(boolean isSelected, String values) {
        JsonNode workload =
                object(onNewCluster(values), values.contains("DaemonSet") ? "DaemonSet traefik" : "Deployment traefik");
        PodSpec pod = Json.read(workload.at("/spec/template/spec").toString(), PodSpec.class);

        assertThat(TrustedPlacement.selects(pod, node("a", "{}"))).isEqualTo(isSelected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        additionalArguments: [--entrypoints.raw.address=:9000] | web websecure raw
        ports: {web: {asDefault: false}}                       | web websecure
        ports: {websecure: {asDefault: true}}                  | websecure
        ports: {web: null, websecure: null}                    | traefik
        """)
    void probesAndMetricsAreNotDefaultEntryPoints(String values, String names) {
        assertThat(arguments(release(values)))
                .filteredOn(word -> word.endsWith(".asDefault=true"))
                .map(word -> word.split("\\.", 3)[1])
                .containsExactly(names.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        log: {level: INFO}                                   | httpGet   | 10244
        additionalArguments: [--api.insecure]                | tcpSocket | 10244
        additionalArguments: [--ping.entryPoint=web]         | tcpSocket | 10244
        additionalArguments: [--providers.file.filename=/a]  | tcpSocket | 10244
        image: {tag: v2.11.2}                                | httpGet   | 8080
        """)
    void probesRequestPingOnlyWhereItIsServed(String values, String handler, int port) {
        assertThat(container(release(values))
                        .at("/livenessProbe/" + handler + "/port")
                        .asInt())
                .isEqualTo(port);
    }

    @Test
    void nodesWithoutAReadyPodForwardUnlessTheValuesRequestLocal() {
        Release local = release("service: {spec: {externalTrafficPolicy: Local}}");

        assertThat(object(release(""), "Service traefik")
                        .at("/metadata/annotations")
                        .propertyNames())
                .contains("kvorum.io/prefer-local")
                .doesNotContain("kvorum.io/strict-local");
        assertThat(object(local, "Service traefik").at("/metadata/annotations").propertyNames())
                .contains("kvorum.io/strict-local")
                .doesNotContain("kvorum.io/prefer-local");
    }

    @Test
    void inAnUpgradedClusterEachNodeHasAPodAndTheExternalTrafficPolicyIsLocal() {
        Release release = release("");

        assertThat(replicas(release)).isEqualTo(2);
        assertThat(trafficPolicy(release)).isEqualTo("Local");
        assertThat(release.unapplied().warnings()).isEmpty();
        assertThat(arguments(release)).allMatch(word -> KnownOptions.contain(word.substring(2, word.indexOf('='))));
        assertThat(object(release, "Deployment traefik").findValue("emptyDir"))
                .as("it would block kubectl drain")
                .isNull();
    }

    @Test
    void cordonedNodeCountsTowardsTheReplicasWhileItHasATraefikPod() {
        List<Node> nodes = List.of(
                node("with", "{unschedulable: true}"),
                node("without", "{unschedulable: true}"),
                node("tainted", "{taints: [{key: gpu, effect: NoSchedule}]}"),
                node("server", "{taints: [{key: CriticalAddonsOnly, effect: NoExecute}]}"));

        assertThat(replicas(Release.of(Json.object(), upgraded(nodes, Set.of("with")))))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deployment: {replicas: 1}",
                "persistence: {enabled: true}",
                "nodeSelector: {name: a}",
                "additionalArguments: [--certificatesresolvers.le.acme.tlschallenge]"
            })
    void externalTrafficPolicyIsClusterWithFewerPodsThanNodes(String values) {
        assertThat(replicas(release(values))).isEqualTo(1);
        assertThat(trafficPolicy(release(values))).isEqualTo("Cluster");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ports: {web: {redirectTo: websecure}}                                      | --entryPoints.web.http.redirections.entryPoint.to=:443
        ports: {web: {redirectTo: {port: websecure}}, websecure: {exposedPort: 9}} | --entryPoints.web.http.redirections.entryPoint.to=:9
        ports: {web: {http: {redirections: {entryPoint: {to: websecure}}}}}        | --entryPoints.web.http.redirections.entryPoint.to=:443
        additionalArguments: [--entrypoints.web.http.redirections.entrypoint.to=websecure] | --entryPoints.web.http.redirections.entryPoint.to=:443
        ports: {web: {middlewares: [a@file, b@file]}}                              | --entryPoints.web.http.middlewares=a@file,b@file,kvorum-retry@file
        additionalArguments: [--entrypoints.web.http.middlewares, a@file]          | --entryPoints.web.http.middlewares=a@file,kvorum-retry@file
        ports: {web: {forwardedHeaders: {trustedIPs: [10.0.0.0/8, 10.1.1.1]}}}     | --entryPoints.web.forwardedHeaders.trustedIPs=10.0.0.0/8,10.1.1.1
        ports: {websecure: {tls: {domains: [{main: a.example, sans: [b, c]}]}}}    | --entryPoints.websecure.http.tls.domains[0].sans=b,c
        ports: {websecure: {http3: {enabled: true}}}                               | --entryPoints.websecure.http3=true
        ports: {dns: {port: 5353, protocol: UDP}}                                  | --entryPoints.dns.address=:5353/udp
        certificatesResolvers: {le: {acme: {tlsChallenge: {}}}}                    | --certificatesResolvers.le.acme.tlsChallenge=true
        logs: {access: {enabled: true, fields: {general: {defaultmode: drop}}}}    | --accesslog.fields.defaultmode=drop
        certResolvers: {le: {email: a@b.example}}                                  | --certificatesResolvers.le.acme.email=a@b.example
        providers: {kubernetesIngressNGINX: {enabled: true, watchNamespace: a}}    | --providers.kubernetesingressnginx.watchNamespace=a
        volumes: [{name: own, type: secret, mountPath: /etc/traefik}]              | --providers.file.filename=/kvorum/dynamic/kvorum.yml
        ports: {web: {port: 8080}}                                                 | --entryPoints.traefik.address=:9000/tcp
        log: {level: DEBUG}                                                        | --log.level=DEBUG
        providers: {kubernetesCRD: {allowCrossNamespace: true}}                    | --providers.kubernetescrd.allowCrossNamespace=true
        experimental: {plugins: {demo: {moduleName: example.com/demo}}}            | --experimental.plugins.demo.moduleName=example.com/demo
        """)
    void valuesBecomeArguments(String values, String argument) {
        Release release = release(values);

        assertThat(arguments(release)).contains(argument);
        assertThat(release.unapplied().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        autoscaling: {enabled: true, maxReplicas: 4} | HorizontalPodAutoscaler traefik | /spec/maxReplicas | 4
        autoscaling: {enabled: true, maxReplicas: 4} | Deployment traefik | /spec/replicas | ''
        {service: {additionalServices: {lan: {}}}, ports: {traefik: {expose: {lan: true}}}} | Service traefik-lan | /spec/ports/0/port | 8080
        metrics: {prometheus: {serviceMonitor: {enabled: true, interval: 9s}}} | ServiceMonitor traefik | /spec/endpoints/0/interval | 9s
        metrics: {prometheus: {serviceMonitor: {enabled: true}}} | Service traefik-metrics | /spec/ports/0/port | 9100
        metrics: {prometheus: {prometheusRule: {enabled: true, rules: [{alert: A}]}}} | PrometheusRule traefik | /spec/groups/0/rules/0/alert | A
        extraObjects: [{apiVersion: v1, kind: Secret, metadata: {name: "{{ .Release.Name }}-a"}, type: b}] | Secret traefik-a | /type | b
        deployment: {podLabels: {a: '{{ template "traefik.name" . }}'}} | Deployment traefik | /spec/template/metadata/labels/a | traefik
        additionalArguments: [--entrypoints.web.address=:80] | Deployment traefik | /spec/template/spec/containers/0/ports/2/containerPort | 80
        ingressRoute: {own: {enabled: true, matchRule: a, services: [{name: b}]}} | IngressRoute traefik-own | /spec/routes/0/services/0/name | b
        {providers: {kubernetesGateway: {enabled: true}}, gateway: {namespace: edge}} | Gateway traefik-gateway | /metadata/namespace | edge
        """)
    void valuesBecomeObjects(String values, String title, String field, String expected) {
        Release release = release(values);

        assertThat(object(release, title).at(field).asString("")).isEqualTo(expected);
        assertThat(release.unapplied().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /data            | logs: {access: {enabled: true, filePath: /data/access.log}}
        /data            | deployment: {additionalContainers: [{name: tail, volumeMounts: [{name: data, mountPath: /logs}]}]}
        /tmp             | additionalVolumeMounts: [{name: tmp, mountPath: /scratch}]
        /plugins-storage | {experimental: {plugins: {a: {version: v1}}}, deployment: {additionalVolumes: [{name: plugins}]}, additionalVolumeMounts: [{name: plugins, mountPath: /plugins-storage}]}
        """)
    void theChartsVolumesExistOnceWhenTheValuesUseThem(String path, String values) {
        Release release = release(values);
        JsonNode mounts = container(release).path("volumeMounts");

        assertThat(mounts.findValuesAsString("mountPath")).containsOnlyOnce(path);
        assertThat(object(release, "Deployment traefik")
                        .at("/spec/template/spec/volumes")
                        .valueStream()
                        .map(volume -> volume.path("name").asString()))
                .doesNotHaveDuplicates()
                .containsAll(mounts.findValuesAsString("name"));
    }

    @Test
    void namespacedPermissionsCoverOnlyTheWatchedNamespaces() {
        Release release = release("{rbac: {namespaced: true}, providers: {kubernetesCRD: {namespaces: [shop]}}}");

        assertThat(release.manifests())
                .filteredOn(manifest -> manifest.kind().endsWith("Binding"))
                .map(Manifest::namespace)
                .containsExactly("kube-system", "shop");
        assertThat(arguments(release))
                .contains(
                        "--providers.kubernetescrd.namespaces=shop,kube-system",
                        "--providers.kubernetesingress.namespaces=kube-system");
    }

    @Test
    void valuesThatAreEmptyOrSwitchedOffAreNotReported() {
        Release release = release("""
                autoscaling: {enabled: false, maxReplicas: 3}
                extraObjects: []
                rbac: {namespaced: false}
                hub: {token: ""}
                ports: {web: {proxyProtocol: {insecure: false, trustedIPs: []}, nodePort: null}}
                """);

        assertThat(release.unapplied().warnings()).isEmpty();
        assertThat(arguments(release)).noneMatch(word -> word.contains("proxyProtocol"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ports: {web: {port: http}}",
                "ports: {extra: {expose: true}}",
                "ports: {'a=b': {port: 1}}",
                "ports: {web: {redirectTo: nowhere}}",
                "additionalArguments: --ping",
                "deployment: {kind: Job}",
                "tlsOptions: {'../x': {sniStrict: true}}",
                "tolerations: [7]"
            })
    void invalidValuesAreRejected(String values) {
        assertThatThrownBy(() -> release(values)).isInstanceOf(InvalidValues.class);
    }

    @Test
    void aHostPortIsOmittedWhenServiceLbUsesThePort() {
        assertThat(container(release("ports: {web: {hostPort: 80}}")).findValue("hostPort"))
                .isNull();

        Release direct = release("{ports: {web: {hostPort: 80}}, service: {type: ClusterIP}}");
        assertThat(container(direct).findValue("hostPort").asInt()).isEqualTo(80);
        assertThat(object(direct, "Deployment traefik")
                        .at("/spec/strategy/rollingUpdate/maxSurge")
                        .asInt())
                .isZero();
    }

    @Test
    void customImageMayUseUnknownOptions() {
        Release release = release("{image: {repository: ghcr.io/a/traefik, tag: v4}, additionalArguments: [--new=1]}");

        assertThat(container(release).path("image").asString()).isEqualTo("ghcr.io/a/traefik:v4");
        assertThat(arguments(release)).contains("--new=1");
    }

    @Test
    void theExamplesOfTheManualAreSupported() throws IOException {
        List<String> examples = Pattern.compile("(?s)```yaml\\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/reference/ingress.md")))
                .results()
                .map(fence -> JsonTrees.ofYaml(fence.group(1))
                        .at("/spec/valuesContent")
                        .asString(fence.group(1)))
                .toList();

        assertThat(examples)
                .hasSize(3)
                .allSatisfy(values ->
                        assertThat(release(values).unapplied().warnings()).isEmpty());
    }
}
