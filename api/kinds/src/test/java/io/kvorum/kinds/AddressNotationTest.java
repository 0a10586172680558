package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.core.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

final class AddressNotationTest {
    private static String service(String fields) {
        return "{'metadata':{'name':'a','namespace':'n'},'spec':{'type':'LoadBalancer','ports':[{'port':80}],%s}}"
                .formatted(fields);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'externalIPs':['10.1.1.1','2001:DB8:0::1']|",
                "'externalIPs':['010.1.1.1']|spec.externalIPs[0]: Invalid value: \"010.1.1.1\": must not have leading 0s",
                "'externalIPs':['::ffff:10.1.1.1']|spec.externalIPs[0]: Invalid value: \"::ffff:10.1.1.1\": must not be an IPv4-mapped IPv6 address",
                "'externalIPs':['here']|spec.externalIPs[0]: Invalid value: \"here\": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)",
                "'loadBalancerSourceRanges':['10.0.0.0/8',' fd00::/64 ']|",
                "'loadBalancerSourceRanges':['10.0.0.0/08']|spec.LoadBalancerSourceRanges[0]: Invalid value: \"10.0.0.0/08\": must not have leading 0s in IP or prefix length",
                "'loadBalancerSourceRanges':['10.0.0.1/8']|spec.LoadBalancerSourceRanges[0]: Invalid value: \"10.0.0.1/8\": must not have bits set beyond the prefix length",
            })
    void rejectsAmbiguousAddressNotation(String fields, String error) {
        if (error == null) {
            assertThat(ValidationFixture.create("v1", "services", service(fields)))
                    .isEmpty();
        } else {
            assertThat(ValidationFixture.create("v1", "services", service(fields)))
                    .containsExactly(error);
        }
    }

    @Test
    void existingAddressesOfAnObjectAreKept() {
        String before = service("'externalIPs':['010.1.1.1']");

        assertThat(ValidationFixture.update(
                        "v1", "services", before, service("'externalIPs':['10.2.2.2','010.1.1.1']")))
                .isEmpty();
        assertThat(ValidationFixture.update("v1", "services", before, service("'externalIPs':['010.1.1.2']")))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "2001:DB8:0:0:1::1, 2001:db8::1:0:0:1",
        "2::0, 2::",
        "fd00:0:1:0:0:0:0:2, fd00:0:1::2",
        "1:0:2:3:4:5:6:7,"
    })
    void nonCanonicalIpv6CausesAWarningWithTheCanonicalForm(String address, String best) {
        ObjectNode service = Tree.object();
        service.putObject("spec").putArray("externalIPs").add(address);

        if (best == null) {
            assertThat(AddressNotation.warnings(new Service(), service)).isEmpty();
        } else {
            assertThat(AddressNotation.warnings(new Service(), service))
                    .containsExactly(
                            "spec.externalIPs[0]: IPv6 address \"%s\" should be in RFC 5952 canonical format (\"%s\")"
                                    .formatted(address, best));
        }
    }
}
