package io.kvorum.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class ManifestsTest extends ManifestsFixture {
    @Test
    void everyObjectOfAFileIsAppliedInTheCorrectScope() throws IOException {
        write("shop.yaml", """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: a, namespace: shop}
                ---
                apiVersion: v1
                kind: Namespace
                metadata: {name: shop}
                ---
                # nothing
                ---
                apiVersion: v1
                kind: List
                items:
                - {apiVersion: v1, kind: ConfigMap, metadata: {name: b}}
                - {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: d, namespace: kube-system}}
                """);

        start();

        await(() -> told.contains("applied shop"));
        assertThat(cluster.order)
                .containsExactly(
                        "/api/v1/namespaces/shop",
                        SETTINGS.formatted("shop", "a"),
                        SETTINGS.formatted("default", "b"),
                        "/apis/apps/v1/namespaces/kube-system/daemonsets/d");
    }

    @Test
    void changedFileIsReappliedAndDeletingItKeepsItsObjects() throws IOException {
        start();
        await(() -> Files.isDirectory(directory()));
        write("below/settings.yml", settings("a", "1"));
        await(() -> cluster.value("a").equals("1"));

        write("below/settings.yml", settings("a", "2"));
        await(() -> cluster.value("a").equals("2"));

        Files.delete(directory().resolve("below/settings.yml"));
        write("other.json", "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"c\"}}");
        await(() -> told.contains("applied other"));
        assertThat(cluster.value("a")).isEqualTo("2");
    }

    @Test
    void aSkippedOrDisabledFileIsIgnored() throws IOException {
        write("skipped.yaml", settings("skipped", "1"));
        write("skipped.yaml.skip", "");
        write("traefik.yaml", settings("traefik", "1"));
        write("packed/inner.yaml", settings("inner", "1"));
        write("notes.txt", "no manifest");
        write("wanted.yaml", settings("wanted", "1"));

        start("traefik", "packed");

        await(() -> told.contains("applied wanted"));
        assertThat(cluster.order).containsExactly(SETTINGS.formatted("default", "wanted"));
    }

    @Test
    void aFailureIsReportedOnceAndRetriedWhileTheRestIsApplied() throws IOException {
        write("a.yaml", "not: [closed");
        write("b.yaml", """
                apiVersion: helm.cattle.io/v1
                kind: HelmChart
                metadata: {name: grafana}
                ---
                %s""".formatted(settings("beside", "1")));
        write("c.yaml", settings("away", "1"));
        cluster.rejected = SETTINGS.formatted("default", "away");

        start();

        await(() -> told.size() == 3);
        assertThat(told)
                .anySatisfy(text -> assertThat(text).startsWith("failed a: ").contains("YAML"))
                .anySatisfy(text -> assertThat(text)
                        .startsWith("failed b: ")
                        .contains("HelmChart grafana: this cluster has no kind \"HelmChart\" in version"))
                .anySatisfy(text -> assertThat(text).startsWith("failed c: ").contains("no quorum"));
        assertThat(cluster.value("beside")).isEqualTo("1");

        cluster.rejected = "";
        await(() -> told.contains("applied c"));
        assertThat(told).hasSize(4);
    }

    @Test
    void aFileCountsAsFailedUntilItIsRevertedOrDeleted() throws IOException {
        write("a.yaml", settings("a", "1"));
        start();
        await(() -> told.contains("applied a"));
        Manifests server = servers.getFirst();
        assertThat(server.failedFiles()).isEmpty();

        write("a.yaml", "not: [closed\n");
        write("b.yaml", "not: [closed\n");
        await(() -> server.failedFiles().size() == 2);

        write("a.yaml", settings("a", "1"));
        await(() -> server.failedFiles().equals(List.of(directory().resolve("b.yaml"))));

        Files.delete(directory().resolve("b.yaml"));
        await(() -> server.failedFiles().isEmpty());
    }

    @Test
    void onlyObjectsRemovedFromAFileArePruned() throws IOException {
        write("shop.yaml", settings("a", "1") + "---\n" + settings("b", "1"));
        write("other.yaml", settings("c", "1"));
        start();
        await(() -> told.containsAll(List.of("applied shop", "applied other")));

        write("shop.yaml", settings("b", "2"));

        await(() -> cluster.value("b").equals("2") && cluster.value("a").isEmpty());
        assertThat(cluster.value("c")).isEqualTo("1");
    }

    @Test
    void filesThatAreNotManifestsDoNotBlockPruning() throws IOException {
        write("shop.yaml", settings("a", "1") + "---\n" + settings("b", "1"));
        write("values.yaml", "replicas: 2\n");
        write("kustomization.yaml", "kind: Kustomization\nresources: [shop.yaml]\n");
        start();
        await(() -> told.contains("applied shop"));

        write("shop.yaml", settings("b", "2"));

        await(() -> cluster.value("b").equals("2") && cluster.value("a").isEmpty());
    }

    /** Deleting and recreating it would lose the data of a volume claim, a namespace or a Helm release. */
    @Test
    void anObjectThatMovesToAnotherFileIsNeverDeleted() throws IOException {
        write("a.yaml", settings("moved", "1") + "---\n" + settings("out", "1") + "---\n" + settings("a", "1"));
        start();
        await(() -> told.contains("applied a"));
        stop();

        write("a.yaml", settings("a", "2"));
        write("b.yaml", settings("moved", "1"));
        start();

        await(() -> told.contains("applied b"));
        assertThat(cluster.deleted).containsExactly(SETTINGS.formatted("default", "out"));
    }

    @Test
    void objectIsNotDeletedWhileAFileThatMayDefineItIsUnreadable() throws IOException {
        write("a.yaml", settings("moved", "1") + "---\n" + settings("a", "1"));
        start();
        await(() -> told.contains("applied a"));

        write("b.yaml", settings("moved", "1") + "not: [closed");
        write("a.yaml", settings("a", "2"));
        await(() -> told.stream().anyMatch(text -> text.startsWith("failed a: ") && text.contains("b.yaml")));
        write("b.yaml", settings("moved", "1"));

        await(() -> told.contains("applied b") && told.lastIndexOf("applied a") > 0);
        assertThat(cluster.deleted).isEmpty();
    }

    @Test
    void aTerminatingObjectIsRecreatedAfterItsDeletion() throws IOException {
        cluster.ending = SETTINGS.formatted("default", "a");
        write("shop.yaml", settings("a", "1"));
        start();
        await(() -> told.stream().anyMatch(text -> text.contains("being deleted")));

        cluster.ending = "";

        await(() -> told.contains("applied shop"));
        assertThat(cluster.value("a")).isEqualTo("1");
    }

    @Test
    void aFileDoesNotPruneObjectsOfASameNamedFileInAnotherDirectory() throws IOException {
        write("a.yaml", settings("first", "1"));
        start();
        await(() -> told.contains("applied a"));
        Files.delete(directory().resolve("a.yaml"));

        write("below/a.yaml", settings("third", "1") + "---\n" + settings("second", "1"));
        await(() -> told.contains("applied below-a.yaml"));
        write("below/a.yaml", settings("second", "2"));

        await(() -> cluster.value("third").isEmpty());
        assertThat(cluster.value("first")).isEqualTo("1");
    }

    /** These components are built into the server. K3s leaves their manifests behind on its host. */
    @Test
    void k3sManifestsInstallNoSecondProvisioner() throws IOException {
        write("local-storage.yaml", settings("local", "1") + "# rancher/local-path-provisioner:v0.0.31\n");
        write("wanted.yaml", settings("wanted", "1"));
        start();
        await(() -> told.contains("applied wanted"));
        assertThat(cluster.order).containsExactly(SETTINGS.formatted("default", "wanted"));
    }

    @Test
    void objectsThatK3sCreatedStayWhenTheComponentIsDisabled() throws IOException {
        write("traefik.yaml", settings("routes", "1"));
        start();
        await(() -> told.contains("applied traefik"));
        stop();
        cluster.objects
                .get(ADDON.formatted("traefik"))
                .withObject("/metadata/annotations")
                .remove("kvorum.io/file-changed");

        write("wanted.yaml", settings("wanted", "1"));
        start("traefik");

        await(() -> told.contains("applied wanted"));
        assertThat(cluster.value("routes")).isEqualTo("1");
    }

    @Test
    void aFileEmptiedByAPowerFailurePrunesNothing() throws IOException {
        write("shop.yaml", settings("a", "1"));
        start();
        await(() -> told.contains("applied shop"));
        write("shop.yaml", "");
        await(() -> told.equals(List.of("applied shop", "applied shop")));
        assertThat(cluster.value("a")).isEqualTo("1");
    }

    @Test
    void startupAppliesOnlyWhatTheClusterLacks() throws IOException {
        write("shop.yaml", settings("a", "1"));
        start();
        await(() -> told.contains("applied shop"));
        stop();
        cluster.order.clear();

        write("late.yaml", settings("b", "1"));
        start();

        await(() -> told.contains("applied late"));
        assertThat(cluster.order).containsExactly(SETTINGS.formatted("default", "b"));
    }

    @Test
    void anOlderCopyOnAnotherServerIsNotApplied() throws IOException {
        Path other = place.resolve("other/manifests");
        Files.createDirectories(other);
        Files.writeString(other.resolve("shop.yaml"), settings("a", "1"));
        start(other);
        await(() -> told.contains("applied shop"));
        awaitLaterChangeTime(other.resolve("shop.yaml"));
        start();
        write("shop.yaml", settings("a", "2"));
        await(() -> cluster.value("a").equals("2"));

        start(other);
        Files.writeString(other.resolve("last.yaml"), settings("b", "1"));
        await(() -> told.contains("applied last"));
        assertThat(cluster.value("a")).isEqualTo("2");

        Files.writeString(other.resolve("shop.yaml"), settings("a", "3"));
        await(() -> cluster.value("a").equals("3"));
    }

    @Test
    void anAddonRecordsWhatWasAppliedInK3sFormat() throws IOException {
        write("coredns.yaml", settings("a", "1"));
        start();
        await(() -> told.contains("applied coredns"));

        ObjectNode addon = cluster.objects.get(ADDON.formatted("coredns"));
        assertThat(addon.at("/spec/source").asString())
                .isEqualTo(directory().resolve("coredns.yaml").toString());
        assertThat(addon.at("/spec/checksum").asString()).hasSize(64);
        assertThat(addon.at("/metadata/annotations/addon.k3s.cattle.io~1gvks").asString())
                .isEqualTo("/v1, Kind=ConfigMap");
        // the value for CoreDNS in every K3s cluster
        assertThat(cluster.objects
                        .get(SETTINGS.formatted("default", "a"))
                        .at("/metadata/labels")
                        .path(HASH)
                        .asString())
                .isEqualTo("bce283298811743a0386ab510f2f67ef74240c57");

        cluster.delete(ADDON.formatted("coredns"));
        await(() -> cluster.objects.containsKey(ADDON.formatted("coredns")));
    }

    @Test
    void anAddonWithAnUnusableSourceDoesNotBlockOtherManifests() throws IOException {
        cluster.objects.put(ADDON.formatted("odd"), Addon.first("odd", "/").toObject());
        write("shop.yaml", settings("a", "1"));

        start();

        await(() -> cluster.value("a").equals("1"));
    }

    @Test
    void objectsOfADisabledFileAreDeleted() throws IOException {
        write("packed/inner.yaml", settings("a", "1"));
        write("own.yaml", settings("b", "1"));
        start();
        await(() -> told.containsAll(List.of("applied inner", "applied own")));
        stop();

        start("packed");

        await(() -> cluster.value("a").isEmpty() && !cluster.objects.containsKey(ADDON.formatted("inner")));
        assertThat(cluster.value("b")).isEqualTo("1");
    }
}
