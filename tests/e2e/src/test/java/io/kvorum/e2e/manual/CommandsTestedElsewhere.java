package io.kvorum.e2e.manual;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The manual's commands that {@link ManualCommandsTest} does not run. Stateless. */
final class CommandsTestedElsewhere {
    private CommandsTestedElsewhere() {}

    /** Maps each command to the test that covers it, or to the reason why it is not run. */
    static Map<String, String> commands() {
        Map<String, String> reasons = new LinkedHashMap<>();
        String suite = "takes minutes, or runs this test";
        for (String command : List.of(
                "./check",
                "./check --changed [BASE]",
                "./check --full",
                "./dev test --tier release",
                "./dev test --changed [BASE]",
                "./dev test --tier nightly",
                "./dev test arm64",
                "./dev bench ha",
                "./dev build",
                "./dev release --arch arm64",
                "./dev release --sign ~/private.pem",
                "./dev test :mvcc",
                "./dev test vm",
                "./dev test vm --only bullseye",
                "./dev test vm --only selinux")) {
            reasons.put(command, suite);
        }
        reasons.put(
                "curl -sfL http://ADDRESS/install.sh | sh -s - server --witness --server https://FIRST:6443 --token K10...",
                "WitnessTest starts a server with these arguments");
        Stream.of(
                        "k3s volume list",
                        "k3s volume check-host",
                        "k3s volume promote",
                        "k3s volume migrate NAMESPACE/NAME",
                        "k3s volume promote NAMESPACE/NAME --node NODE",
                        "k3s volume verify NAMESPACE/NAME")
                .forEach(command -> reasons.put(command, "VolumeLifecycleTest runs it"));
        reasons.put("kubectl label node NODE kvorum.io/automatic-reboot=false", "VolumeFaultsTest runs it");
        Stream.of(SiteSetupTest.CREATE_KEY, SiteSetupTest.VERIFY_SCRIPT)
                .forEach(command -> reasons.put(command, "SiteSetupTest runs it"));
        Stream.of("kubectl get", "k3s etcd-snapshot delete", "k3s etcd-snapshot prune", "k3s token rotate --new-token")
                .forEach(command -> reasons.put(command, "only names a command, which has arguments elsewhere"));
        reasons.put("k3s backup restore --claim NAMESPACE/NAME", "BackupSequenceTest runs it with --replace");
        reasons.put(
                "kubectl annotate serviceaccount -n NAMESPACE NAME kvorum.io/allow-stale-reads=true",
                "StaleReadsTest tests the annotation");
        reasons.put("k3s ctr images import", "AgentsTest and PowerCutTest");
        Stream.of("k3s ctr images ls", "k3s ctr images tag NAME docker.io/library/NAME")
                .forEach(command -> reasons.put(command, "AgentsTest tags an image with the bundled ctr"));
        Stream.of("kubectl drain NAME --ignore-daemonsets", "kubectl uncordon NAME")
                .forEach(command -> reasons.put(command, "SiteUpgradeTest runs it, and selects the pods by label"));
        reasons.put("./dev docs", "ManualSiteTest runs the script that it calls");
        reasons.put("./dev release", "creates the release that the lab hosts install");
        reasons.put("./dev release --url ADDRESS", "creates the release that the lab hosts install");
        reasons.put("./quickstart", "needs five hosts; QuickStartTest runs it with one server");
        for (String command : List.of(
                "./quickstart one",
                "./quickstart down",
                "export KUBECONFIG=$(./dev kubeconfig)",
                "dist/target/kvorum/bin/kubectl get pods -A")) {
            reasons.put(command, "QuickStartTest runs it");
        }
        Stream.of("k3s status", "k3s status -o json").forEach(command -> reasons.put(command, "StatusTest runs it"));
        reasons.put(
                "k3s status --acknowledge EvenServerCount --for 72h", "NodeProblemsTest runs it with another problem");
        Stream.of("k3s doctor", "k3s doctor -o json", "k3s doctor --bundle")
                .forEach(command -> reasons.put(command, "DoctorTest runs it"));
        Stream.of(
                        "k3s status --web",
                        "https://SERVER:6443/v1-k3s/status-page",
                        "kubectl create serviceaccount viewer",
                        "kubectl create token viewer",
                        "kubectl create clusterrole status-page --verb=get --non-resource-url=/v1-k3s/status-page",
                        "kubectl create clusterrolebinding status-page --clusterrole=status-page --serviceaccount=default:viewer")
                .forEach(command -> reasons.put(command, "StatusPageBrowserTest runs it"));
        Stream.of(
                        "kubectl apply -f /var/lib/rancher/k3s/data/current/monitoring/rbac.yaml",
                        "kubectl get secret -n kube-system prometheus-token -o 'jsonpath={.data.token}' | base64 -d >token")
                .forEach(command -> reasons.put(command, "ClusterAlertsTest applies this file and uses its token"));
        Stream.of("kubectl get --raw /healthz", "http://127.0.0.1:10248/healthz")
                .forEach(command -> reasons.put(command, "BackgroundTasksTest requests it with a broken task"));
        Stream.of(
                        "k3s node revoke NAME",
                        "k3s node allow NAME",
                        "k3s token rotate",
                        "k3s certificate rotate-ca --discard-current",
                        "rm /var/lib/rancher/k3s/agent/*.crt")
                .forEach(command -> reasons.put(command, "StolenHostTest runs it"));
        Stream.of(
                        "k3s backup save",
                        "k3s backup list",
                        "k3s backup verify",
                        "k3s backup prune",
                        "k3s backup list --hidden",
                        "k3s backup prune NAME",
                        "k3s backup prune --retention COUNT",
                        "k3s backup prune --other-writers",
                        "k3s backup confirm-loss",
                        "k3s backup confirm-loss NAMESPACE/NAME",
                        "k3s backup confirm-token",
                        "k3s backup restore --cancel",
                        "k3s backup list --deleted",
                        "k3s backup erase --claim NAMESPACE/NAME",
                        "k3s backup erase --claim NAMESPACE/NAME --backups",
                        "k3s backup restore KEPT --claim NAMESPACE/NAME --replace",
                        "k3s backup restore --claim NAMESPACE/NAME --replace",
                        "k3s backup restore --claim NAMESPACE/NAME --to-claim NAMESPACE/COPY",
                        "k3s backup restore --node LOST --to-node NODE",
                        "k3s backup restore --backup-target TARGET --token TOKEN",
                        "k3s restic",
                        "k3s restic -r /mnt/usb/cluster dump latest /site/manifest.json",
                        "k3s restic -r /mnt/usb/REPOSITORY restore SNAPSHOT:/volume --target DIRECTORY")
                .forEach(command -> reasons.put(command, "BackupTest or BackupFaultsTest runs it"));
        reasons.put("k3s backup restore --backup-target TARGET --token TOKEN --drill", "BackupSequenceTest runs it");
        Stream.of(
                        "k3s upgrade",
                        "k3s upgrade --dry-run",
                        "systemctl status k3s",
                        "k3s site get",
                        "k3s site set",
                        "k3s site list",
                        "k3s site list TARGET",
                        "k3s site set bootstrap-expect=3",
                        "k3s site set backup-retention=30 etcd-snapshot-retention=10",
                        "k3s site set upgrade-channel=stable 'upgrade-window=Mon-Thu 02:00-05:00'")
                .forEach(command -> reasons.put(command, "UnattendedSiteTest runs it, with other values"));
        reasons.put("k3s site set ignore-backups-of=ID", "SiteSequencesTest runs it");
        reasons.put("k3s-install.sh", "names a copy of the install script");
        reasons.put("k3s site set coredns-pods=true", "CoreDnsTest uses the flag, and UnattendedSiteTest the command");
        reasons.put("dist/release --add DIRECTORY", "needs newer components than the package sources have");
        reasons.put("k3s crictl", "ContainerRuntimeTest runs crictl with an external runtime");
        reasons.put("k3s crictl rmi --prune", "crictl's CommandsTest runs it");
        reasons.put("k3s secrets-encrypt", "names the command, whose subcommands this test runs");
        reasons.put("kubectl get pods", "most end-to-end tests run it");
        reasons.put("k3s notify test", "NotificationsTest runs it");
        reasons.put("--edge-failover", "ServerConfigTest reads it, and EdgeFailOverTest covers the default");
        reasons.put("--edge-failover=false", "ServerConfigTest and FailoverProfileTest cover it");
        reasons.put("kubectl rollout restart", "ImageCopiesTest runs it");
        reasons.put("k3s crictl images", "ImageCopiesTest runs it");
        reasons.put("k3s crictl pull", "AgentsTest runs it");
        reasons.put("CRON_TZ=Europe/Vienna", "the snapshot schedule tests use it");
        reasons.put("http://USER:PASSWORD@HOST:PORT", "the S3 tests use a proxy with a password");
        reasons.put("kubectl describe addon -n kube-system", "OneServerTest runs it");
        for (String command : List.of(
                "kubectl get helmchart -A",
                "kubectl logs -n kube-system job/helm-install-shop",
                "kubectl explain helmchart.spec")) {
            reasons.put(command, "ApiBreadthTest runs it with the page's HelmChart");
        }
        reasons.put("kubectl logs -n kube-system deployment/traefik", "ServiceNetworkTest runs it");
        reasons.put("kubectl describe helmchartconfig -n kube-system traefik", "TraefikValuesTest runs it");
        reasons.put(
                "kubectl label node till-1 node-restriction.kubernetes.io/trusted=true",
                "TraefikIsolationTest sets this label");
        reasons.put(
                "kubectl annotate namespace kube-system kvorum.io/trusted-placement=true --overwrite",
                "TraefikIsolationTest runs it");
        reasons.put(
                "kubectl annotate node till-1 kvorum.io/servicelb-addresses=100.64.0.0/10,127.0.0.1",
                "TraefikRoutesTest sets this annotation");
        reasons.put(
                "kubectl label node till-1 svccontroller.k3s.cattle.io/enablelb=true",
                "ServiceNetworkTest sets this label");
        reasons.put("kubectl get ingress -A -o yaml | kubectl replace -f -", "runs on K3s, before the migration");
        reasons.put(
                "k3s server --cluster-reset --cluster-reset-restore-path=NAME --etcd-s3 ...",
                "needs a bucket; the S3 tests restore from one");
        return reasons;
    }
}
