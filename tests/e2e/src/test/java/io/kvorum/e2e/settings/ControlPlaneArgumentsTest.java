package io.kvorum.e2e.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One server that listens on a second address, with arguments for etcd, the controller manager and the scheduler. */
@Tag("settings")
class ControlPlaneArgumentsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String ETCD_TLS = "/var/lib/rancher/k3s/server/tls/etcd/";

    @RegisterExtension
    private static final Lab lab = new Lab("args", "10.94.57", 1);

    private static String bound() {
        return lab.subnet() + ".77";
    }

    @BeforeAll
    static void start() throws IOException {
        sh("mkdir -p /etc/rancher/k3s && ip address add " + bound() + "/32 dev lo");
        Files.writeString(lab.path("h1", "/etc/rancher/k3s/config.yaml"), """
                bind-address: %s
                write-kubeconfig-name: "shop: 1"
                datastore-endpoint: etcd
                etcd-snapshot-retention: 0
                service-node-port-range: 31000+9
                disable: [traefik]
                disable-cloud-controller: true
                etcd-arg:
                - listen-client-urls=https://127.0.0.1:2379,https://192.0.2.1:2379
                - listen-metrics-urls=http://0.0.0.0:2382
                - client-crl-file=/etc/rancher/k3s/clients.crl
                kube-controller-manager-arg: [terminated-pod-gc-threshold=1, controllers+=-deployment]
                kubelet-arg: [healthz-bind-address=192.0.2.1]
                kube-apiserver-arg: [event-ttl=5s]
                kube-scheduler-arg: [config=/etc/rancher/k3s/scheduler.yaml]
                """.formatted(bound()));
        Files.writeString(lab.path("h1", "/etc/rancher/k3s/scheduler.yaml"), """
                apiVersion: kubescheduler.config.k8s.io/v1
                kind: KubeSchedulerConfiguration
                profiles: [{schedulerName: default-scheduler}, {schedulerName: batch}]
                """);
        sh("""
                mkdir -p /var/lib/rancher/credentialprovider && : >/var/lib/rancher/credentialprovider/config.yaml
                cd /etc/rancher/k3s && : >index
                printf '[ca]\\ndefault_ca=ca\\ndatabase=index\\ndefault_md=sha256\\ndefault_crl_days=1\\n' >ca.conf
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=other -keyout ca.key -out ca.crt
                openssl ca -config ca.conf -cert ca.crt -keyfile ca.key -gencrl -out clients.crl
                """);
        OneServer.on(lab).start();
        await("the server", () -> lab.log("h1", "kvorum").contains("the server is ready"));
    }

    @Test
    void clientsFollowTheBindAddress() {
        assertThat(kubectl("config view")).contains("https://" + bound() + ":6443", "shop: 1");
        assertThat(kubectl("get endpointslice kubernetes")).contains(bound());
        assertThat(k3s("token create")).startsWith("K10");
        assertThat(k3s("status || true")).contains("h1", "etcd");
        assertThat(isOpen(lab.address("h1"), 6443)).isFalse();
    }

    @Test
    void statusNamesWhatCouldNotBeApplied() {
        for (String name : List.of("etcd-listener", "kubelet-listener", "image-credential-provider-config")) {
            await(name, () -> k3s("status || true").contains(name));
        }
    }

    @Test
    void eventsExpireAfterTheirTtl() {
        kubectl("""
                create -f - <<END
                {apiVersion: v1, kind: Event, metadata: {name: brief}, involvedObject: {kind: Pod, namespace: default, name: a}}
                END
                """);

        await("the expiry", () -> kubectl("get event brief --ignore-not-found").isEmpty());
    }

    @Test
    void retentionOfZeroKeepsSnapshots() {
        k3s("etcd-snapshot save --name kept");
        k3s("etcd-snapshot prune --name kept");

        assertThat(sh("ls /var/lib/rancher/k3s/server/db/snapshots")).contains("kept-h1");
    }

    @Test
    void etcdListensOnlyOnItsUrls() {
        assertThat(isOpen("127.0.0.1", 2379)).isTrue();
        assertThat(isOpen(lab.address("h1"), 2379)).isFalse();
        assertThat(isOpen("127.0.0.1", 2381)).isFalse();
        assertThat(sh("curl -sf http://" + lab.address("h1") + ":2382/metrics")).contains("etcd_server_has_leader");
    }

    @Test
    void etcdRejectsARevokedCertificate() {
        String request = "cd " + ETCD_TLS
                + "; curl -s --cacert server-ca.crt --cert client.crt --key client.key https://127.0.0.1:2379/version || echo rejected";
        assertThat(sh(request)).contains("etcdserver");

        String ca = "openssl ca -config ca.conf -cert %1$sserver-ca.crt -keyfile %1$sserver-ca.key".formatted(ETCD_TLS);
        sh("cd /etc/rancher/k3s; %1$s -revoke %2$sclient.crt; %1$s -gencrl -out clients.crl".formatted(ca, ETCD_TLS));

        assertThat(sh(request)).contains("rejected");
    }

    @Test
    void podsOfASecondProfileRunAndAreCollectedWhileDeploymentsAreDisabled() {
        kubectl("create deployment idle --image=busybox:1");
        for (String name : List.of("one", "two")) {
            kubectl(
                    "run " + name
                            + " --image=busybox:1 --restart=Never --overrides='{\"spec\":{\"schedulerName\":\"batch\"}}' -- true");
        }

        await(
                "one terminated pod",
                () -> kubectl("get pods -o jsonpath={.items[*].status.phase}").equals("Succeeded"));
        assertThat(kubectl("get replicasets -o name")).isEmpty();
    }

    @Test
    void serviceLbRunsButLeavesTheCloudsServicesAlone() {
        kubectl("create service loadbalancer cloud --tcp=8080");
        await("a node address", () -> address("cloud").equals(lab.address("h1")));
        kubectl(
                "patch service cloud --subresource=status --field-manager=cloud --type=merge -p '{\"status\":{\"loadBalancer\":{\"ingress\":[{\"hostname\":\"lb.example\"}]}}}'");

        kubectl("create service loadbalancer local --tcp=8080");

        await("the released port", () -> address("local").equals(lab.address("h1")));
        assertThat(kubectl("get service cloud")).contains("lb.example", "8080:3100");
        kubectl("label node h1 svccontroller.k3s.cattle.io/enablelb=false");
        await("an update of ServiceLB's own Service", () -> address("local").isEmpty());
    }

    private static String address(String service) {
        return kubectl("get service " + service + " -o jsonpath={.status.loadBalancer.ingress[0].ip}");
    }

    private static boolean isOpen(String host, int port) {
        return lab.exec("h1", LIMIT, "bash", "-c", ": </dev/tcp/" + host + "/" + port)
                        .exitCode()
                == 0;
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, condition, () -> lab.log("h1", "kvorum"));
    }

    private static String kubectl(String arguments) {
        return k3s("kubectl --kubeconfig /etc/rancher/k3s/k3s.yaml " + arguments);
    }

    private static String k3s(String arguments) {
        return sh(String.join(" ", Distribution.command("kvorum")) + " " + arguments);
    }

    private static String sh(String script) {
        return lab.exec("h1", LIMIT, "sh", "-ec", script).expectSuccess().strip();
    }
}
