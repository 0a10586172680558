package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.UnsupportedValue;
import io.kvorum.model.argument.ValueCheck;
import io.kvorum.server.config.catalogue.IgnoredSetting;
import io.kvorum.server.config.catalogue.Impact;
import io.kvorum.server.health.ConfigurationCheck;
import io.kvorum.status.UnsupportedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UnsupportedSettingsTest {
    private static final String RESTRICTION = "--kube-apiserver-arg=allow-privileged=false";
    private static final String NAME = "kube-apiserver-arg:allow-privileged";

    @TempDir
    Path dataDir;

    @Test
    void restrictionStopsTheFirstStartWithoutWritingAnything() {
        assertThatThrownBy(() -> start(RESTRICTION)).hasMessageEndingWith("--acknowledge-unsupported=" + NAME);
        assertThat(dataDir).isEmptyDirectory();
    }

    @Test
    void filesThatAnAdministratorProvidesAreNotData() throws IOException {
        for (String file : List.of("server/manifests/a.yaml", "server/tls/server-ca.crt", "agent/images/a.tar")) {
            write(file, "");
        }
        assertThatThrownBy(() -> start(RESTRICTION)).hasMessageContaining(NAME);
    }

    @Test
    void formerAgentIsANewServerButNotANewAgent() throws IOException {
        String restriction = "--kubelet-arg=enable-server=false";
        Supplier<Settings> agent = () -> Settings.merge(
                OptionTable.agent(),
                List.of(restriction),
                Map.of("K3S_DATA_DIR", dataDir.toString()),
                new ConfigurationFiles(dataDir.resolve("none")));
        assertThat(FirstStart.blockingSettings(agent.get())).isNotEmpty();

        write("agent/client-kubelet.crt", "");

        assertThat(FirstStart.blockingSettings(agent.get())).isEmpty();
        assertThatThrownBy(() -> start(RESTRICTION)).hasMessageContaining(NAME);
    }

    @ParameterizedTest
    @ValueSource(strings = {"server/db/state.db", "server/db/etcd/member/wal", "server/token", "server/served"})
    void nodeWithDataStartsAndReports(String file) throws IOException {
        write(file, "");
        assertThat(start(RESTRICTION)).containsExactly(NAME);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kube-apiserver-arg=tls-cipher-suites",
                "kubelet-arg=tls-cipher-suites",
                "kube-scheduler-arg=tls-cipher-suites",
                "etcd-arg=cipher-suites"
            })
    void misspelledCipherSuiteIsReported(String argument) throws IOException {
        write("server/token", "");
        String misspelled = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA348";
        assertThat(start("--" + argument + "=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305," + misspelled))
                .containsExactly(argument.replace('=', ':') + ":" + misspelled);
    }

    @Test
    void restoreOnANewHostStarts() {
        assertThat(start(RESTRICTION, "--cluster-reset", "--cluster-reset-restore-path=a"))
                .containsExactly(NAME);
    }

    @Test
    void acknowledgementMustNameTheKey() {
        assertThat(start(RESTRICTION, "--rootless", "--acknowledge-unsupported=" + NAME))
                .containsExactly("rootless");
        assertThatThrownBy(() -> start(RESTRICTION, "--acknowledge-unsupported=kube-apiserver-arg"))
                .hasMessageContaining(NAME);
    }

    @Test
    void noIgnoredFlagStopsAFirstStart() {
        String[] flags = OptionTable.server().ignored().stream()
                .map(option -> "--" + option.name() + "=true")
                .toArray(String[]::new);
        assertThat(start(flags)).contains("rootless", "docker").doesNotContain("v");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--docker=false",
                "--rootless=false",
                "--kube-proxy-arg=v=2",
                "--kube-apiserver-arg=--allow-privileged",
                "--kube-apiserver-arg=etcd-compaction-interval=300s",
                "--kube-apiserver-arg=authorization-config=",
                "--kubelet-arg=feature-gates=SidecarContainers=true,MemoryQoS=false"
            })
    void harmlessSettingCausesNoWarning(String flag) {
        assertThat(settings(flag).warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"max-pod=5,max-pods", "read-only-prot=0,read-only-port", "feature-gates=NodeSwp=true,NodeSwap"})
    void unknownNameStopsTheFirstStartWithTheNearestSpelling(String argument, String nearest) {
        assertThatThrownBy(() -> start("--kubelet-arg=" + argument))
                .hasMessageContaining("did you mean " + nearest + "?");
    }

    @Test
    void kubeletConfigurationFieldsAreClassified() throws IOException {
        write("agent/etc/kubelet.conf.d/a.conf", """
                maxPods: 5
                authentication: {anonymous: {enabled: false}}
                featureGates: {MemoryQoS: true}
                """);
        assertThat(start()).containsExactly("kubelet-config:featureGates:MemoryQoS");

        write("agent/etc/kubelet.conf.d/b.conf", "enableServer: false");
        assertThatThrownBy(this::start).hasMessageContaining("kubelet-config:enableServer");
    }

    @Test
    void warningsContainNoValues() {
        assertThat(settings(
                                "--vpn-auth=hunter2",
                                "--kubelet-arg=manifest-url-header=a:hunter2",
                                "--etcd-arg=password hunter2")
                        .warnings())
                .hasSize(3)
                .noneMatch(warning -> warning.contains("hunter2"));
    }

    @Test
    void rejectedValuesAreDroppedWithTheArgumentsThatRequireThem() {
        var size = ComponentArgument.of("size", "integer", "").withCheck(ValueCheck.of(Integer::parseInt));
        var unit = ComponentArgument.of("unit", "string", "").checkedBy(values -> {
            if (!values.isSet(size)) {
                throw new UnsupportedValue("it requires size");
            }
        });
        var ports = ComponentArgument.of("ports", "list", "").withCheck(ValueCheck.ofEachItem(Integer::parseInt));
        List<ComponentArgument> declared = List.of(unit, size, ports);
        var option = OptionGroup.ofServer("", Option.Scope.NODE)
                .flag("arg", OptionType.ARGUMENTS)
                .arguments(() -> declared)
                .help("");
        var arguments = new ArgumentList(declared, "");
        List.of("size=big", "unit=m", "ports=1,two,3").forEach(arguments::add);
        var review = new SettingsReview();

        assertThat(review.acceptedArguments(option, arguments)).isEqualTo(Map.of("ports", "1,3"));
        assertThat(review.ignored()).map(IgnoredSetting::name).containsExactly("arg:ports:two", "arg:size", "arg:unit");
        assertThat(review.ignored())
                .map(IgnoredSetting::impact)
                .containsExactly(Impact.RESTRICTING, Impact.RESTRICTING, Impact.UNSUPPORTED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            oidc-signing-algs | +=ES256         | RS256,ES256
            oidc-signing-algs | -=ES256         | ES256,RS256
            oidc-signing-algs | =ES256 =ES384   | ES256,ES384
            oidc-signing-algs | =ES256 -=ES384  | ES384,ES256
            request-timeout   | =1s +=2s        | 2s
            request-timeout   | =1s -=2s        | 1s
            oidc-client-id    | =a+=b           | a+=b
            """)
    void repeatedAndModifiedArgumentsAreCombined(String key, String values, String combined) {
        String[] flags = Stream.concat(
                        Stream.of("oidc-issuer-url=https://issuer.test", "oidc-client-id=shop"),
                        Stream.of(values.split(" ")).map(value -> key + value))
                .map(argument -> "--kube-apiserver-arg=" + argument)
                .toArray(String[]::new);
        assertThat(read(settings(flags)).apiserverArguments()).containsEntry(key, combined);
    }

    @ParameterizedTest
    @CsvSource({
        "kubelet-arg,max-pods,+=many",
        "kubelet-arg,eviction-hard,=unparsable",
        "kube-apiserver-arg,request-timeout,+=soon",
        "etcd-arg,snapshot-count,+=many"
    })
    void invalidCombinationIsAnErrorOfTheConfigurationCheck(String flag, String key, String value) {
        Settings settings =
                settings("--" + flag + "=" + key + value, "--kubelet-arg=eviction-hard=memory.available<1Mi");

        assertThat(new ConfigurationCheck(settings, text -> text)
                        .ofServer(new HostInfo("h1", () -> "10.0.0.1", () -> "id")))
                .filteredOn(ConfigurationCheck.Finding::stopsNode)
                .anyMatch(finding -> finding.detail().contains(key));
    }

    /** Returns the settings that the node publishes. */
    private List<String> start(String... flags) {
        Settings settings = settings(flags);
        ServerConfig config = read(settings);
        FirstStart.check(settings);
        return UnsupportedSettings.parse(config.node().startAnnotations().get(UnsupportedSettings.ANNOTATION));
    }

    private static ServerConfig read(Settings settings) {
        return ServerConfigReader.read(settings, new HostInfo("h1", () -> "10.0.0.1", () -> "id"));
    }

    private Settings settings(String... flags) {
        return Settings.merge(
                OptionTable.server(),
                List.of(flags),
                Map.of("K3S_DATA_DIR", dataDir.toString()),
                new ConfigurationFiles(dataDir.resolve("none")));
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(dataDir.resolve(name).getParent());
        Files.writeString(dataDir.resolve(name), text);
    }
}
