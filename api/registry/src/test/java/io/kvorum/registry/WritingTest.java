package io.kvorum.registry;

import static io.kvorum.registry.Cluster.configMap;
import static io.kvorum.registry.Cluster.deployment;
import static io.kvorum.registry.Cluster.json;
import static io.kvorum.registry.Cluster.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.apply.FieldManager;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.pod.QosClass;
import io.kvorum.model.Revision;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.FieldManagement;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.LookupResult;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.Update;
import io.kvorum.registry.request.WriteAdmission;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class WritingTest {
    @AutoClose
    private final Cluster cluster = new Cluster();

    private static void assertStatus(Runnable act, int code, String reason, String text) {
        assertThatThrownBy(act::run).isInstanceOfSatisfying(ApiException.class, failure -> {
            assertThat(failure.status().code()).isEqualTo(code);
            assertThat(failure.status().reason()).isEqualTo(reason);
            assertThat(failure.status().message()).contains(text);
        });
    }

    @Test
    void createSetsUidTimestampAndResourceVersionAndDropsTheStatus() {
        ObjectNode deployment = deployment("web");
        deployment.withObjectProperty("metadata").put("uid", "mine").put("generation", 7);
        deployment.putObject("status").put("replicas", 9);
        ObjectNode made = cluster.create(cluster.deployments, deployment);
        assertThat(made.at("/metadata/uid").stringValue()).matches("[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f-]{21}");
        assertThat(made.at("/metadata/creationTimestamp").stringValue()).isEqualTo("2026-05-04T03:02:01Z");
        assertThat(made.at("/metadata/generation").intValue()).isEqualTo(1);
        assertThat(made.at("/metadata/resourceVersion").stringValue()).isEqualTo("2");
        assertThat(made.at("/metadata/namespace").stringValue()).isEqualTo("default");
        assertThat(made.get("status")).isEqualTo(json("{}"));
        assertThat(cluster.get(cluster.deployments, "web")).isEqualTo(made);
    }

    @Test
    void unwrittenStatusHasNoManager() {
        WriteOptions byClient = WriteOptions.PLAIN.tracked(new FieldManagement.By(new FieldManager("client", "")));

        ObjectNode made = cluster.registry.tree(
                cluster.deployments,
                cluster.registry.create(cluster.deployments, "default", deployment("web"), byClient));

        assertThat(made.at("/metadata/managedFields/0/fieldsV1").propertyNames())
                .containsExactly("f:spec");
    }

    @Test
    void aGeneratedNameEndsInFiveLettersOfUpstreamsAlphabet() {
        ObjectNode object = configMap("", "x");
        object.withObjectProperty("metadata").put("generateName", "job-").remove("name");
        ObjectNode made = cluster.create(cluster.configMaps, object);
        assertThat(made.at("/metadata/name").stringValue()).matches("job-[bcdfghjklmnpqrstvwxz2456789]{5}");
    }

    @Test
    void duplicateNameIsRejected() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        assertStatus(
                () -> cluster.create(cluster.configMaps, configMap("a", "2")),
                409,
                "AlreadyExists",
                "configmaps \"a\" already exists");
    }

    @Test
    void aNewObjectMustNotCarryAResourceVersion() {
        ObjectNode object = configMap("a", "1");
        object.withObjectProperty("metadata").put("resourceVersion", "5");
        assertStatus(() -> cluster.create(cluster.configMaps, object), 500, "", "resourceVersion should not be set");
    }

    @Test
    void aDryRunWritesNothing() {
        WriteOptions dry = new WriteOptions(true, null, WriteAdmission.OPEN);
        cluster.registry.create(cluster.configMaps, "default", configMap("a", "1"), dry);
        assertStatus(() -> cluster.get(cluster.configMaps, "a"), 404, "NotFound", "configmaps \"a\" not found");
        cluster.create(cluster.configMaps, configMap("b", "1"));
        cluster.registry.update(
                cluster.path(cluster.configMaps, "b"), WriteScope.OBJECT, c -> configMap("b", "2"), dry);
        cluster.registry.delete(cluster.path(cluster.configMaps, "b"), DeleteOptions.PLAIN, dry);
        assertThat(cluster.get(cluster.configMaps, "b").at("/data/value").stringValue())
                .isEqualTo("1");
    }

    @Test
    void anUpdateWithAnOldResourceVersionConflicts() {
        ObjectNode first = cluster.create(cluster.configMaps, configMap("a", "1"));
        cluster.update(cluster.configMaps, "a", current -> configMap("a", "2"));
        ((ObjectNode) first.get("data")).put("value", "3");
        assertStatus(
                () -> cluster.update(cluster.configMaps, "a", current -> first),
                409,
                "Conflict",
                "Operation cannot be fulfilled on configmaps \"a\": the object has been modified; please apply your"
                        + " changes to the latest version and try again");
    }

    @Test
    void anUpdateWithoutAResourceVersionOverwrites() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        cluster.update(cluster.configMaps, "a", current -> configMap("a", "2"));
        assertThat(cluster.get(cluster.configMaps, "a").at("/data/value").stringValue())
                .isEqualTo("2");
    }

    @Test
    void someKindsRequireAResourceVersionOnUpdate() {
        ResourceType leases = Cluster.type("coordination.k8s.io/v1", "leases");
        cluster.create(leases, json("{'metadata':{'name':'a'},'spec':{'holderIdentity':'me'}}"));

        assertStatus(
                () -> cluster.update(
                        leases, "a", current -> json("{'metadata':{'name':'a'},'spec':{'holderIdentity':'you'}}")),
                422,
                "Invalid",
                "metadata.resourceVersion: Invalid value: 0: must be specified for an update");
        assertThat(cluster.update(leases, "a", current -> {
                            ((ObjectNode) current.get("spec")).put("holderIdentity", "you");
                            return current;
                        })
                        .at("/spec/holderIdentity")
                        .stringValue())
                .isEqualTo("you");
    }

    @Test
    void anUpdateThatChangesNothingWritesNothing() {
        ObjectNode made = cluster.create(cluster.configMaps, configMap("a", "1"));
        Revision before = cluster.store.status().revision();
        ObjectNode again = cluster.update(cluster.configMaps, "a", current -> configMap("a", "1"));
        assertThat(again).isEqualTo(made);
        assertThat(cluster.store.status().revision()).isEqualTo(before);
    }

    @Test
    void updateCannotChangeServerManagedFields() {
        ObjectNode made = cluster.create(cluster.configMaps, configMap("a", "1"));
        ObjectNode updated = cluster.update(cluster.configMaps, "a", current -> {
            ((ObjectNode) current.get("metadata")).put("creationTimestamp", "1999-01-01T00:00:00Z");
            return current;
        });
        assertThat(updated).isEqualTo(made);
        ObjectNode deleted = made.deepCopy();
        deleted.withObjectProperty("metadata").put("deletionTimestamp", "1999-01-01T00:00:00Z");
        assertStatus(
                () -> cluster.update(cluster.configMaps, "a", _ -> deleted),
                422,
                "Invalid",
                "metadata.deletionTimestamp");
    }

    @Test
    void anUpdateWithAnotherUidConflicts() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        ObjectNode other = configMap("a", "2");
        other.withObjectProperty("metadata").put("uid", "other");
        assertStatus(
                () -> cluster.update(cluster.configMaps, "a", current -> other),
                409,
                "Conflict",
                "Precondition failed");
    }

    @Test
    void generationCountsChangesOfTheSpecOnly() {
        cluster.create(cluster.deployments, deployment("web"));
        cluster.update(cluster.deployments, "web", current -> {
            ((ObjectNode) current.get("metadata")).putObject("labels").put("a", "b");
            return current;
        });
        assertThat(cluster.get(cluster.deployments, "web")
                        .at("/metadata/generation")
                        .intValue())
                .isEqualTo(1);
        cluster.update(cluster.deployments, "web", current -> {
            ((ObjectNode) current.get("spec")).put("replicas", 2);
            return current;
        });
        assertThat(cluster.get(cluster.deployments, "web")
                        .at("/metadata/generation")
                        .intValue())
                .isEqualTo(2);
    }

    @Test
    void theStatusOfAnApiServiceIsWrittenWithoutItsLabels() {
        ResourceType apiServices = Cluster.type("apiregistration.k8s.io/v1", "apiservices");
        cluster.create(apiServices, json("""
                {'apiVersion':'apiregistration.k8s.io/v1','kind':'APIService','metadata':{'name':'v1.b.c','labels':{'a':'b'}},
                 'spec':{'group':'b.c','version':'v1','groupPriorityMinimum':1,'versionPriority':1}}"""));

        ObjectNode written = cluster.update(apiServices, "v1.b.c", WriteScope.STATUS, current -> {
            ObjectNode metadata = (ObjectNode) current.get("metadata");
            metadata.set("labels", json("{'a':'other'}"));
            metadata.set("annotations", json("{'c':'d'}"));
            current.set("status", json("{'conditions':[{'type':'Available','status':'False'}]}"));
            return current;
        });

        assertThat(written.at("/metadata/labels/a").stringValue()).isEqualTo("b");
        assertThat(written.at("/metadata/annotations").isMissingNode()).isTrue();
        assertThat(written.at("/status/conditions/0/status").stringValue()).isEqualTo("False");
    }

    @Test
    void statusAndSpecAreWrittenThroughSeparateEndpoints() {
        cluster.create(cluster.pods, pod("a"));
        Update everything = current -> {
            ((ObjectNode) current.at("/spec/containers/0")).put("image", "other");
            ((ObjectNode) current.get("status")).put("phase", "Running");
            return current;
        };
        ObjectNode status = cluster.update(cluster.pods, "a", WriteScope.STATUS, everything);
        assertThat(status.at("/status/phase").stringValue()).isEqualTo("Running");
        assertThat(status.at("/spec/containers/0/image").stringValue()).isEqualTo("nginx");
        ObjectNode whole = cluster.update(cluster.pods, "a", WriteScope.OBJECT, current -> {
            ((ObjectNode) current.at("/spec/containers/0")).put("image", "other");
            current.remove("status");
            return current;
        });
        assertThat(whole.at("/status/phase").stringValue()).isEqualTo("Running");
        assertThat(whole.at("/spec/containers/0/image").stringValue()).isEqualTo("other");
    }

    @Test
    void invalidObjectIsRejectedWithAllErrors() {
        ObjectNode broken = deployment("web");
        ((ObjectNode) broken.get("spec")).remove("selector");
        assertStatus(
                () -> cluster.create(cluster.deployments, broken),
                422,
                "Invalid",
                "Deployment.apps \"web\" is invalid: ");
    }

    @Test
    void newPodIsPendingWithItsQosClass() {
        ObjectNode made = cluster.create(cluster.pods, pod("a"));
        assertThat(made.at("/status/phase").stringValue()).isEqualTo("Pending");
        assertThat(made.at("/status/qosClass").stringValue()).isEqualTo("BestEffort");
        ObjectNode spec = json("{'containers':[{'name':'c','resources':{'requests':{'cpu':'1','memory':'1Gi'},"
                + "'limits':{'cpu':'1000m','memory':'1024Mi'}}}]}");
        assertThat(QosClass.of(spec)).isEqualTo("Guaranteed");
        assertThat(QosClass.of(json("{'containers':[{'resources':{'requests':{'cpu':'1'}}}]}")))
                .isEqualTo("Burstable");
    }

    @Test
    void resizeChangesOnlyContainerResources() {
        String spec = "{'containers':[{'name':'c','image':'%s','resources':{'requests':{'cpu':'%s'}}}]}";
        ObjectNode small = pod("a");
        small.set("spec", json(spec.formatted("one", "1")));
        cluster.create(cluster.pods, small);

        ObjectNode resized = cluster.update(cluster.pods, "a", WriteScope.RESIZE, current -> {
            current.set("spec", json(spec.formatted("two", "2")));
            return current;
        });

        assertThat(resized.at("/spec/containers/0/resources/requests/cpu").stringValue())
                .isEqualTo("2");
        assertThat(resized.at("/spec/containers/0/image").stringValue()).isEqualTo("one");
        assertThat(resized.at("/metadata/generation").intValue()).isEqualTo(2);
    }

    @Test
    void podLevelResourcesDetermineTheQosClass() {
        String whole = "{'resources':{'requests':{'cpu':'1','memory':'1Gi'},'limits':{'cpu':'1','memory':'%s'}},"
                + "'containers':[{'name':'c'}]}";

        assertThat(QosClass.of(json(whole.formatted("1Gi")))).isEqualTo("Guaranteed");
        assertThat(QosClass.of(json(whole.formatted("2Gi")))).isEqualTo("Burstable");
    }

    @Test
    void concurrentUnconditionalUpdatesAllSucceed() throws Exception {
        cluster.create(cluster.configMaps, json("""
            {'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'counter'},'data':{'n':'0'}}\
            """));
        Update increment = current -> {
            ObjectNode data = (ObjectNode) current.get("data");
            data.put("n", Integer.toString(Integer.parseInt(data.get("n").stringValue()) + 1));
            return current;
        };
        try (var writers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> futures = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                futures.add(writers.submit(() -> {
                    cluster.update(cluster.configMaps, "counter", current -> {
                        ObjectNode next = increment.apply(current);
                        ((ObjectNode) next.get("metadata")).remove("resourceVersion");
                        return next;
                    });
                }));
            }
            for (Future<?> future : futures) {
                future.get();
            }
        }
        assertThat(cluster.get(cluster.configMaps, "counter").at("/data/n").stringValue())
                .isEqualTo("8");
    }

    @Test
    void onlyOneConcurrentUpdateOfAResourceVersionSucceeds() throws Exception {
        ObjectNode first = cluster.create(cluster.configMaps, configMap("a", "0"));
        String version = first.at("/metadata/resourceVersion").stringValue();
        List<Future<Boolean>> wins = new ArrayList<>();
        try (var writers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 1; i <= 8; i++) {
                String value = Integer.toString(i);
                wins.add(writers.submit(() -> insist(version, value)));
            }
        }
        int winners = 0;
        for (Future<Boolean> win : wins) {
            winners += win.get() ? 1 : 0;
        }
        assertThat(winners).isEqualTo(1);
    }

    private boolean insist(String version, String value) {
        try {
            cluster.update(cluster.configMaps, "a", current -> {
                ObjectNode next = configMap("a", value);
                next.withObjectProperty("metadata").put("resourceVersion", version);
                return next;
            });
            return true;
        } catch (ApiException e) {
            assertThat(e.status().reason()).isEqualTo("Conflict");
            return false;
        }
    }

    private static WriteAdmission recording(List<String> asked) {
        return new WriteAdmission() {
            @Override
            public void change(ObjectNode object, ObjectNode old) {
                asked.add(old.at("/data/value").stringValue());
            }

            @Override
            public void check(ObjectNode object, ObjectNode old) {
                assertThat(object.at("/metadata/managedFields").isMissingNode()).isTrue();
                assertThat(object.at("/metadata/uid")).isEqualTo(old.at("/metadata/uid"));
            }
        };
    }

    @Test
    void admissionRunsOnceForANoOpUpdate() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        ObjectPath path = cluster.path(cluster.configMaps, "a");
        List<String> asked = new ArrayList<>();

        cluster.registry.update(
                path, WriteScope.OBJECT, current -> current, new WriteOptions(false, null, recording(asked)));
        assertThat(asked).as("a change without effect").hasSize(1);

        cluster.registry.update(
                path,
                WriteScope.OBJECT,
                current -> configMap("a", "2"),
                new WriteOptions(true, null, recording(asked)));
        assertThat(asked).as("a dry run").hasSize(2);

        WriteAdmission refusing = new WriteAdmission() {
            @Override
            public void change(ObjectNode object, ObjectNode old) {
                asked.add("refused");
                throw ApiException.badRequest("no");
            }
        };
        assertThatThrownBy(() -> cluster.registry.update(
                        path,
                        WriteScope.OBJECT,
                        current -> configMap("a", "2"),
                        new WriteOptions(false, null, refusing)))
                .hasMessage("no");
        assertThat(asked).as("a refusal").hasSize(3);
    }

    @Test
    void admissionChecksTheObjectAsItIsStored() {
        List<String> seen = new ArrayList<>();
        WriteAdmission gate = new WriteAdmission() {
            @Override
            public void change(ObjectNode object, ObjectNode old) {
                seen.add("before: " + object.at("/metadata/name").asString("none"));
            }

            @Override
            public void check(ObjectNode object, ObjectNode old) {
                seen.add(
                        "after: " + object.at("/metadata/name").asString("none").length());
            }
        };
        ObjectNode unnamed = configMap("", "1");
        unnamed.withObjectProperty("metadata").remove("name");
        unnamed.withObjectProperty("metadata").put("generateName", "a-");

        cluster.registry.create(cluster.configMaps, "default", unnamed, new WriteOptions(false, null, gate));

        assertThat(seen).containsExactly("before: none", "after: 7");
    }

    @Test
    void admissionChangesNoMoreThanTheCallerCould() {
        ResourceType pods = Cluster.type("v1", "pods");
        WriteAdmission gate = new WriteAdmission() {
            @Override
            public void change(ObjectNode object, ObjectNode old) {
                object.withObjectProperty("status").put("reason", "by admission");
                object.withObjectProperty("spec").put("schedulerName", "by-admission");
            }
        };
        ObjectNode pod = json("{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'},"
                + "'spec':{'containers':[{'name':'c','image':'i'}]}}");
        cluster.registry.create(pods, "default", pod, new WriteOptions(false, null, gate));
        assertThat(cluster.get(pods, "p").at("/status/reason").isMissingNode()).isTrue();
        assertThat(cluster.get(pods, "p").at("/spec/schedulerName").asString()).isEqualTo("by-admission");

        cluster.update(pods, "p", current -> {
            current.withObjectProperty("metadata").putObject("labels").put("a", "b");
            return current;
        });
        cluster.registry.update(
                cluster.path(pods, "p"),
                WriteScope.STATUS,
                current -> {
                    current.withObjectProperty("spec").put("schedulerName", "by-the-caller");
                    return current;
                },
                new WriteOptions(false, null, new WriteAdmission() {
                    @Override
                    public void change(ObjectNode object, ObjectNode old) {
                        object.withObjectProperty("status").put("reason", "by admission");
                        object.withObjectProperty("spec").put("schedulerName", "by-another");
                    }
                }));
        assertThat(cluster.get(pods, "p").at("/status/reason").asString()).isEqualTo("by admission");
        assertThat(cluster.get(pods, "p").at("/spec/schedulerName").asString()).isEqualTo("by-admission");
    }

    @Test
    void admissionRunsAgainAfterAConflict() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        List<String> asked = new ArrayList<>();
        WriteAdmission gate = recording(asked);
        List<String> raced = new ArrayList<>();
        cluster.registry.update(
                cluster.path(cluster.configMaps, "a"),
                WriteScope.OBJECT,
                current -> {
                    if (raced.isEmpty()) {
                        raced.add("once");
                        cluster.update(cluster.configMaps, "a", c -> configMap("a", "2"));
                    }
                    current.withObjectProperty("data").put("other", "x");
                    return current;
                },
                new WriteOptions(false, null, gate));
        assertThat(asked).containsExactly("1", "2");
        assertThat(cluster.get(cluster.configMaps, "a").get("data").toString())
                .isEqualTo("{\"value\":\"2\",\"other\":\"x\"}");
    }

    @Test
    void formerLeadersWriteFails() {
        WriteOptions fenced = new WriteOptions(false, 7L, WriteAdmission.OPEN);
        assertStatus(
                () -> cluster.registry.create(cluster.configMaps, "default", configMap("a", "1"), fenced),
                503,
                "ServiceUnavailable",
                "no longer the leader");
    }

    @Test
    void withoutQuorumWritesFailAndReadsAreMarkedStale() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        cluster.memory().loseQuorum();
        assertStatus(
                () -> cluster.create(cluster.configMaps, configMap("b", "1")), 503, "ServiceUnavailable", "no quorum");
        assertThat(cluster.registry.get(cluster.path(cluster.configMaps, "a")).staleSince())
                .isNotNull();
        assertThat(cluster.registry.list(cluster.configMaps, ListOptions.ALL).staleSince())
                .isNotNull();
        cluster.memory().regainQuorum();
        assertThat(cluster.registry.list(cluster.configMaps, ListOptions.ALL).staleSince())
                .isNull();
    }

    @Test
    void withoutQuorumNotFoundIsMarkedStale() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        cluster.memory().loseQuorum();

        LookupResult result = cluster.registry.seek(cluster.path(cluster.configMaps, "b"), "");

        assertThat(result.object()).isEmpty();
        assertThat(result.staleSince()).isNotNull();
    }

    @Test
    void writeWithoutQuorumFailsWithoutRetryAfter() {
        cluster.memory().loseQuorum();

        assertThatThrownBy(() -> cluster.create(cluster.configMaps, configMap("b", "1")))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        rejected -> assertThat(rejected.status().details().retryAfterSeconds())
                                .isZero());
    }

    @Test
    void readsDoNotWaitAfterProlongedLeaderLoss() {
        cluster.create(cluster.configMaps, configMap("a", "1"));
        cluster.memory().loseQuorum();
        int asked = cluster.memory().barriers();

        assertThat(cluster.registry.get(cluster.path(cluster.configMaps, "a")).staleSince())
                .isNotNull();
        assertThat(cluster.registry.list(cluster.configMaps, ListOptions.ALL).staleSince())
                .isNotNull();

        assertThat(cluster.memory().barriers()).isEqualTo(asked);
    }
}
