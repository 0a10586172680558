package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.type.ResourceType;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

final class PodSpecKindTest {
    private static final ResourceType DEPLOYMENTS = ValidationFixture.type("apps/v1", "deployments");
    private static final ResourceType PODS = ValidationFixture.type("v1", "pods");
    private static final String PLAIN = "'containers':[{'name':'a','image':'i'}]";
    private static final String GATED =
            "'schedulingGroup':{'podGroupName':'g'},'containers':[{'name':'a','image':'i','lifecycle':{'stopSignal':'SIGUSR1'}}]";

    private static String workload(String metadata, int replicas, String podSpec) {
        return """
            {'metadata':{'name':'a','namespace':'n'%s},'spec':{'replicas':%d,'selector':{'matchLabels':{'a':'b'}},
             'template':{'metadata':{'labels':{'a':'b'}},'spec':{%s}}}}""".formatted(metadata, replicas, podSpec);
    }

    private static ObjectNode created(ResourceType type, String json) {
        ObjectNode object = ValidationFixture.read(type, json);
        ValidationFixture.KINDS.of(type).prepareCreate(object);
        return object;
    }

    private static ObjectNode updated(String storedSpec, String sentSpec) {
        ObjectNode next = ValidationFixture.read(DEPLOYMENTS, workload("", 2, sentSpec));
        ValidationFixture.KINDS
                .of(DEPLOYMENTS)
                .prepareUpdate(next, ValidationFixture.read(DEPLOYMENTS, workload("", 1, storedSpec)));
        return next;
    }

    @Test
    void fieldsOfDisabledFeaturesAreDropped() {
        for (ObjectNode object : List.of(
                created(PODS, "{'spec':{" + GATED + "}}"),
                created(DEPLOYMENTS, workload("", 1, GATED)),
                updated(PLAIN, GATED))) {
            assertThat(object.toString())
                    .doesNotContain("stopSignal", "schedulingGroup")
                    .contains("lifecycle");
        }
    }

    @Test
    void storedTemplateKeepsFieldsOfDisabledFeatures() {
        assertThat(updated(GATED, GATED).toString()).contains("stopSignal", "schedulingGroup");
    }

    @Test
    void ownedReplicaSetKeepsTheTemplateOfItsDeployment() {
        String owner = ",'ownerReferences':[{'apiVersion':'apps/v1','kind':'Deployment','name':'a','uid':'u'}]";

        assertThat(created(ValidationFixture.type("apps/v1", "replicasets"), workload(owner, 1, GATED))
                        .toString())
                .contains("stopSignal", "schedulingGroup");
    }

    @Test
    void storedWorkloadWithAnInvalidTemplateCanBeScaled() {
        String invalid = "'os':{'name':'Linux'},'volumes':[{'name':'v','nfs':{'server':'s'}}]," + PLAIN;

        assertThat(ValidationFixture.create("apps/v1", "deployments", workload("", 1, invalid)))
                .isNotEmpty();
        assertThat(ValidationFixture.update(
                        "apps/v1", "deployments", workload("", 1, invalid), workload("", 2, invalid)))
                .isEmpty();
    }

    @Test
    void onlyANewPodGetsPodLevelRequestsFromItsContainers() {
        String pod = """
            {'metadata':{%s},'spec':{'resources':{'limits':{'cpu':'2'}},
             'containers':[{'name':'a','image':'i','resources':{'requests':{'memory':'1Gi'}}}]}}""";

        assertThat(ValidationFixture.read(PODS, pod.formatted(""))
                        .at("/spec/resources/requests")
                        .propertyNames())
                .containsExactlyInAnyOrder("cpu", "memory");
        assertThat(ValidationFixture.read(PODS, pod.formatted("'creationTimestamp':'2020-01-01T00:00:00Z'"))
                        .at("/spec/resources/requests")
                        .propertyNames())
                .containsExactly("cpu");
    }

    @Test
    void fileKeyRefNeedsAnEmptyDirVolume() {
        String pod = """
            {'metadata':{'name':'a','namespace':'n'},'spec':{'volumes':[{'name':'v',%s}],'containers':[{'name':'a','image':'i',
             'env':[{'name':'A','valueFrom':{'fileKeyRef':{'volumeName':'v','path':'p','key':'K'}}}]}]}}""";

        assertThat(ValidationFixture.create("v1", "pods", pod.formatted("'emptyDir':{}")))
                .isEmpty();
        assertThat(ValidationFixture.create("v1", "pods", pod.formatted("'hostPath':{'path':'/a'}")))
                .containsExactly(
                        "spec.containers[0].env[0].valueFrom.fileKeyRef.volumeName: Invalid value: \"v\": referenced volume must be of type emptyDir");
    }

    @Test
    void hostnameOverrideExcludesHostNetwork() {
        String pod = "{'metadata':{'name':'a','namespace':'n'},'spec':{'hostnameOverride':'a.b','hostNetwork':%s,%s}}";

        assertThat(ValidationFixture.create("v1", "pods", pod.formatted(false, PLAIN)))
                .isEmpty();
        assertThat(ValidationFixture.create("v1", "pods", pod.formatted(true, PLAIN)))
                .containsExactly("spec.hostnameOverride: Forbidden: may not be specified when hostNetwork is true");
    }
}
