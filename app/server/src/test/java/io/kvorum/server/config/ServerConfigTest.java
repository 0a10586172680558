package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.kvorum.controlplane.FailoverProfile;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.model.IpFamily;
import io.kvorum.snapshot.s3.S3Settings;
import io.kvorum.sql.endpoint.DatastoreFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerConfigTest {
    @TempDir
    private Path directory;

    @Test
    void withoutSettingsTheDefaultsAreThoseOfK3s() {
        ServerConfig config = read(List.of(), Map.of());

        assertThat(config.dataDir()).isEqualTo(Path.of("/var/lib/rancher/k3s"));
        assertThat(config.listener().port()).isEqualTo(6443);
        assertThat(config.network().clusterDns()).containsExactly("10.43.0.10");
        assertThat(config.kubeconfig().mode()).isNull();
        assertThat(config.node().name()).isEqualTo("box");
    }

    @Test
    void edgeFailoverIsOnByDefaultAndPreventsNoJoinOfThePreviousRelease() {
        ServerConfig config = read(List.of(), Map.of());

        assertThat(config.cluster().failOver()).isEqualTo(FailoverProfile.DEFAULT);
        assertThat(config.cluster().critical()).doesNotContainKey("edge-failover");
        assertThat(config.site().options().describe())
                .contains(new SiteOptions.Setting("edge-failover", "true", "default"));
        assertThat(read(List.of("--edge-failover"), Map.of()).cluster().failOver())
                .isEqualTo(FailoverProfile.ON);
        assertThat(read(List.of("--edge-failover=false"), Map.of()).cluster().failOver())
                .isEqualTo(FailoverProfile.OFF);
    }

    @Test
    void apiServerCertificateIncludesTheVirtualAddress() {
        ServerConfig config = read(List.of("--virtual-ip", "10.0.0.100", "--tls-san", "edge.local"), Map.of());

        assertThat(config.listener().virtualAddresses()).containsExactly("10.0.0.100");
        assertThat(config.listener().tlsSans()).containsExactly("edge.local", "10.0.0.100");
    }

    @Test
    void virtualIpMustDifferFromTheNodeIpAndRequiresListeningOnAllAddresses() {
        assertThatThrownBy(() -> read(
                        List.of("--node-ip", "10.0.0.1", "--virtual-ip", "10.0.0.1", "--bind-address", "10.0.0.1"),
                        Map.of()))
                .hasMessageContaining("--virtual-ip 10.0.0.1 is this node's own address")
                .hasMessageContaining("remove --bind-address");
        assertThatThrownBy(() ->
                        read(List.of("--virtual-ip", "fd00::7", "--node-external-ip", "192.0.2.7,fd00:0::7"), Map.of()))
                .hasMessageContaining("is this node's own address (--node-external-ip)");
    }

    @Test
    void virtualIpPoolMustContainOnlyUnusedAddresses() {
        assertThat(read(List.of("--virtual-ip-pool", "10.0.0.200-10.0.0.210,10.0.1.0/28"), Map.of())
                        .listener()
                        .servicePool()
                        .contains("10.0.1.5"))
                .isTrue();
        assertThatThrownBy(() -> read(
                        List.of(
                                "--virtual-ip",
                                "10.0.0.2",
                                "--virtual-ip-pool",
                                "10.0.0.0/24",
                                "--node-ip",
                                "10.0.0.1",
                                "--node-external-ip",
                                "10.0.0.3"),
                        Map.of()))
                .hasMessageContaining("contains 10.0.0.1,")
                .hasMessageContaining("contains 10.0.0.2,")
                .hasMessageContaining("contains 10.0.0.3,");
        assertThatThrownBy(() -> read(List.of("--virtual-ip-pool", "shop", "--disable-agent"), Map.of()))
                .hasMessageContaining("not \"shop\"");
    }

    @Test
    void flagOverridesTheFileWhichOverridesAVariable() throws IOException {
        write("config.yaml", "node-name: from-file\ndata-dir: /file\ntls-san: [a, b]\n");

        ServerConfig config = read(
                List.of("--node-name", "from-flag"),
                Map.of("K3S_NODE_NAME", "from-variable", "K3S_DATA_DIR", "/variable", "K3S_TOKEN", "s3cret"));

        assertThat(config.node().name()).isEqualTo("from-flag");
        assertThat(config.dataDir()).isEqualTo(Path.of("/file"));
        assertThat(config.listener().tlsSans()).containsExactly("a", "b");
        assertThat(config.tokens().token()).isEqualTo("s3cret");
    }

    @Test
    void flagHiddenByTheInstallScriptOverridesTheFile() throws IOException {
        write("config.yaml", "token: from-file\nagent-token: from-file\n");
        Map<String, String> variables = Map.of("K3S_TOKEN", "given", "K3S_AGENT_TOKEN", "variable");

        assertThat(read(List.of(), variables).tokens().token()).isEqualTo("from-file");

        Map<String, String> installed = new HashMap<>(variables);
        installed.put("KVORUM_HIDDEN_FLAGS", "token,datastore-endpoint");
        assertThat(read(List.of(), installed).tokens().token()).isEqualTo("given");
        assertThat(read(List.of(), installed).tokens().agentToken()).isEqualTo("from-file");
    }

    @Test
    void notificationUrlsComeFromEverySourceAndAreNeverShown() throws IOException {
        Map<String, String> variables = Map.of("KVORUM_NOTIFY_URL", "https://a/hush,1 slack=https://b/hush");
        ServerConfig ofVariable = read(List.of(), variables);
        write("config.yaml", "notify-url: [ntfy=https://a/hush]\nheartbeat-url: https://b/hush\n");
        ServerConfig ofFile = read(List.of(), variables);
        ServerConfig ofFlags =
                read(List.of("--notify-url=alertmanager=http://hush", "--notify-url", "http://hush"), variables);

        assertThat(ofVariable.notifications().receivers()).hasToString("[notify-url 1 (json), notify-url 2 (slack)]");
        assertThat(ofFile.notifications().receivers()).hasToString("[notify-url 1 (ntfy), heartbeat-url]");
        assertThat(ofFlags.notifications().receivers())
                .hasToString("[notify-url 1 (alertmanager), notify-url 2 (json), heartbeat-url]");
        assertThat(ofFlags.toString()).contains("--notify-url").doesNotContain("hush");
        assertThatThrownBy(() -> read(List.of("--notify-url=teams=https://hush", "--heartbeat-url=hush"), Map.of()))
                .hasMessageContainingAll("value 1 of --notify-url must be", "--heartbeat-url must be")
                .hasMessageNotContaining("hush");
    }

    @Test
    void withNodeIdAppendsTheIdToTheNodeName() {
        assertThat(read(List.of("--with-node-id"), Map.of()).node().name()).isEqualTo("box-0123abcd");
        assertThat(read(List.of("--with-node-id", "--node-name", "shop"), Map.of())
                        .node()
                        .name())
                .isEqualTo("shop-0123abcd");
    }

    @Test
    void nodeMayHaveExternalAddresses() {
        ServerConfig config = read(List.of("--node-external-ip", "198.51.100.7,2001:db8::7"), Map.of());

        assertThat(config.node().address()).isEqualTo("192.0.2.7");
        assertThat(config.node().externalAddresses()).containsExactly("198.51.100.7", "2001:db8::7");
        assertThatThrownBy(() -> read(List.of("--node-external-ip", "outside"), Map.of()))
                .hasMessageContaining("--node-external-ip must be an IP address, not \"outside\"");
    }

    @Test
    void nodeIpOverridesTheFlannelInterfaceAndAMissingInterfaceIsAnError() {
        assertThat(read(List.of("--flannel-iface", "eth1", "--node-ip", "10.9.0.7"), Map.of())
                        .node()
                        .address())
                .isEqualTo("10.9.0.7");
        var withoutAddress = new HostInfo("box", (IpFamily _) -> Optional.empty(), () -> "0123abcd");
        assertThatThrownBy(() ->
                        ServerConfigReader.read(settings(List.of("--flannel-iface", "eth9"), Map.of()), withoutAddress))
                .hasMessageContaining("--flannel-iface eth9: this host has no such network interface");
    }

    @Test
    void dropInFilesReplaceValuesAndPlusAppends() throws IOException {
        write("config.yaml", "tls-san: [a]\nnode-label: [x=1]\n");
        write("config.yaml.d/10.yaml", "tls-san+: [b]\nnode-label: [y=2]\n");

        ServerConfig config = read(List.of(), Map.of());

        assertThat(config.listener().tlsSans()).containsExactly("a", "b");
        assertThat(config.node().labels()).containsExactly("y=2");
    }

    @Test
    void allErrorsAreReportedTogetherWithSpellingSuggestions() {
        ConfigurationProblems problems = catchThrowableOfType(
                ConfigurationProblems.class,
                () -> read(
                        List.of(
                                "--tls-sam",
                                "x",
                                "--https-listen-port",
                                "70000",
                                "--write-kubeconfig-mode=9",
                                "--etcd-arg",
                                "=quota"),
                        Map.of()));

        assertThat(problems.problems())
                .anySatisfy(text -> assertThat(text).contains("--tls-sam").contains("did you mean --tls-san?"))
                .anySatisfy(
                        text -> assertThat(text).contains("--https-listen-port").contains("70000"))
                .anySatisfy(text -> assertThat(text).contains("--write-kubeconfig-mode"))
                .anySatisfy(text -> assertThat(text).contains("--etcd-arg").contains("key=value"))
                .hasSize(4);
    }

    @Test
    void anOctalModeBecomesPermissions() {
        assertThat(read(List.of("--write-kubeconfig-mode", "644"), Map.of())
                        .kubeconfig()
                        .mode())
                .isEqualTo("rw-r--r--");
    }

    @Test
    void argumentsKeepTheirCommasAndMayCarryDashes() {
        ServerConfig config = read(
                List.of("--kube-apiserver-arg=--feature-gates=A=true,B=false", "--etcd-arg", "quota-backend-bytes=1"),
                Map.of());

        assertThat(config.apiserverArguments()).containsEntry("feature-gates", "A=true,B=false");
        assertThat(config.etcdArguments()).containsEntry("quota-backend-bytes", "1");
    }

    @Test
    void lastValueOfARepeatedArgumentAppliesUnlessItIsAList() {
        ServerConfig config = read(
                List.of(
                        "--kube-apiserver-arg=oidc-required-claim=hd=a,b",
                        "--kube-apiserver-arg=oidc-required-claim=level=high",
                        "--kube-apiserver-arg=oidc-client-id=one",
                        "--kube-apiserver-arg=oidc-client-id=two"),
                Map.of());

        assertThat(config.apiserverArguments())
                .containsEntry("oidc-required-claim", "hd=a,b\nlevel=high")
                .containsEntry("oidc-client-id", "two");
    }

    @Test
    void restrictedNodeLabelIsReported() {
        assertThatThrownBy(() -> read(List.of("--node-label", "node-role.kubernetes.io/control=yes"), Map.of()))
                .isInstanceOf(ConfigurationProblems.class)
                .hasMessageContaining(
                        "--node-label node-role.kubernetes.io/control=yes: a node may not set this label on itself")
                .hasMessageContaining("kubectl label node box node-role.kubernetes.io/control=yes");
        assertThat(read(List.of("--node-label", "topology.kubernetes.io/zone=cellar,shop.example/till=1"), Map.of())
                        .node()
                        .labels())
                .hasSize(2);
    }

    @Test
    void anArgumentWithoutAValueIsTrue() {
        assertThat(read(List.of("--kube-apiserver-arg", "enable-aggregator-routing"), Map.of())
                        .apiserverArguments())
                .containsEntry("enable-aggregator-routing", "true");
    }

    @Test
    void unknownKeyInAFileIsAWarningAndInvalidYamlAnError() throws IOException {
        write("config.yaml", "node-nam: x\n");
        assertThat(settings(List.of(), Map.of()).warnings())
                .singleElement()
                .asString()
                .contains("node-nam")
                .contains("did you mean node-name?");

        write("config.yaml", "a: [unclosed\n");
        assertThatThrownBy(() -> read(List.of(), Map.of()))
                .isInstanceOf(ConfigurationProblems.class)
                .hasMessageContaining("not valid YAML");
    }

    @Test
    void apiServerArgumentsOfTheK3sHardeningGuideAreSupported() throws IOException {
        write("config.yaml", """
                kube-apiserver-arg:
                  - "enable-admission-plugins=NodeRestriction"
                  - 'admission-control-config-file=/var/lib/rancher/k3s/server/psa.yaml'
                  - 'audit-log-path=/var/lib/rancher/k3s/server/logs/audit.log'
                  - 'audit-policy-file=/var/lib/rancher/k3s/server/audit.yaml'
                  - 'audit-log-maxage=30'
                  - 'audit-log-maxbackup=10'
                  - 'audit-log-maxsize=100'
                  - 'request-timeout=300s'
                  - 'service-account-lookup=true'
                  - 'service-account-extend-token-expiration=false'
                """);

        assertThat(settings(List.of(), Map.of()).warnings()).isEmpty();
        assertThat(read(List.of(), Map.of()).apiserverArguments())
                .containsEntry("audit-log-path", "/var/lib/rancher/k3s/server/logs/audit.log");
    }

    @Test
    void disablingAnUnknownComponentCausesNoWarning() {
        assertThat(settings(
                                List.of(
                                        "--disable",
                                        "traefik,servicelb",
                                        "--disable=metrics-server",
                                        "--disable-network-policy",
                                        "--disable-helm-controller"),
                                Map.of())
                        .warnings())
                .isEmpty();
    }

    @Test
    void datastoreIsConfiguredByK3sEnvironmentVariables() {
        ServerConfig config = read(
                List.of(),
                Map.of(
                        "K3S_DATASTORE_ENDPOINT", "mysql://user:pass@tcp(db:3306)/k3s",
                        "K3S_DATASTORE_CAFILE", "/ca.crt",
                        "K3S_DATASTORE_CERTFILE", "/client.crt",
                        "K3S_DATASTORE_KEYFILE", "/client.key"));

        assertThat(config.datastore())
                .isEqualTo(new DatastoreFlags(
                        "mysql://user:pass@tcp(db:3306)/k3s", "/ca.crt", "/client.crt", "/client.key"));
        assertThat(config.toString()).doesNotContain("pass@");
    }

    @Test
    void nodeNameMayContainUppercaseLetters() {
        assertThat(read(List.of("--node-name", "Server-1"), Map.of()).node().name())
                .isEqualTo("server-1");
    }

    @Test
    void toStringHidesSecrets() {
        assertThat(read(
                                List.of("--token", "s3cret", "--etcd-s3", "--etcd-s3-bucket=b"),
                                Map.of("AWS_ACCESS_KEY_ID", "s3cret", "AWS_SECRET_ACCESS_KEY", "s3cret"))
                        .toString())
                .doesNotContain("s3cret");
    }

    @Test
    void s3CredentialsComeFromAwsVariables() {
        ServerConfig config = read(
                List.of("--etcd-s3", "--etcd-s3-bucket=b", "--etcd-s3-folder=/edge/", "--etcd-s3-timeout=90s"),
                Map.of("AWS_ACCESS_KEY_ID", "key", "AWS_SECRET_ACCESS_KEY", "hidden", "AWS_SESSION_TOKEN", "session"));

        S3Settings settings = config.snapshots().s3().settings();
        assertThat(config.snapshots().isForS3()).isTrue();
        assertThat(settings.credentials()).contains(new S3Settings.Credentials("key", "hidden", "session"));
        assertThat(settings.place()).isEqualTo(new S3Settings.Place("b", "us-east-1", "edge"));
        assertThat(settings.timeout()).isEqualTo(Duration.ofSeconds(90));
    }

    @Test
    void s3UsesTheProxyFromTheEnvironment() {
        Map<String, String> environment =
                Map.of("HTTPS_PROXY", "http://shop:s3cret@proxy.example:3128", "NO_PROXY", "10.0.0.0/8,192.168.0.0/16");

        assertThat(route(List.of("--etcd-s3-endpoint=minio.example"), environment))
                .isEqualTo("minio.example through the proxy proxy.example:3128");
        assertThat(route(List.of("--etcd-s3-endpoint=192.168.1.20:9000"), environment))
                .isEqualTo("192.168.1.20:9000");
        assertThat(route(List.of("--etcd-s3-endpoint=192.168.1.20:9000", "--etcd-s3-proxy=own:8080"), environment))
                .isEqualTo("192.168.1.20:9000 through the proxy own:8080");
    }

    private String route(List<String> arguments, Map<String, String> environment) {
        List<String> all = new ArrayList<>(List.of("--etcd-s3", "--etcd-s3-bucket=b"));
        all.addAll(arguments);
        return read(all, environment).snapshots().s3().settings().connection().route();
    }

    @Test
    void bucketIsRequiredUnlessASecretProvidesIt() {
        assertThatThrownBy(() -> read(List.of("--etcd-s3"), Map.of()))
                .isInstanceOf(ConfigurationProblems.class)
                .hasMessageContaining("--etcd-s3-bucket");
        assertThat(read(List.of("--etcd-s3", "--etcd-s3-config-secret=s3"), Map.of())
                        .snapshots()
                        .s3()
                        .secret())
                .contains("s3");
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private Settings settings(List<String> arguments, Map<String, String> environment) {
        return Settings.merge(
                OptionTable.server(), arguments, environment, new ConfigurationFiles(directory.resolve("config.yaml")));
    }

    private ServerConfig read(List<String> arguments, Map<String, String> environment) {
        return ServerConfigReader.read(
                settings(arguments, environment), new HostInfo("box", _ -> Optional.of("192.0.2.7"), () -> "0123abcd"));
    }

    @Test
    void emptyOptionIsUnset() throws IOException {
        Path file =
                Files.writeString(directory.resolve("empty.yaml"), "token: \"\"\ndata-dir: ''\nkubelet-arg: ['']\n");

        ServerConfig config = read(List.of("--config", file.toString(), "--node-name="), Map.of());

        assertThat(config.tokens().token()).isNull();
        assertThat(config.dataDir()).isEqualTo(Path.of("/var/lib/rancher/k3s"));
        assertThat(config.node().name()).isEqualTo("box");
    }

    @Test
    void k3sAliasesAreAccepted() {
        List<String> flags = List.of(
                "--kube-controller-arg=node-cidr-mask-size=22",
                "--kube-cloud-controller-arg=v=2",
                "--etcd-snapshot-reconcile-interval=10m",
                "--write-kubeconfig-name=shop");

        assertThat(settings(flags, Map.of()).list(ServerOptions.KUBE_CONTROLLER_MANAGER_ARG))
                .containsExactly("node-cidr-mask-size=22");
        assertThat(read(flags, Map.of()).listener().port()).isEqualTo(6443);
    }

    @Test
    void theNodePortRangeMayBeAnArgumentOfTheApiServer() {
        assertThat(read(List.of("--kube-apiserver-arg=service-node-port-range=1000-32767"), Map.of())
                        .network())
                .isEqualTo(read(List.of("--service-node-port-range=1000-32767"), Map.of())
                        .network());
        assertThatThrownBy(() -> read(List.of("--kube-apiserver-arg=service-node-port-range=80"), Map.of()))
                .hasMessageContaining("must be a range");
    }

    @ParameterizedTest
    @CsvSource({"0-39999, 1, 39999", "30000+1000, 30000, 31000", "0+80, 1, 80"})
    void nodePortRangeHasUpstreamsForms(String range, int first, int last) {
        var network =
                read(List.of("--service-node-port-range=" + range), Map.of()).network();

        assertThat(List.of(network.firstNodePort(), network.lastNodePort())).containsExactly(first, last);
    }

    @ParameterizedTest
    @CsvSource({"0-0", "2-1", "65000+1000", "1+2147483647", "1-2+3"})
    void emptyOrOversizedNodePortRangeIsRejected(String range) {
        assertThatThrownBy(() -> read(List.of("--service-node-port-range=" + range), Map.of()))
                .hasMessageContaining("must be a range");
    }

    @Test
    void datastoreEndpointEtcdSelectsEmbeddedEtcd() {
        ServerConfig config = read(List.of("--datastore-endpoint=etcd", "--data-dir=" + directory), Map.of());

        assertThat(SelectedDatastore.of(config.datastoreSettings())).isEmpty();
    }

    @Test
    void onlyAnotherDnsServerMayBeOutsideTheServiceCidr() {
        assertThat(read(List.of("--cluster-dns=192.0.2.53", "--disable=coredns"), Map.of())
                        .network()
                        .clusterDns())
                .containsExactly("192.0.2.53");
        assertThatThrownBy(() -> read(List.of("--cluster-dns=192.0.2.53"), Map.of()))
                .hasMessageContaining("must be inside --service-cidr");
    }

    @Test
    void invalidBackupSettingsAreReportedTogether() {
        assertThatThrownBy(() -> read(
                        List.of(
                                "--backup-target=usb",
                                "--backup-target=s3",
                                "--backup-bandwidth-limit=5",
                                "--backup-timeout=100h"),
                        Map.of()))
                .hasMessageContainingAll("an absolute path", "bucket", "at least 64", "at most 48h");
    }
}
