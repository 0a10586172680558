package io.kvorum.snapshot.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests proxy selection against the behavior of Go's {@code golang.org/x/net/http/httpproxy}. */
class ProxyRulesTest {
    private static final Map<String, String> BOTH =
            Map.of("HTTPS_PROXY", "http://secure:3128", "HTTP_PROXY", "http://plain:3128");

    @Test
    void eachUrlSchemeHasItsOwnProxyVariable() {
        assertThat(proxy("https://s3.example", BOTH)).contains("secure:3128");
        assertThat(proxy("http://s3.example", BOTH)).contains("plain:3128");
        assertThat(proxy("https://s3.example", Map.of("HTTP_PROXY", "http://plain:3128")))
                .isEmpty();
        assertThat(proxy("https://s3.example", Map.of("https_proxy", "small:1")))
                .contains("small:1");
        assertThat(proxy("https://s3.example", Map.of("HTTPS_PROXY", "", "https_proxy", "small:1")))
                .contains("small:1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://192.168.1.20:9000  | 127.0.0.0/8,10.0.0.0/8,172.16.0.0/12,192.168.0.0/16 | true
            https://172.32.0.1:9000    | 10.0.0.0/8, 172.16.0.0/12                           | false
            https://192.168.1.20:9000  | 192.168.1.20                                        | true
            https://192.168.1.20:9000  | 192.168.1.20:9000                                   | true
            https://192.168.1.20:9000  | 192.168.1.20:443                                    | false
            https://192.168.1.20:9000  | 192.168.1                                           | false
            https://[fd00::20]:9000    | fd00::/8                                            | true
            https://[fd00::20]:9000    | fd00::20                                            | true
            https://[fd00::20]:9000    | [fd00::20]:9000                                     | true
            https://[fd00::20]:9000    | 0.0.0.0/0                                           | false
            https://minio.Corp.example | corp.example                                        | true
            https://corp.example       | corp.example                                        | true
            https://mycorp.example     | corp.example                                        | false
            https://corp.example       | .corp.example                                       | false
            https://minio.corp.example | .corp.example                                       | true
            https://minio.corp.example | *.corp.example                                      | true
            https://minio.corp.example | corp.example:443                                    | true
            https://minio.corp.example | corp.example:9000                                   | false
            https://minio.corp.example | other,*                                             | true
            https://minio.corp.example | '10.0.0.0/99,/8,:80,.,,'                            | false
            https://localhost:9000     | ''                                                  | true
            https://127.0.0.9:9000     | ''                                                  | true
            """)
    void hostsInNoProxyBypassTheProxy(String target, String list, boolean isDirect) {
        Map<String, String> environment = Map.of("HTTPS_PROXY", "proxy", "NO_PROXY", list);

        assertThat(proxy(target, environment).isEmpty()).isEqualTo(isDirect);
    }

    @Test
    void configuredProxyAppliesToAllHosts() {
        var rules = new ProxyRules("http://own:8080", Map.of("HTTPS_PROXY", "other:1", "NO_PROXY", "*"));

        assertThat(rules.forTarget(URI.create("https://localhost")))
                .map(Object::toString)
                .contains("own:8080");
    }

    @Test
    void proxyAddressMayHaveCredentialsAndOmitThePort() {
        ProxyAddress address = ProxyAddress.parse("http://shop%40site:a+b%25:c@[fd00::1]", "it");

        assertThat(address.credentials()).contains(new ProxyAddress.Credentials("shop@site", "a+b%:c"));
        assertThat(address.host()).isEqualTo("fd00::1");
        assertThat(address.port()).isEqualTo(80);
        assertThat(address.toString()).doesNotContain("a+b");
        assertThat(address.credentials().toString()).doesNotContain("a+b");
        assertThat(ProxyAddress.parse("socks5://proxy", "it").proxy().type()).isEqualTo(Proxy.Type.SOCKS);
        assertThat(ProxyAddress.parse("socks5://proxy", "it").port()).isEqualTo(1080);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://user:s3cret@proxy",
                "http://user:s3cret%@proxy",
                "http://user:s3cret@proxy:99999",
                "user:s3cret",
                "http://"
            })
    void invalidProxyAddressIsRejectedWithoutRevealingThePassword(String text) {
        assertThatThrownBy(() -> new ProxyRules(text, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--etcd-s3-proxy must be")
                .hasMessageNotContaining("s3cret");
        var rules = new ProxyRules("", Map.of("HTTPS_PROXY", text, "NO_PROXY", "10.0.0.0/8"));
        assertThat(rules.forTarget(URI.create("https://10.0.0.1"))).isEmpty();
        assertThatThrownBy(() -> rules.forTarget(URI.create("https://s3.example")))
                .hasMessageContaining("HTTPS_PROXY must be");
    }

    private static Optional<String> proxy(String target, Map<String, String> environment) {
        return new ProxyRules("", environment).forTarget(URI.create(target)).map(ProxyAddress::toString);
    }
}
