package io.kvorum.kubelet.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistryHostsTest {
    @TempDir
    Path directory;

    private Path file;
    private Path hosts;

    @BeforeEach
    void name() {
        file = directory.resolve("registries.yaml");
        hosts = directory.resolve("certs.d");
    }

    @Test
    void nothingIsChangedWithoutARegistriesFile() throws IOException {
        RegistryHosts none = RegistryHosts.of(file);
        none.writeInto(hosts);
        assertThat(hosts).isEmptyDirectory();
        assertThat(none.credentialsToml()).isEmpty();
    }

    @Test
    void mirrorsAreTriedInOrderBeforeTheRegistry() throws IOException {
        write("""
                mirrors:
                  docker.io:
                    endpoint:
                      - "https://mirror.local:5000"
                      - http://10.0.0.9:5000/v2/proxy
                """);
        assertThat(toml("docker.io")).isEqualTo("""
                # Written at every start from registries.yaml.
                server = "https://registry-1.docker.io"

                [host."https://mirror.local:5000"]
                  capabilities = ["pull", "resolve"]

                [host."http://10.0.0.9:5000/v2/proxy"]
                  capabilities = ["pull", "resolve"]
                  override_path = true
                """);
    }

    @Test
    void otherNodesAreTriedFirstForRegistriesListedUnderMirrors() throws IOException {
        write("""
                mirrors:
                  docker.io:
                  registry.local: {endpoint: ["https://mirror.local"]}
                configs:
                  alone.local: {tls: {insecure_skip_verify: true}}
                """);
        RegistryHosts shared = RegistryHosts.of(file)
                .withOwnMirror(new RegistryHosts.OwnMirror(
                        "https://127.0.0.1:5001", Path.of("/ca"), Path.of("/crt"), Path.of("/key")));

        assertThat(shared.files().get("docker.io")).isEqualTo("""
                # Written at every start from registries.yaml.
                server = "https://registry-1.docker.io"

                [host."https://127.0.0.1:5001"]
                  capabilities = ["pull", "resolve"]
                  ca = ["/ca"]
                  client = [["/crt", "/key"]]
                """);
        assertThat(shared.files().get("registry.local")).containsSubsequence("127.0.0.1:5001", "mirror.local");
        assertThat(shared.files().get("alone.local")).doesNotContain("127.0.0.1:5001");
        assertThat(RegistryHosts.of(file).files().get("docker.io")).doesNotContain("127.0.0.1:5001");
    }

    @Test
    void aRegistryIsNotTriedIfTheDefaultEndpointIsDisabled() throws IOException {
        write("""
                mirrors:
                  docker.io: {endpoint: ["https://mirror.local"]}
                  "*":
                configs:
                  alone.local: {tls: {insecure_skip_verify: true}}
                """);
        RegistryHosts strict = RegistryHosts.of(file).withMirrorsAlone();

        assertThat(strict.files().get("docker.io")).isEqualTo("""
                # Written at every start from registries.yaml.
                server = "https://registry.invalid"
                capabilities = ["push"]

                [host."https://mirror.local"]
                  capabilities = ["pull", "resolve"]
                """);
        assertThat(strict.files().get("_default")).contains("capabilities = [\"push\"]");
        assertThat(strict.files().get("alone.local")).doesNotContain("alone.local");
    }

    @Test
    void aRegistryThatNoMirrorEntryCoversKeepsItsDefaultEndpoint() throws IOException {
        write("""
                mirrors:
                  docker.io: {endpoint: ["https://mirror.local"]}
                configs:
                  alone.local: {tls: {insecure_skip_verify: true}}
                """);

        assertThat(RegistryHosts.of(file).withMirrorsAlone().files().get("alone.local"))
                .contains("server = \"https://alone.local\"")
                .doesNotContain("mirror.local");
    }

    @Test
    void anEntryUnderConfigsDoesNotHideTheWildcardMirror() throws IOException {
        write("""
                mirrors:
                  "*": {endpoint: ["https://mirror.local"]}
                  own.local: {endpoint: ["https://other.local"]}
                  direct.local:
                configs:
                  "*": {tls: {ca_file: /etc/ca.pem}}
                  shop.local: {auth: {username: till, password: secret}}
                  registry-1.docker.io: {auth: {username: till, password: secret}}
                """);
        String mirror = """
                [host."https://mirror.local"]
                  capabilities = ["pull", "resolve"]
                  ca = ["/etc/ca.pem"]
                """;

        assertThat(toml("shop.local")).contains("server = \"https://shop.local\"", mirror);
        assertThat(toml("docker.io")).contains(mirror);
        assertThat(toml("own.local")).doesNotContain("mirror.local");
        assertThat(toml("direct.local")).doesNotContain("mirror.local");
    }

    @Test
    void anEntryUnderConfigsDoesNotHideTheRewriteRulesOfTheWildcard() throws IOException {
        write("""
                mirrors:
                  "*": {endpoint: ["https://mirror.local"], rewrite: {"^shop/(.*)": "proxy/$1"}}
                configs:
                  shop.local: {auth: {username: till, password: secret}}
                """);

        assertThat(List.of(toml("_default"), toml("shop.local")))
                .allMatch(toml -> toml.contains("[host.\"http://127.0.0.1:254/0/0\"]"));
    }

    @Test
    void wildcardRegistryCanHaveAMirror() throws IOException {
        write("""
                mirrors:
                  "*": {endpoint: [mirror.local]}
                """);
        assertThat(toml("_default")).doesNotContain("server").contains("[host.\"https://mirror.local\"]");
    }

    @Test
    void casAndCertificatesAreWrittenUnderTheirHost() throws IOException {
        write("""
                mirrors:
                  registry.local: {endpoint: ["https://mirror.local:5000"]}
                configs:
                  mirror.local:5000:
                    tls: {ca_file: /etc/ca.pem, cert_file: /etc/c.pem, key_file: /etc/k.pem}
                  registry.local:
                    tls: {insecure_skip_verify: true}
                """);
        assertThat(toml("registry.local")).isEqualTo("""
                # Written at every start from registries.yaml.
                server = "https://registry.local"
                skip_verify = true

                [host."https://mirror.local:5000"]
                  capabilities = ["pull", "resolve"]
                  ca = ["/etc/ca.pem"]
                  client = [["/etc/c.pem", "/etc/k.pem"]]
                """);
        assertThat(toml("mirror.local:5000")).contains("ca = [\"/etc/ca.pem\"]");
    }

    @Test
    void credentialsAreWrittenToTheContainerdConfig() throws IOException {
        write("""
                configs:
                  registry.local:
                    auth: {username: till, password: 'se"cret'}
                """);
        RegistryHosts read = RegistryHosts.of(file);
        assertThat(read.credentialsToml()).isEqualTo("""

                [plugins."io.containerd.grpc.v1.cri".registry.configs."registry.local".auth]
                  password = "se\\"cret"
                  username = "till"
                """);
        assertThat(read.files().get("registry.local")).doesNotContain("cret");
    }

    @Test
    void removedRegistryIsCleanedUpAndUnmanagedFilesAreKept() throws IOException {
        write("mirrors: {a.local: {endpoint: [m.local]}}");
        RegistryHosts.of(file).writeInto(hosts);
        Path own = Files.createDirectories(hosts.resolve("own.local")).resolve("hosts.toml");
        Files.writeString(own, "server = \"https://own.local\"\n");

        write("mirrors: {b.local: {endpoint: [m.local]}}");
        RegistryHosts.of(file).writeInto(hosts);

        assertThat(hosts.resolve("a.local")).doesNotExist();
        assertThat(hosts.resolve("b.local/hosts.toml")).exists();
        assertThat(own).exists();
    }

    @Test
    void aRegistryWithoutMirrorsHasTheTableThatOldContainerdsRequire() throws IOException {
        write("configs: {'registry.home:5001': {tls: {insecure_skip_verify: true}}}");
        assertThat(toml("registry.home:5001")).isEqualTo("""
                # Written at every start from registries.yaml.
                server = "https://registry.home:5001"
                skip_verify = true

                [host]
                """);
    }

    @Test
    void wildcardSettingsApplyToRegistriesWithoutTheirOwnSettings() throws IOException {
        write("""
                mirrors:
                  quay.io: {endpoint: ["https://mirror.local"]}
                configs:
                  "*": {tls: {insecure_skip_verify: true}, auth: {username: till, password: x}}
                  strict.local: {tls: {ca_file: /etc/ca.pem}}
                """);
        assertThat(toml("_default")).contains("\nskip_verify = true\n").contains("\n[host]\n");
        assertThat(toml("quay.io")).contains("\nskip_verify = true\n").contains("\n  skip_verify = true\n");
        assertThat(toml("strict.local")).doesNotContain("skip_verify");
        assertThat(RegistryHosts.of(file).credentialsToml())
                .contains("configs.\"mirror.local\".auth]", "configs.\"quay.io\".auth]")
                .doesNotContain("strict.local", "\"*\"");
    }

    @Test
    void passwordsAreKeptVerbatim() throws IOException {
        write("""
                configs:
                  a.local: {auth: {username: 007, password: 12e4567}}
                  b.local: {auth: {username: yes, password: 1_000.50}}
                  c.local: {auth: {username: "null", password: "two\\nlines"}}
                """);
        assertThat(RegistryHosts.of(file).credentialsToml())
                .contains("username = \"007\"", "password = \"12e4567\"")
                .contains("username = \"yes\"", "password = \"1_000.50\"")
                .contains("username = \"null\"", "password = \"two\\u000alines\"");
    }

    @Test
    void aLocalRegistryUsesTlsOnlyIfItHasTlsSettings() throws IOException {
        write("""
                configs:
                  "*": {tls: {insecure_skip_verify: true}}
                  localhost:5000: {auth: {username: a}}
                  localhost:5001: {tls: {insecure_skip_verify: true}}
                """);
        assertThat(toml("localhost:5000")).contains("server = \"http://localhost:5000\"");
        assertThat(toml("localhost:5001")).contains("server = \"https://localhost:5001\"");
    }

    private void write(String yaml) throws IOException {
        Files.writeString(file, yaml);
    }

    private String toml(String name) throws IOException {
        RegistryHosts.of(file).writeInto(hosts);
        return Files.readString(hosts.resolve(name).resolve("hosts.toml"));
    }
}
