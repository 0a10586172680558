package io.kvorum.registry;

import static io.kvorum.registry.Cluster.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.store.Consistency;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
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
        put(cluster.path(type, "old"), Bytes.utf8(object.toString()));
        return object;
    }

    private void put(ObjectPath path, Bytes value) {
        cluster.store.txn(new Operation.Txn(List.of(), List.of(new Operation.Put(path.key(), value)), List.of()), null);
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
    void anUpdateStoresTheCurrentFormOfAnUnchangedTemplate() {
        store(cluster.deployments, "'spec':{" + WORKLOAD + "},'status':{}");
        JsonNode served = cluster.get(cluster.deployments, "old").at("/spec/template");

        cluster.update(cluster.deployments, "old", EarlierReleaseTest::labelled);

        assertThat(stored(cluster.deployments).at("/spec/template")).isEqualTo(served);
    }

    /** The objects are written one at a time, so the store has every mixture of forms that a controller can meet. */
    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void storedWorkloadsKeepMatchingTheirHistoryWhileTheyAreWritten(int format) throws IOException {
        Map<String, ObjectPath> objects = storeSample(format);
        JsonNode web = template(objects.get("Deployment"));
        JsonNode till = template(objects.get("StatefulSet"));

        for (ObjectPath written : objects.values()) {
            cluster.registry.update(written, WriteScope.OBJECT, EarlierReleaseTest::labelled, WriteOptions.PLAIN);

            assertThat(List.of("Deployment", "ReplicaSet", "StatefulSet", "ControllerRevision"))
                    .map(kind -> template(objects.get(kind)))
                    .containsExactly(web, web, till, till);
        }
    }

    /** Stores the values of a sample, which the README in {@code stored-data} of app/server describes. Returns their paths by kind. */
    private Map<String, ObjectPath> storeSample(int format) throws IOException {
        Map<String, ObjectPath> paths = new TreeMap<>();
        try (InputStream sample = getClass().getResourceAsStream("workloads-format-%d.txt".formatted(format))) {
            new String(sample.readAllBytes(), UTF_8).lines().map(Bytes::utf8).forEach(value -> {
                ObjectNode object = ObjectFormat.parse(value);
                String kind = Tree.text(object, "kind");
                ResourceType type = Cluster.type("apps/v1", kind.toLowerCase(Locale.ROOT) + "s");
                paths.put(kind, new ObjectPath(type, "shop", Tree.text(object, "metadata", "name")));
                put(paths.get(kind), value);
            });
        }
        return paths;
    }

    /** Returns the served pod template without the fields that controllers add to their history. */
    private JsonNode template(ObjectPath path) {
        ObjectNode object =
                cluster.registry.tree(path.type(), cluster.registry.get(path).object());
        var template = (ObjectNode) object.at(object.has("data") ? "/data/spec/template" : "/spec/template");
        template.withObject("/metadata/labels").remove("pod-template-hash");
        return template.without("$patch");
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
    void omittedListsOfAnEndpointSliceAreServedAndThenStoredAsNull() {
        ResourceType slices = Cluster.type("discovery.k8s.io/v1", "endpointslices");
        store(slices, "'addressType':'IPv4'");
        assertThat(cluster.get(slices, "old").path("endpoints").isNull()).isTrue();

        cluster.update(slices, "old", EarlierReleaseTest::labelled);

        assertThat(stored(slices).path("endpoints").isNull()).isTrue();
    }
}
