package io.kvorum.e2e;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The commands of the pages for operators that {@link OperatingPagesTest} does not type. Stateless. */
final class TypedElsewhere {
    private TypedElsewhere() {}

    /** By command: why. */
    static Map<String, String> commands() {
        Map<String, String> why = new LinkedHashMap<>();
        String whole = "runs by itself for minutes, or is what runs this very test";
        for (String command : List.of(
                "./check",
                "./dev build",
                "./dev fmt",
                "./dev test -pl :mvcc",
                "./dev simulate 1000 runs",
                "./dev simulate SEED",
                "./dev ha",
                "./dev runbook",
                "./dev pages",
                "./dev upgrade",
                "./dev postgres",
                "./dev traefik",
                "./dev clients",
                "./dev helm",
                "./dev torture",
                "./dev fuzz",
                "./dev vm",
                "./dev arm64",
                "./dev lock",
                "./dev release --arch arm64",
                "./dev bench",
                "./dev bench ha",
                "./dev bench etcd",
                "./dev bench kubernetes",
                "./dev bench datastores")) {
            why.put(command, whole);
        }
        why.put("./dev release", "is what the machines here install from");
        why.put("./dev release --url ADDRESS", "is what the machines here install from");
        why.put("./quickstart", "five hosts for minutes: QuickStartTest types it for one server");
        for (String command : List.of(
                "./quickstart one",
                "./quickstart down",
                "export KUBECONFIG=$(./dev kubeconfig)",
                "./dev kubeconfig",
                "dist/target/kvorum/bin/kubectl get pods -A")) {
            why.put(command, "QuickStartTest types it");
        }
        why.put("--edge-failover", "all servers have it in EdgeFailOverTest, which cuts the power");
        why.put("CRON_TZ=Europe/Vienna", "is part of a schedule: the tests of schedules have it");
        why.put(
                "http://USER:PASSWORD@HOST:PORT",
                "is a flag's value: the tests of buckets have a proxy with a password");
        why.put(
                "kubectl create ingress web --rule=\"shop.example/*=web:80\"",
                "ServiceNetworkTest has an Ingress of its own");
        why.put("kubectl describe addon -n kube-system", "OneServerTest types it");
        for (String command : List.of(
                "kubectl get helmchart -A",
                "kubectl logs -n kube-system job/helm-install-shop",
                "kubectl explain helmchart.spec")) {
            why.put(command, "ApiBreadthTest types it, and has the page's HelmChart");
        }
        why.put("kubectl logs -n kube-system deployment/traefik", "ServiceNetworkTest types it");
        why.put("kubectl describe helmchartconfig -n kube-system traefik", "TraefikValuesTest types it");
        why.put(
                "kubectl annotate node till-1 kvorum.io/servicelb-addresses=100.64.0.0/10,127.0.0.1",
                "TraefikRoutesTest annotates a node of its own");
        why.put(
                "kubectl label node till-1 svccontroller.k3s.cattle.io/enablelb=true",
                "ServiceNetworkTest types it for a node that it has");
        why.put(
                "kubectl get ingress -A -o yaml | kubectl replace -f -",
                "is typed on a server of K3s, before one moves");
        why.put(
                "k3s server --cluster-reset --cluster-reset-restore-path=NAME --etcd-s3 ...",
                "needs a bucket: what it finds there is proven with the bucket's server");
        return why;
    }
}
