package io.kvorum.registry.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.model.Bytes;
import io.kvorum.registry.Cluster;
import io.kvorum.registry.cache.UnreadableValue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

public class StoredValueTest {
    private static final ProtobufCodec CODEC = ProtobufCodec.builtIn();

    /** Encodes a value as another release stored it: the fields of a schema under any version. */
    public static Bytes protobuf(String schema, String json) {
        return Bytes.wrap(CODEC.encode(Cluster.json(json), schema));
    }

    private static ObjectNode read(Bytes stored) {
        return ObjectFormat.parse(StoredValue.toJson(stored));
    }

    @Test
    void anObjectThatAnotherServerStoredInProtobufIsReadAsJson() {
        Bytes json = StoredValue.toJson(protobuf("io.k8s.api.core.v1.ConfigMap", """
            {'apiVersion':'v1','kind':'ConfigMap','data':{'a':'b'},
             'metadata':{'resourceVersion':'7','selfLink':'/x','name':'c','namespace':'default'}}\
            """));

        assertThat(json.utf8())
                .startsWith("{\"kind\":\"ConfigMap\",\"apiVersion\":\"v1\",\"metadata\":{\"")
                .doesNotContain("resourceVersion", "selfLink");
        assertThat(ObjectFormat.parse(json))
                .isEqualTo(Cluster.json("{'apiVersion':'v1','kind':'ConfigMap','data':{'a':'b'},"
                        + "'metadata':{'name':'c','namespace':'default'}}"));
    }

    @Test
    void statusOmittedByAnEarlierReleaseIsAdded() {
        String job = "{'kind':'Job','apiVersion':'batch/v1','metadata':{'name':'a'},'spec':{'parallelism':2}%s}";
        Bytes complete = Bytes.utf8(job.formatted(",'status':{'active':2}").replace('\'', '"'));

        assertThat(read(Bytes.utf8(job.formatted("").replace('\'', '"'))).get("status"))
                .isEqualTo(Cluster.json("{}"));
        assertThat(StoredValue.toJson(complete)).isSameAs(complete);
    }

    @ParameterizedTest
    @CsvSource({
        "io.k8s.api.networking.v1.IPAddress, networking.k8s.io/v1beta1, IPAddress",
        "io.k8s.api.networking.v1.ServiceCIDR, networking.k8s.io/v1beta1, ServiceCIDR",
        "io.k8s.api.flowcontrol.v1.FlowSchema, flowcontrol.apiserver.k8s.io/v1beta3, FlowSchema",
        "io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration, flowcontrol.apiserver.k8s.io/v1beta2,"
                + " PriorityLevelConfiguration",
        "io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy, admissionregistration.k8s.io/v1beta1,"
                + " MutatingAdmissionPolicy",
        "io.k8s.api.resource.v1.ResourceClaim, resource.k8s.io/v1beta2, ResourceClaim"
    })
    void anObjectStoredInABetaVersionIsReadInTheServedOne(String schema, String apiVersion, String kind) {
        ObjectNode object = read(protobuf(schema, """
            {'apiVersion':'%s','kind':'%s','metadata':{'name':'a'}}\
            """.formatted(apiVersion, kind)));

        assertThat(object.path("apiVersion").asString()).isEqualTo(apiVersion.replaceAll("beta.", ""));
        assertThat(object.at("/metadata/name").asString()).isEqualTo("a");
    }

    @Test
    void v1AutoscalerKeepsItsTarget() {
        ObjectNode object = read(protobuf("io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler", """
            {'apiVersion':'autoscaling/v1','kind':'HorizontalPodAutoscaler','metadata':{'name':'a'},
             'spec':{'maxReplicas':3,'scaleTargetRef':{'kind':'Deployment','name':'web'},
              'targetCPUUtilizationPercentage':70}}\
            """));

        assertThat(object.path("apiVersion").asString()).isEqualTo("autoscaling/v2");
        assertThat(object.at("/spec/metrics/0/resource/target/averageUtilization")
                        .intValue())
                .isEqualTo(70);
    }

    @Test
    void versionWithDifferentFieldsIsNotConverted() {
        assertThatThrownBy(() -> read(protobuf(
                        "io.k8s.api.networking.v1.Ingress",
                        "{'apiVersion':'networking.k8s.io/v1beta1','kind':'Ingress','metadata':{'name':'a'}}")))
                .isInstanceOf(UnreadableValue.class)
                .hasMessageContaining("no kind \"Ingress\" is registered for version \"networking.k8s.io/v1beta1\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "k8s:enc:aescbc:v1:k:...",
                "[]",
                "{}",
                "{\"metadata\":{\"name\":\"a\"}",
                "{\"metadata\":{}}"
            })
    void valueThatIsNotAnObjectIsReported(String value) {
        assertThatThrownBy(() -> StoredValue.toJson(Bytes.utf8(value))).isInstanceOf(UnreadableValue.class);
    }

    @Test
    void corruptProtobufIsDecodedOrReportedAsCorrupt() {
        byte[] whole = CODEC.encode(Cluster.pod("a"));
        Random random = new Random(7);
        for (int i = 0; i < 5000; i++) {
            byte[] damaged = whole.clone();
            damaged[4 + random.nextInt(damaged.length - 4)] = (byte) random.nextInt(256);
            try {
                assertThat(read(Bytes.wrap(damaged)).at("/metadata/name").asString())
                        .isNotEmpty();
            } catch (UnreadableValue e) {
                assertThat(e).hasMessageNotContaining("null");
            }
        }
    }
}
