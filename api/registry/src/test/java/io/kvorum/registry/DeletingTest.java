package io.kvorum.registry;

import static io.kvorum.registry.Cluster.configMap;
import static io.kvorum.registry.Cluster.json;
import static io.kvorum.registry.Cluster.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.DeleteResult;
import io.kvorum.registry.request.Metadata;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import io.kvorum.registry.storage.StoredValueTest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class DeletingTest {
    @AutoClose
    private final Cluster cluster = new Cluster();

    private boolean isThere(ResourceType type, String name) {
        try {
            cluster.get(type, name);
            return true;
        } catch (ApiException e) {
            assertThat(e.status().code()).isEqualTo(404);
            return false;
        }
    }

    private void runningPod(String name) {
        ObjectNode pod = pod(name);
        pod.withObjectProperty("spec").put("nodeName", "n1");
        cluster.create(cluster.pods, pod);
    }

    @Test
    void objectWithoutFinalizersIsRemovedImmediately() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        assertThat(cluster.delete(cluster.configMaps, "a").isGone()).isTrue();
        assertThat(isThere(cluster.configMaps, "a")).isFalse();
    }

    @Test
    void podThatNeverRanIsRemovedImmediately() {
        cluster.create(cluster.pods, pod("a"));
        assertThat(cluster.delete(cluster.pods, "a").isGone()).isTrue();
    }

    @Test
    void immediatelyRemovedPodHasADeletionTimestampInItsLastState() {
        cluster.create(cluster.pods, pod("a"));

        ObjectNode last = cluster.registry.tree(
                cluster.pods, cluster.delete(cluster.pods, "a").object());

        assertThat(last.at("/metadata/deletionTimestamp").asString("")).isEqualTo("2026-05-04T03:02:01Z");
        assertThat(isThere(cluster.pods, "a")).isFalse();
    }

    @Test
    void negativeGracePeriodBecomesTheMinimum() {
        runningPod("a");

        DeleteResult deleted = cluster.registry.delete(
                cluster.path(cluster.pods, "a"), new DeleteOptions(-1L, "", "", ""), WriteOptions.PLAIN);

        assertThat(deleted.isGone()).isFalse();
        assertThat(cluster.get(cluster.pods, "a")
                        .at("/metadata/deletionGracePeriodSeconds")
                        .intValue())
                .isEqualTo(1);
    }

    @Test
    void claimOfAnotherReleaseIsRemovedWithItsLastFinalizer() {
        ResourceType claims = Cluster.type("v1", "persistentvolumeclaims");
        Bytes stored = StoredValueTest.protobuf("io.k8s.api.core.v1.PersistentVolumeClaim", """
            {'apiVersion':'v1','kind':'PersistentVolumeClaim','spec':{'volumeName':'pv'},'metadata':{'name':'c',
             'namespace':'default','uid':'1','finalizers':['kubernetes.io/pvc-protection']}}\
            """);
        Operation put = new Operation.Put(Key.of("/registry/persistentvolumeclaims/default/c"), stored);
        cluster.store.txn(new Operation.Txn(List.of(), List.of(put), List.of()), null);

        assertThat(cluster.delete(claims, "c").isGone()).isFalse();
        cluster.update(claims, "c", current -> {
            Metadata.of(current).finalizers(List.of());
            return current;
        });

        assertThat(isThere(claims, "c")).isFalse();
    }

    @Test
    void runningPodGetsItsGracePeriodAndIsRemovedByItsNode() {
        runningPod("a");
        assertThat(cluster.delete(cluster.pods, "a").isGone()).isFalse();
        ObjectNode waiting = cluster.get(cluster.pods, "a");
        assertThat(waiting.at("/metadata/deletionTimestamp").stringValue()).isEqualTo("2026-05-04T03:02:31Z");
        assertThat(waiting.at("/metadata/deletionGracePeriodSeconds").intValue())
                .isEqualTo(30);
        DeleteResult last = cluster.registry.delete(
                cluster.path(cluster.pods, "a"), new DeleteOptions(0L, "", "", ""), WriteOptions.PLAIN);
        assertThat(last.isGone()).isTrue();
        assertThat(isThere(cluster.pods, "a")).isFalse();
    }

    @Test
    void secondDeleteCanOnlyShortenTheGracePeriod() {
        runningPod("a");
        cluster.delete(cluster.pods, "a");
        ObjectPath path = cluster.path(cluster.pods, "a");
        cluster.registry.delete(path, new DeleteOptions(60L, "", "", ""), WriteOptions.PLAIN);
        assertThat(cluster.get(cluster.pods, "a")
                        .at("/metadata/deletionGracePeriodSeconds")
                        .intValue())
                .isEqualTo(30);
        cluster.registry.delete(path, new DeleteOptions(5L, "", "", ""), WriteOptions.PLAIN);
        assertThat(cluster.get(cluster.pods, "a")
                        .at("/metadata/deletionTimestamp")
                        .stringValue())
                .isEqualTo("2026-05-04T03:02:06Z");
    }

    @Test
    void objectIsRemovedWithItsLastFinalizer() {
        ObjectNode object = configMap("a", "1");
        object.withObjectProperty("metadata").putArray("finalizers").add("example.com/x");
        cluster.create(cluster.configMaps, object);
        assertThat(cluster.delete(cluster.configMaps, "a").isGone()).isFalse();
        assertThat(cluster.get(cluster.configMaps, "a")
                        .at("/metadata/deletionTimestamp")
                        .isString())
                .isTrue();
        cluster.update(cluster.configMaps, "a", current -> {
            ((ObjectNode) current.get("metadata")).remove("finalizers");
            return current;
        });
        assertThat(isThere(cluster.configMaps, "a")).isFalse();
    }

    @Test
    void foregroundAndOrphanDeletionAddFinalizers() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        cluster.registry.delete(
                cluster.path(cluster.configMaps, "a"),
                new DeleteOptions(null, "Foreground", "", ""),
                WriteOptions.PLAIN);
        assertThat(cluster.get(cluster.configMaps, "a")
                        .at("/metadata/finalizers/0")
                        .stringValue())
                .isEqualTo("foregroundDeletion");
        cluster.create(cluster.configMaps, configMap("b", "1"));
        cluster.registry.delete(
                cluster.path(cluster.configMaps, "b"), new DeleteOptions(null, "Orphan", "", ""), WriteOptions.PLAIN);
        assertThat(cluster.get(cluster.configMaps, "b")
                        .at("/metadata/finalizers/0")
                        .stringValue())
                .isEqualTo("orphan");
    }

    @Test
    void preconditionsMustHold() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        assertThatThrownBy(() -> cluster.registry.delete(
                        cluster.path(cluster.configMaps, "a"),
                        new DeleteOptions(null, "", "other", ""),
                        WriteOptions.PLAIN))
                .hasMessageContaining("the UID in the precondition (other) does not match");
        assertThatThrownBy(() -> cluster.registry.delete(
                        cluster.path(cluster.configMaps, "a"),
                        new DeleteOptions(null, "", "", "1"),
                        WriteOptions.PLAIN))
                .hasMessageContaining("the ResourceVersion in the precondition (1) does not match");
    }

    @Test
    void namespaceFinalizersHaveASubresource() {
        cluster.create(cluster.namespaces, json("{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'x'}}"));
        ObjectNode updated = cluster.update(cluster.namespaces, "x", current -> {
            ((ObjectNode) current.get("spec")).putArray("finalizers");
            return current;
        });
        assertThat(updated.at("/spec/finalizers/0").stringValue()).isEqualTo("kubernetes");
    }

    @Test
    void aNamespaceTerminatesUntilItIsFinalized() {
        ObjectNode made = cluster.create(
                cluster.namespaces, json("{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'x'}}"));
        assertThat(made.at("/status/phase").stringValue()).isEqualTo("Active");
        assertThat(made.at("/spec/finalizers/0").stringValue()).isEqualTo("kubernetes");
        assertThat(made.at("/metadata/labels").toString()).contains("\"kubernetes.io/metadata.name\":\"x\"");
        cluster.delete(cluster.namespaces, "x");
        assertThat(cluster.get(cluster.namespaces, "x").at("/status/phase").stringValue())
                .isEqualTo("Terminating");
        cluster.update(cluster.namespaces, "x", WriteScope.FINALIZE, current -> {
            ((ObjectNode) current.get("spec")).putArray("finalizers");
            return current;
        });
        assertThat(isThere(cluster.namespaces, "x")).isFalse();
    }
}
