package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests Service validation, in which many fields are valid only for some Service types. */
final class ServiceRulesTest {
    private static String service(String spec) {
        return "{'metadata':{'name':'a','namespace':'n'},'spec':{%s}}".formatted(spec);
    }

    private static List<String> create(String spec) {
        return ValidationFixture.create("v1", "services", service(spec));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'type':'LoadBalancer','loadBalancerClass':'a.b/c','externalTrafficPolicy':'Local','healthCheckNodePort':30000,'ports':[{'port':80,'appProtocol':'kubernetes.io/h2c'}]",
                "'externalIPs':['10.1.1.1'],'externalTrafficPolicy':'Local','ports':[{'port':80}]",
                "'trafficDistribution':'PreferSameZone','sessionAffinity':'ClientIP','ports':[{'port':80}]",
                "'type':'NodePort','ports':[{'port':53,'name':'a','nodePort':30053},{'port':53,'name':'b','protocol':'UDP','nodePort':30053}]"
            })
    void validServiceHasNoErrors(String spec) {
        assertThat(create(spec)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'externalTrafficPolicy':'Cluster'|spec.externalTrafficPolicy: Invalid value: \"Cluster\": may only be set for externally-accessible services",
                "'type':'NodePort','healthCheckNodePort':30000|spec.healthCheckNodePort: Invalid value: 30000: may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'",
                "'loadBalancerClass':'a'|spec.loadBalancerClass: Forbidden: may only be used when `type` is 'LoadBalancer'",
                "'allocateLoadBalancerNodePorts':false|spec.allocateLoadBalancerNodePorts: Forbidden: may only be used when `type` is 'LoadBalancer'",
                "'loadBalancerSourceRanges':['10.0.0.0/8']|spec.LoadBalancerSourceRanges: Forbidden: may only be used when `type` is 'LoadBalancer'",
                "'trafficDistribution':'Near'|spec.trafficDistribution: Unsupported value: \"Near\": supported values: \"PreferClose\", \"PreferSameNode\", \"PreferSameZone\"",
                "'sessionAffinity':'ClientIP','sessionAffinityConfig':{'clientIP':{'timeoutSeconds':86401}}|spec.sessionAffinityConfig.clientIP.timeoutSeconds: Invalid value: 86401: must be greater than 0 and less than 86400",
                "'type':'ExternalName','externalName':'a.b','ipFamilies':['IPv4']|spec.ipFamilies: Forbidden: may not be set for ExternalName services"
            })
    void errorsUseUpstreamsMessages(String spec, String problem) {
        assertThat(create(spec + ",'ports':[{'port':80}]")).containsExactly(problem);
    }

    @Test
    void nodePortsAreDistinctAndAnyPortMayBeExposed() {
        assertThat(create("'type':'NodePort','ports':[{'port':1,'name':'a','nodePort':30000},"
                        + "{'port':2,'name':'b','nodePort':30000}]"))
                .containsExactly("spec.ports[1].nodePort: Invalid value: 30000: provided port is already allocated");
        assertThat(create("'type':'LoadBalancer','ports':[{'port':10250}]")).isEmpty();
    }

    @Test
    void healthCheckNodePortIsPreserved() {
        String before =
                "'type':'LoadBalancer','externalTrafficPolicy':'Local','healthCheckNodePort':%d,'ports':[{'port':80}]";

        assertThat(ValidationFixture.update(
                        "v1", "services", service(before.formatted(30000)), service(before.formatted(30001))))
                .containsExactly("spec.healthCheckNodePort: Forbidden: field is immutable");
    }
}
