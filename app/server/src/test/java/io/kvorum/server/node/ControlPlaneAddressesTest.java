package io.kvorum.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControlPlaneAddressesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "postgres://user:a,b@db/k3s?sslmode=disable|db:5432",
                "mysql://user:pass@tcp(10.0.0.5:3307)/k3s|10.0.0.5:3307",
                "https://a:2379,https://b:4001|a:2379 b:4001",
                "mysql://user@unix(/run/mysql)/k3s|''",
                "postgres://|''",
                "sqlite:///state.db|''",
                "''|''"
            })
    void findsTheHostsOfADatastore(String endpoint, String hosts) {
        assertThat(ControlPlaneAddresses.datastore(endpoint)
                        .map(host -> host.getHostString() + ":" + host.getPort())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(hosts);
    }
}
