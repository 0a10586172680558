package io.kvorum.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a server whose volumes, snapshots and logs are on a disk that is mounted late. */
class MissingDiskTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String CLAIM = """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: user}
            spec:
              containers: [{name: main, image: busybox, command: [sleep, "600"]}]
              volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
            """;

    @RegisterExtension
    private static final Lab lab = new Lab("nodisk", "10.97.231", 1);

    @Test
    void nothingIsWrittenBelowTheMountPointUntilTheDiskReturns() throws IOException {
        sh("""
                mkdir /var/lib/ssd; ln -s /var/lib/ssd /var/lib/linked
                echo 'ssd /var/lib/ssd tmpfs size=2g,nofail' >>/etc/fstab
                echo '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, verbs: [list]}]}' >/etc/audit.yaml
                """);
        OneServer server = OneServer.start(
                lab,
                "--default-local-storage-path=/var/lib/linked/volumes",
                "--etcd-snapshot-dir=/var/lib/linked",
                "--log=/var/lib/linked/log/k3s.log",
                "--kube-apiserver-arg=audit-policy-file=/etc/audit.yaml",
                "--kube-apiserver-arg=audit-log-path=/var/lib/linked/audit/audit.log");
        server.kubectl("wait", "--for=create", "serviceaccount/default", "--timeout=60s");
        server.apply(CLAIM);

        String missing = "not mounted at /var/lib/ssd.";
        assertThat(k3s("etcd-snapshot", "save").expectFailure()).contains(missing);
        Await.until(
                "the claim's event",
                LIMIT,
                () -> server.kubectl("describe", "pvc", "data").contains(missing));
        Await.until("the problem", LIMIT, () -> k3s("status").out().contains(missing));
        assertThat(sh("ls -A /var/lib/ssd")).isEmpty();

        sh("mount /var/lib/ssd");

        k3s("etcd-snapshot", "save").expectSuccess();
        server.kubectl("wait", "--for=jsonpath={.status.phase}=Bound", "pvc/data", "--timeout=60s");
        Await.until("the end of the problem", LIMIT, () -> !k3s("status").out().contains(missing));
        Await.until("both logs", LIMIT, () -> {
            k3s("etcd-snapshot", "save").expectSuccess(); // Each snapshot is logged.
            return sh("find /var/lib/ssd -name '*.log' -size +0").lines().count() == 2;
        });
    }

    private static Shell.Outcome k3s(String... arguments) {
        return lab.exec("h1", LIMIT, Distribution.command("kvorum", arguments));
    }

    private static String sh(String script) {
        return lab.exec("h1", LIMIT, "sh", "-ec", script).expectSuccess();
    }
}
