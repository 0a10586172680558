package io.kvorum.controllers.images;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.client.image.NodeImages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ImagePlannerTest {
    private static final String IMAGE = "shop.example/till";
    private static final ImagePlan.Key KEY = new ImagePlan.Key("shop", "Deployment/till", IMAGE);

    private final List<Node> nodes = new ArrayList<>(List.of(node("h1", true), node("h2", true), node("h3", true)));
    private final WorkloadImage image = new WorkloadImage(KEY);

    private static Node node(String name, boolean isServer) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("node-role.kubernetes.io/control-plane", Boolean.toString(isServer))
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .withNewNodeInfo()
                .withArchitecture("amd64")
                .endNodeInfo()
                .endStatus()
                .build();
    }

    private static ImageVersion version(int number) {
        return new ImageVersion("sha256:" + Integer.toString(number).repeat(64), false);
    }

    /** The version's number is also its start time; 0 for a pod that has not started. */
    private static Pod pod(String node, int version) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("till-abc-x")
                .withGeneration(1L)
                .addToLabels("pod-template-hash", "abc")
                .addNewOwnerReference()
                .withKind("ReplicaSet")
                .withName("till-abc")
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .withNewSpec()
                .withNodeName(node)
                .addNewImagePullSecret("login")
                .addNewContainer()
                .withName("main")
                .withImage(IMAGE)
                .endContainer()
                .endSpec()
                .withNewStatus()
                .withContainerStatuses(new ContainerStatusBuilder()
                        .withName("main")
                        .withImage(IMAGE + ":latest")
                        .withImageID(
                                version == 0
                                        ? ""
                                        : IMAGE + "@" + version(version).digest())
                        .withNewState()
                        .withNewRunning("2027-01-0%dT00:00:00Z".formatted(version))
                        .endState()
                        .build())
                .endStatus()
                .build();
    }

    private Map<String, ImagePlan> plan(Pod... pods) {
        for (Pod pod : pods) {
            image.add(pod);
            image.add(new WorkloadImage.Model(pod.getSpec(), "", true, ""));
        }
        return new ImagePlanner(nodes, false).plan(List.of(image));
    }

    private static List<String> keepers(Map<String, ImagePlan> plans) {
        return plans.keySet().stream()
                .filter(node -> !plans.get(node).wanted().isEmpty())
                .toList();
    }

    @Test
    void aPodBelongsToTheOwnerOfItsReplicaSetOrJob() {
        Pod ofJob = pod("h1", 1);
        ofJob.getMetadata().getOwnerReferences().getFirst().setKind("Job");
        ofJob.getMetadata().getOwnerReferences().getFirst().setName("report-29992440");

        assertThat(ImagePlan.Key.of(pod("h1", 1), IMAGE)).isEqualTo(KEY);
        assertThat(ImagePlan.Key.of(ofJob, IMAGE).workload()).isEqualTo("CronJob/report");
    }

    @Test
    void everyNodeOfASmallSiteKeepsTheVersionThatStartedLast() {
        nodes.getLast()
                .getSpec()
                .getTaints()
                .add(new Taint("NoSchedule", "node.kubernetes.io/unschedulable", null, ""));

        assertThat(plan(pod("h1", 2), pod("h2", 1)).get("h3").wanted())
                .containsExactly(new ImagePlan.Wanted(
                        KEY, new ImagePlan.Run(version(2), "abc", true), List.of("h1", "h2"), null));
    }

    @Test
    void aNodeOnWhichThePodCouldNotRunNeitherGetsNorMayReadTheImage() {
        nodes.getLast().getSpec().getTaints().add(new Taint("NoSchedule", "guests", null, ""));
        nodes.add(node("agent", false));
        Pod pod = pod("h1", 1);
        pod.getSpec().setNodeSelector(Map.of("node-role.kubernetes.io/control-plane", "true"));

        Map<String, ImagePlan> plans = plan(pod);

        assertThat(keepers(plans)).containsExactly("h1", "h2");
        assertThat(plans.values().stream().flatMap(plan -> plan.offers().stream()))
                .containsOnly(new ImagePlan.Offer("shop", IMAGE, List.of("h1", "h2")));
    }

    @Test
    void aLargeSiteKeepsABoundedNumberOfCopiesAndServesNewPods() {
        IntStream.range(4, 351).forEach(number -> nodes.add(node("h" + number, false)));

        Map<String, ImagePlan> plans = plan(pod("h1", 1), pod("h2", 0));

        assertThat(keepers(plans)).hasSize(2 + ImagePlanner.STANDBYS);
        assertThat(plans.get("h2").wanted().getFirst().sources()).contains("h1").hasSize(1 + ImagePlanner.STANDBYS);
        assertThat(plans.get("h1").offers().getFirst().readers()).contains("h2");
    }

    @Test
    void anAgentDoesNotChooseTheImageOfAPrivilegedPodOnAServer() {
        nodes.add(node("agent", false));
        Pod privileged = pod("h1", 1);
        privileged.getSpec().setHostPID(true);

        ImagePlan.Wanted wanted =
                plan(privileged, pod("agent", 2)).get("h2").wanted().getFirst();

        assertThat(wanted.run().version()).isEqualTo(version(1));
        assertThat(wanted.sources()).containsExactly("h1", "h3");
    }

    @Test
    void aVersionThatOnlyAnAgentReportsIsNotTrusted() {
        nodes.add(node("agent", false));

        assertThat(plan(pod("h1", 1), pod("agent", 2))
                        .get("h2")
                        .wanted()
                        .getFirst()
                        .run())
                .isEqualTo(new ImagePlan.Run(version(2), "abc", false));
    }

    @Test
    void theStatusOfAReplacedImageIsNoVersionOfTheNewOne() {
        Pod changed = pod("h1", 1);
        changed.getMetadata().setGeneration(2L);
        changed.getStatus().getContainerStatuses().getFirst().setImage(IMAGE + ":old");

        assertThat(plan(changed).get("h2").wanted().getFirst().run()).isNull();
    }

    @Test
    void onlyNodesThatLackTheImageOfACronJobGetItsSecrets() {
        image.isScheduled = true;
        String report =
                NodeImages.of(List.of(NodeImages.key("shop", IMAGE)), false).text();
        nodes.getFirst().getMetadata().getAnnotations().put(NodeImages.ANNOTATION, report);

        Map<String, ImagePlan> plans = plan(pod("", 0));

        assertThat(plans.get("h1").wanted().getFirst().pull()).isNull();
        assertThat(plans.get("h2").wanted().getFirst().pull().secrets()).containsExactly("login");
    }

    @Test
    void anImageWithThePolicyNeverIsNotPulledInAdvance() {
        image.isScheduled = true;
        Pod pod = pod("", 0);
        pod.getSpec().getContainers().getFirst().setImagePullPolicy("Never");

        assertThat(plan(pod).get("h1").wanted().getFirst().pull()).isNull();
    }

    @Test
    void aPullSecretWithoutANameIsIgnored() {
        image.isScheduled = true;
        Pod pod = pod("", 0);
        pod.getSpec().getImagePullSecrets().getFirst().setName(null);

        assertThat(plan(pod).get("h1").wanted().getFirst().pull().secrets()).isEmpty();
    }

    @Test
    void aNodeOfAnotherArchitecturePullsItsOwnVariant() {
        nodes.getLast().getStatus().getNodeInfo().setArchitecture("arm64");

        assertThat(plan(pod("h1", 1)).get("h3").wanted())
                .containsExactly(new ImagePlan.Wanted(KEY, null, List.of(), new ImagePlan.Pull(List.of("login"))));
    }
}
