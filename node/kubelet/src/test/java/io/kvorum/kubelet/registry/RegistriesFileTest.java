package io.kvorum.kubelet.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistriesFileTest {
    @TempDir
    Path directory;

    @Test
    void aBadEndpointIsReportedWithFileLineAndKeyAndTheOthersApply() throws IOException {
        RegistriesFile.Reading read = read("""
                mirrors:
                  docker.io:
                    endpoint:
                      - "http://192.0.2.10:5000"
                      - "not a url"
                """);
        assertThat(read.registries().mirrors())
                .containsEntry("docker.io", List.of(URI.create("http://192.0.2.10:5000")));
        assertThat(read.warnings())
                .containsExactly(directory.resolve("registries.yaml")
                        + " line 3: mirrors.docker.io.endpoint \"not a url\" is ignored: an endpoint must be a URL such as"
                        + " https://registry.local:5000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'^(.*)': 'hub/cache/$1'",
                "'(.*)': 'hub/cache/${1}'",
                "'^(.+)$': 'hub/cache/$1'",
                "'^(.*)$': '/hub/cache/$1'",
                "'(^.+$)': 'hub/cache/$1'"
            })
    void rewriteThatAddsAPrefixBecomesPartOfTheEndpoints(String rule) throws IOException {
        RegistriesFile.Reading read =
                read("mirrors: {docker.io: {rewrite: {%s}, endpoint: ['https://a:5000/', 'http://b/api/v2']}}"
                        .formatted(rule));

        assertThat(read.registries().mirrors().get("docker.io"))
                .containsExactly(URI.create("https://a:5000/v2/hub/cache"), URI.create("http://b/api/v2/hub/cache"));
        assertThat(read.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            '^rancher/(.*)': 'proxy/rancher/$1'        | rancher/pause | proxy/rancher/pause
            '^rancher/(.*)': 'proxy/rancher/$1'        | library/nginx | library/nginx
            '(.*)': '${1}_x'                           | a/b           | a/b_x
            '^(?P<team>.*)/(.*)': '$team-$2$1x'        | a/b           | a-b
            '^x/': 'first/', '^.*/': 'second/', a: b   | y/a           | second/a
            """)
    void otherRewritesRedirect(String rules, String name, String rewritten) throws IOException {
        Registries registries = read("mirrors: {docker.io: {endpoint: [a, 'b/api'], rewrite: {%s}}}".formatted(rules))
                .registries();

        assertThat(new RegistryHosts(registries).files().get("docker.io"))
                .contains("[host.\"http://127.0.0.1:254/0/1\"]");
        assertThat(new RewriteRedirector(registries).target("/0/1/" + name + "/manifests/1"))
                .hasValue("https://b/api/" + rewritten + "/manifests/1");
    }

    @Test
    void theSettingsUnderSeveralNamesOfDockerHubAreMerged() throws IOException {
        Registries.Access hub =
                read("configs: {docker.io: {auth: {username: a, password: b}}, registry-1.docker.io: {tls: {insecure_skip_verify: true}}}")
                        .registries()
                        .access()
                        .get("docker.io");

        assertThat(hub.credentials()).isPresent();
        assertThat(hub.skipsVerification()).isTrue();
    }

    @Test
    void invalidRewriteIsRejected() {
        assertThatThrownBy(() -> read("mirrors: {docker.io: {endpoint: [a], rewrite: {'(a': b}}}"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContainingAll("registries.yaml line 1", "is not a valid regular expression");
    }

    /** containerd rejects a file with a duplicate endpoint. */
    @Test
    void aDuplicateEndpointIsUsedOnce() throws IOException {
        RegistriesFile.Reading read = read("""
                mirrors:
                  docker.io:
                    endpoint:
                      - "http://192.0.2.10:5000"
                      - "http://192.0.2.10:5000"
                """);
        assertThat(read.registries().mirrors())
                .containsEntry("docker.io", List.of(URI.create("http://192.0.2.10:5000")));
    }

    @Test
    void anInvalidRegistryNameIsIgnoredWithASuggestion() throws IOException {
        RegistriesFile.Reading read = read("""
                mirrors:
                  docker.io/library: {endpoint: [m.local]}
                  ../../x: {endpoint: [m.local]}
                  https://192.0.2.10:5001: {endpoint: [m.local]}
                configs:
                  good.local: {auth: {username: a, password: b}}
                """);
        assertThat(read.registries().names()).containsExactly("good.local");
        assertThat(read.warnings()).hasSize(3);
        assertThat(read.warnings().getFirst()).contains("line 2", "such as \"docker.io\"");
        assertThat(read.warnings().getLast()).contains("line 4", "such as \"192.0.2.10:5001\"");
    }

    /** K3s's documentation configures Docker Hub this way, and says that its wildcard example does not cover it. */
    @Test
    void aMirrorUrlIsAcceptedForItsHost() throws IOException {
        RegistriesFile.Reading read = read("""
                mirrors:
                  docker.io:
                    endpoint:
                      - "https://index.docker.io/v2"
                configs:
                  "https://index.docker.io/v2":
                    auth:
                      username: shop
                      password: secret
                  quay.io:
                  "*":
                    tls:
                      insecure_skip_verify: true
                """);

        assertThat(read.warnings()).isEmpty();
        assertThat(read.registries().accessTo("index.docker.io").orElseThrow().credentials())
                .hasValueSatisfying(each -> assertThat(each.user()).isEqualTo("shop"));
        assertThat(read.registries().accessTo("quay.io").orElseThrow().skipsVerification())
                .isFalse();
        assertThat(read.registries().accessTo("other.local").orElseThrow().skipsVerification())
                .isTrue();
    }

    @Test
    void aDuplicateSectionIsMerged() throws IOException {
        RegistriesFile.Reading read = read("""
                mirrors:
                  docker.io: {endpoint: ["http://192.0.2.10:5000"]}
                mirrors:
                  quay.io: {endpoint: ["http://192.0.2.10:5000"]}
                """);
        assertThat(read.registries().names()).containsExactly("docker.io", "quay.io");
        assertThat(read.warnings()).singleElement().asString().contains("line 3: mirrors appears twice");
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "on", "True", "'true'", "y"})
    void commonSpellingsOfTrueAreAccepted(String word) throws IOException {
        RegistriesFile.Reading read = read("configs: {a: {tls: {insecure_skip_verify: " + word + "}}}");
        assertThat(read.registries().access().get("a").skipsVerification()).isTrue();
        assertThat(read.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mirrors: [a]",
                "mirrors: {a: {endpoint: ['ftp://x']}}",
                "configs: {a: {tls: {cert_file: x}}}",
                "configs: {a: {tls: {insecure_skip_verify: maybe}}}",
                "configs: {a: {user: x}}",
                "rewrites: {}",
                "mirrors: {a: {",
                "\tmirrors: {}",
                "just text",
            })
    void invalidEntriesAreAllReportedWithoutFailing(String yaml) throws IOException {
        assertThat(read(yaml).warnings())
                .singleElement()
                .asString()
                .startsWith(directory.resolve("registries.yaml") + " ")
                .contains("line 1");
    }

    @Test
    void yamlAnchorsAreResolved() throws IOException {
        RegistriesFile.Reading read = read("""
                configs:
                  a.local: &usual
                    auth: {username: till, password: x}
                    tls: {insecure_skip_verify: true}
                  b.local:
                    <<: *usual
                    tls: {insecure_skip_verify: false}
                """);
        Registries.Access merged = read.registries().access().get("b.local");
        assertThat(merged.credentials()).isPresent();
        assertThat(merged.skipsVerification()).isFalse();
    }

    private RegistriesFile.Reading read(String yaml) throws IOException {
        return RegistriesFile.read(Files.writeString(directory.resolve("registries.yaml"), yaml));
    }
}
