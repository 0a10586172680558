package io.kvorum.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.ingress.TraefikValues.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class UnappliedValuesTest {
    private static List<Finding> review(String name, String values) {
        ObjectNode manifest = JsonTrees.ofYaml(
                "{kind: HelmChartConfig, metadata: {name: %s, namespace: kube-system}}".formatted(name));
        manifest.putObject("spec").put("valuesContent", values);
        return TraefikValues.review(manifest);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ports: {web: {exposePort: 81}}                   | ports.web.exposePort                 | ports.web.exposedPort
        ports: {web: {exposed: false}}                   | ports.web.exposed                    | ports.web.expose
        ports: {web: {expose: {defaults: false}}}        | ports.web.expose.defaults            | ports.web.expose.default
        ports: {mqtt: {port: 1883, expose: {enabled: true}}} | ports.mqtt.expose.enabled    | ports.mqtt.expose.default
        ports: {web: {enabled: false}}                   | ports.web.enabled                    | ports.web.tls.enabled
        web: {forwardedHeaders: {insecure: true}}        | web.forwardedHeaders.insecure        | ports.web.forwardedHeaders.insecure
        Ports: {web: null}                               | Ports.web                            | ports.web
        Service: {spec: {type: ClusterIP}}               | Service.spec.type                    | service.spec.type
        loadBalancerSourceRanges: [10.0.0.0/8]           | loadBalancerSourceRanges             | service.loadBalancerSourceRanges
        metrics: {prometheus: {enabled: false}}          | metrics.prometheus.enabled           | metrics.prometheus.service.enabled
        ingressRoute: {dashboard: {enable: true}}        | ingressRoute.dashboard.enable        | ingressRoute.dashboard.enabled
        tlsOptions: {default: {snistrict: true}}         | tlsOptions.default.snistrict         | tlsOptions.default.sniStrict
        experimental: {fastPraxy: {enabled: true}}       | experimental.fastPraxy.enabled       | experimental.fastProxy.enabled
        tracing: {otlp: {enabled: true}, samplRate: 1}   | tracing.samplRate                    | tracing.sampleRate
        dashboard: {enabled: true}                       | dashboard.enabled                    | ingressRoute.dashboard.enabled
        entryPoints: {own: {address: ':81'}}             | entryPoints.own.address              | additionalArguments
        providers: {kubernetesIngress: {allowCrossNamespace: true}} | providers.kubernetesIngress.allowCrossNamespace | providers.kubernetesCRD.allowCrossNamespace
        """)
    void anUnknownKeyGetsAWarningWithTheNearestValidKey(String values, String key, String nearest) {
        assertThat(review("traefik", values))
                .containsExactly(new Finding(
                        false, "unknown keys have no effect: %s (nearest valid key: %s)".formatted(key, nearest)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        rbac: {secretResourceNames: [a]}                           | rbac.secretResourceNames          | true
        hub: {token: licence}                                      | hub.token                         | true
        ports: {web: false}                                        | ports.web                         | true
        service: {single: false, annotationsUDP: {internal: 'on'}} | service.annotationsUDP.internal   | true
        additionalArguments: [--entrypoint.web.http.middlewares=a] | --entrypoint.web.http.middlewares | true
        extraObjects: ['{{ toYaml .Values.policy }}']              | extraObjects must be              | true
        ports: [                                                   | not a YAML map                    | true
        deployment: {healthchecksPort: 81}                         | deployment.healthchecksPort       | false
        """)
    void anUnsupportedValueIsRejectedUnlessItIsHarmless(String values, String words, boolean isRejected) {
        assertThat(review("traefik", values)).singleElement().satisfies(finding -> {
            assertThat(finding.message()).contains(words);
            assertThat(finding.isRejected()).isEqualTo(isRejected);
        });
    }

    @Test
    void otherChartsAreNotReviewed() {
        assertThat(review("other", "rbac: {secretResourceNames: [a]}")).isEmpty();
    }
}
