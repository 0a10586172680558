package io.kvorum.registry;

import static io.kvorum.registry.Cluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.store.Consistency;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Objects that an earlier release stored with spelled-out zeros and without today's defaults. */
class EarlierReleaseTest {
    private static final String POD = """
            'hostNetwork':false,'restartPolicy':'%s','volumes':[{'name':'v','projected':{'sources':[]}}],
            'containers':[{'name':'a','image':'a:1','stdin':false,
              'env':[{'name':'A','value':''},{'name':'B','valueFrom':{'resourceFieldRef':{'resource':'limits.cpu'}}}],
              'resources':{'limits':{'cpu':'100u'}},'readinessProbe':{'grpc':{'port':80},'initialDelaySeconds':0}}]""";
    private static final String TEMPLATE = "'template':{'metadata':{'labels':{'a':'b'}},'spec':{" + POD + "}}";
    private static final String WORKLOAD =
            "'selector':{'matchLabels':{'a':'b'}},'minReadySeconds':0," + TEMPLATE.formatted("Always");

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final ResourceType revisions = Cluster.type("apps/v1", "controllerrevisions");

    private ObjectNode store(ResourceType type, String content) {
        ObjectNode object = json("""
                {'kind':'%s','apiVersion':'%s','metadata':{'name':'old','namespace':'default','uid':'u','generation':3,
                 'creationTimestamp':'2026-01-01T00:00:00Z'},%s}""".formatted(type.kind(), type.groupVersion().apiVersion(), content));
        Operation put = new Operation.Put(cluster.path(type, "old").key(), Bytes.utf8(object.toString()));
        cluster.store.txn(new Operation.Txn(List.of(), List.of(put), List.of()), null);
        return object;
    }

    private ObjectNode stored(ResourceType type) {
        Operation.Range range =
                new Operation.Range(KeyRange.single(cluster.path(type, "old").key()));
        return ObjectFormat.parse(cluster.store
                .range(range, Consistency.LINEARIZABLE)
                .answer()
                .items()
                .getFirst()
                .value());
    }

    private static ObjectNode labelled(ObjectNode object) {
        object.withObject("/metadata/labels").put("team", "a");
        return object;
    }

    @ParameterizedTest
    @CsvSource({"apps/v1,deployments", "apps/v1,replicasets", "apps/v1,statefulsets", "apps/v1,daemonsets", "v1,pods"})
    void updatingOrReapplyingKeepsTheGeneration(String version, String plural) {
        ResourceType type = Cluster.type(version, plural);
        String spec = plural.equals("pods") ? POD.formatted("Always") : WORKLOAD;
        ObjectNode manifest = store(type, "'spec':{" + spec + "},'status':{}");

        ObjectNode updated = cluster.update(type, "old", EarlierReleaseTest::labelled);
        ObjectNode reapplied = cluster.update(
                type, "old", current -> current.set("spec", manifest.get("spec").deepCopy()));

        assertThat(List.of(updated, reapplied)).allSatisfy(object -> {
            assertThat(Tree.number(object, "metadata", "generation")).isEqualTo(3);
            assertThat(object.get("spec").toString()).doesNotContain("hostNetwork");
        });
    }

    @Test
    void workloadsAndTheirHistoryReadAsTheSameTemplate() {
        ResourceType replicaSets = Cluster.type("apps/v1", "replicasets");
        store(cluster.deployments, "'spec':{" + WORKLOAD + "},'status':{}");
        store(replicaSets, "'spec':{" + WORKLOAD + "},'status':{}");
        store(
                revisions,
                "'revision':1,'data':{'spec':{"
                        + TEMPLATE.formatted("Always").replace("{'metadata'", "{'$patch':'replace','metadata'") + "}}");

        JsonNode template = cluster.update(cluster.deployments, "old", EarlierReleaseTest::labelled)
                .at("/spec/template");

        assertThat(cluster.get(replicaSets, "old").at("/spec/template")).isEqualTo(template);
        ObjectNode recorded = cluster.get(revisions, "old").withObject("/data/spec/template");
        assertThat(recorded.without("$patch")).isEqualTo(template);
    }

    @Test
    void anUnchangedTemplateStaysInTheStoreAsTheEarlierReleaseWroteIt() {
        ObjectNode original = store(cluster.deployments, "'spec':{" + WORKLOAD + "},'status':{}");

        cluster.update(cluster.deployments, "old", EarlierReleaseTest::labelled);

        assertThat(Tree.text(stored(cluster.deployments), "metadata", "labels", "team"))
                .isEqualTo("a");
        assertThat(stored(cluster.deployments).at("/spec/template")).isEqualTo(original.at("/spec/template"));
    }

    @Test
    void aChangedTemplateIsStoredInTheCurrentForm() {
        store(cluster.deployments, "'spec':{" + WORKLOAD + "},'status':{}");

        ObjectNode updated = cluster.update(cluster.deployments, "old", current -> {
            current.withObject("/spec/template/spec").put("hostname", "new");
            return current;
        });

        assertThat(Tree.number(updated, "metadata", "generation")).isEqualTo(4);
        assertThat(stored(cluster.deployments).at("/spec/template")).isEqualTo(updated.at("/spec/template"));
    }

    @Test
    void emptyEndpointSliceIsServedWithNullListsButStoredWithoutThem() {
        ResourceType slices = Cluster.type("discovery.k8s.io/v1", "endpointslices");
        store(slices, "'addressType':'IPv4'");

        cluster.update(slices, "old", EarlierReleaseTest::labelled);

        assertThat(cluster.get(slices, "old").path("endpoints").isNull()).isTrue();
        assertThat(stored(slices).propertyNames()).doesNotContain("endpoints", "ports");
    }
}
