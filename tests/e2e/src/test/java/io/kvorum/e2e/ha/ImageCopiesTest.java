package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import io.kvorum.e2e.fixture.TestRegistry;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests three servers with default settings whose private registry comes and goes. */
@Tag("ha")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ImageCopiesTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final String LOGIN = "imagePullSecrets: [{name: login}]";
    private static final String CONTAINERD = ScriptedCluster.DATA + "/agent/containerd";

    @RegisterExtension
    private static final Lab lab = new Lab("copies", "10.94.116", 4);

    private static final ScriptedCluster site = new ScriptedCluster(lab);
    private static final TestRegistry registry = new TestRegistry(lab, "h4");

    @BeforeAll
    static void start() {
        registry.startWithPassword("shop", "right");
        HOSTS.forEach(registry::configure);
        site.mountDisk("h3", CONTAINERD, 1500);
        site.cluster.form(HOSTS);
        login("right");
    }

    @BeforeEach
    void restoreUplink() {
        registry.setAway(false);
    }

    @Test
    @Order(1)
    void replicasThatStartTogetherUseTheUplinkOnce() {
        String image = registry.push("front", "1", 20, "front 1");
        registry.setRate(40);

        deploy(
                "front",
                image,
                3,
                LOGIN + ", topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname,"
                        + " whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: front}}}]");

        site.await("h1", "kubectl rollout status deployment/front --timeout=5s");
        registry.setRate(0);
        assertThat(registry.sentBytes()).isLessThan(registry.storedBytes() * 11 / 10);
        site.run("kubectl delete deployment front");
    }

    @Test
    @Order(2)
    void aPodMovesWithTheDigestThatItsWorkloadLastRan() {
        String image = registry.push("prices", "latest", 2, "prices 1");
        deploy("prices", image, 1, LOGIN);
        awaitPage("prices", "prices 1");
        registry.push("prices", "latest", 2, "prices 2");
        site.run("kubectl rollout restart deployment/prices; kubectl rollout status deployment/prices");
        awaitPage("prices", "prices 2");
        String digest = site.await("h1", "kubectl get pods -l app=prices -o jsonpath={..imageID} | grep -v ' '");
        HOSTS.forEach(host -> site.await(host, "k3s crictl inspecti " + digest));

        registry.setAway(true);
        moveAway("prices");

        awaitPage("prices", "prices 2");
        site.awaitOutput("kubectl get events --field-selector reason=RegistryUnreachable", digest);
        assertThat(site.run("kubectl get pods -l app=prices -o jsonpath={..containerStatuses[0].image}"))
                .isEqualTo(image);
    }

    @Test
    @Order(3)
    void anotherNamespaceCannotUseACopy() {
        String digest = site.run("kubectl get pods -l app=prices -o jsonpath={..imageID}");
        for (String host : HOSTS) {
            site.run(
                    "kubectl run -n kube-public %1$s --image=%2$s --image-pull-policy=Never --overrides='{\"spec\":{\"nodeName\":\"%1$s\"}}'"
                            .formatted(host, digest));
        }

        HOSTS.forEach(host -> site.awaitOutput("kubectl get pod -n kube-public " + host, "ErrImageNeverPull"));
        site.run("kubectl delete pods -n kube-public --all --wait=false");
    }

    @Test
    @Order(4)
    void aRegistryThatRefusesIsObeyed() {
        login("wrong");
        site.run("kubectl delete pods -l app=prices");

        site.awaitOutput("kubectl get pods -l app=prices -o jsonpath={..waiting.message}", "401 Unauthorized");
        login("right");
        site.run("kubectl delete pods -l app=prices");
        awaitPage("prices", "prices 2");
    }

    @Test
    @Order(5)
    void aCronJobsImageIsPulledBeforeItsFirstRunOnlyWhereItCouldRun() {
        String image = registry.push("report", "1", 2, "report");
        site.run("kubectl label nodes h1 h2 office=true");
        site.cluster.apply("h1", """
                apiVersion: batch/v1
                kind: CronJob
                metadata: {name: report}
                spec:
                  schedule: 0 0 29 2 *
                  jobTemplate: {spec: {template: {spec: {%s, nodeSelector: {office: "true"}, restartPolicy: Never,
                    containers: [{name: main, image: "%s", command: [cat, /www/index.html]}]}}}}
                """.formatted(LOGIN, image));
        List.of("h1", "h2").forEach(host -> site.await(host, "k3s crictl images | grep /report"));

        registry.setAway(true);
        site.run("kubectl create job report --from=cronjob/report");

        site.awaitOutput("kubectl logs job/report", "report");
        assertThat(site.on("h3", "k3s crictl images")).doesNotContain("/report");
        assertThat(site.on("h3", """
                cd %s/agent
                curl -sk --noproxy '*' --cert client-kubelet.crt --key client-kubelet.key 'https://%s:10250/imageCopies/holding?namespace=default&image=%s'
                """.formatted(ScriptedCluster.DATA, lab.address("h1"), image)))
                .contains("could run on the calling node");
    }

    @Test
    @Order(6)
    void anImageThatWasImportedOnOneNodeRunsOnAnotherAndCanBeUpdated() {
        for (String text : List.of("till 1", "till 2")) {
            importImage("h1", "till:latest", text);
            deploy("till", "till", 1, "nodeName: h2");
            site.run("kubectl delete pods -l app=till");

            awaitPage("till", text);
        }
    }

    @Test
    @Order(6)
    void theLatestImportOfANameRunsAlsoOnANodeThatHasAnEarlierOne() {
        importImage("h3", "scale:1", "scale 1");
        deploy("scale", "scale:1", 1, "nodeName: h3");
        awaitPage("scale", "scale 1");
        site.await("h3", "grep Deployment/scale %s/agent/image-plan.json".formatted(ScriptedCluster.DATA));

        importImage("h2", "scale:1", "scale 2");
        site.run("kubectl rollout restart deployment/scale");
        awaitPage("scale", "scale 2");

        site.on("h2", "k3s ctr images remove docker.io/library/scale:1");
        site.run("kubectl delete pods -l app=scale");
        awaitPage("scale", "scale 2");

        importImage("h3", "scale:1", "scale 1");
        site.run("kubectl delete pods -l app=scale");
        awaitPage("scale", "scale 1");
    }

    @Test
    @Order(7)
    void aPodStartsWhenItsRegistryReturns() {
        registry.setAway(true);
        deploy("late", registry.push("late", "1", 1, "late"), 1, LOGIN);
        site.awaitOutput("kubectl get pods -l app=late -o jsonpath={..waiting.message}", "timeout");

        registry.setAway(false);

        awaitPage("late", "late");
    }

    @Test
    @Order(8)
    void copiesGiveWayBeforeTheDiskIsUnderPressure() {
        site.run("kubectl cordon h3");
        deploy("large", registry.push("large", "1", 30, "large"), 1, LOGIN);
        site.await("h3", "k3s crictl images | grep /large");

        site.on(
                "h3",
                "cd %s; fallocate -l $(($(df --output=avail -B1 . | tail -n 1) - 110000000)) other"
                        .formatted(CONTAINERD));

        site.await("h3", "k3s crictl images | grep -c /large | grep -x 0");
        assertThat(site.run("kubectl get events -A")).doesNotContain("NodeHasDiskPressure");
        site.on("h3", "rm %s/other; kubectl uncordon h3".formatted(CONTAINERD));
        site.await("h3", "k3s crictl images | grep /large");
    }

    @Test
    @Order(9)
    void podsStartAfterAPowerFailureWithoutTheRegistry() {
        registry.setAway(true);
        HOSTS.forEach(lab::powerOff);
        lab.powerOn("h3");
        site.mountDisk("h3", CONTAINERD, 1500);
        site.cluster.startAgain("h3");
        List.of("h1", "h2").forEach(site.cluster::powerOn);

        awaitPage("prices", "prices 2");
        awaitPage("till", "till 2");
    }

    private static void importImage(String host, String name, String text) {
        site.on(host, """
                %s --name %s --out /tmp/import.tar --busybox --text '/www/index.html:%s' --cmd sleep --cmd 9d
                k3s ctr images import /tmp/import.tar
                """.formatted(Lab.repository().resolve("tests/lab/mkimage"), name, text));
    }

    private static void login(String password) {
        site.run(
                "kubectl create secret docker-registry login --docker-server=%s --docker-username=shop --docker-password=%s --dry-run=client -o yaml | kubectl apply -f -"
                        .formatted(registry.name(), password));
    }

    private static void deploy(String name, String image, int replicas, String fields) {
        site.cluster.apply("h1", """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  replicas: %3$d
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: "%2$s"}], %4$s}
                """.formatted(name, image, replicas, fields));
    }

    /** Moves the pod to a node that has never pulled its current version. */
    private static void moveAway(String name) {
        site.run("""
                node=$(kubectl get pods -l app=%1$s -o jsonpath={..nodeName})
                kubectl cordon $node; kubectl delete pods -l app=%1$s; kubectl uncordon $node
                """.formatted(name));
    }

    private static void awaitPage(String name, String text) {
        site.awaitOutput("kubectl exec deployment/%s -- cat /www/index.html".formatted(name), text);
    }
}
