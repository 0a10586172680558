package io.kvorum.localpath;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.http.Exchange;
import io.kvorum.http.QueryParameters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** An in-memory API with the provisioner running, and a node that records the requests it receives. */
final class StorageCluster implements AutoCloseable {
    private final MemoryApi server = new MemoryApi(InstantSource.system());
    /** The requests that kubelets received. */
    final List<String> asked = new CopyOnWriteArrayList<>();

    /** The parameters of those requests. */
    final List<QueryParameters> queries = new CopyOnWriteArrayList<>();

    /** False for a kubelet of release 1.1. */
    final AtomicBoolean keeps = new AtomicBoolean(true);

    /** The number of upcoming requests that fail. */
    final AtomicInteger failures = new AtomicInteger();

    /** The number of spaces that follow a kubelet's response. */
    final AtomicInteger padding = new AtomicInteger();

    final KubernetesClient client = Clients.inProcess(this::answer, List.of());
    final ObjectApi api = new ObjectApi(client);
    private final Informers informers = new Informers(client);
    private final LocalStorage storage =
            new LocalStorage(client, informers, "/data/volumes", "test", InstantSource.system());

    StorageCluster() {
        api.create(new NamespaceBuilder()
                .withNewMetadata()
                .withName("kube-system")
                .endMetadata()
                .build());
        api.create(new NodeBuilder()
                .withNewMetadata()
                .withName("a")
                .addToLabels("kubernetes.io/hostname", "box-a")
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .endStatus()
                .build());
        storage.start();
        try {
            assertThat(informers.start(Duration.ofSeconds(20))).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the informers start", e);
        }
        eventually(() -> assertThat(api.find(StorageClass.class, ObjectKey.ofCluster("local-path")))
                .hasValueSatisfying(
                        found -> assertThat(found.getVolumeBindingMode()).isEqualTo("WaitForFirstConsumer")));
    }

    @Override
    public void close() {
        storage.close();
        informers.close();
        client.close();
        server.shutDown();
    }

    private void answer(Exchange exchange) throws IOException {
        if (exchange.path().contains("/proxy/keptVolumes/") && !keeps.get()) {
            exchange.respond(404, "text/plain", "404 page not found".getBytes(StandardCharsets.UTF_8));
        } else if (exchange.path().contains("/proxy/")) {
            queries.add(exchange.query());
            if (failures.getAndDecrement() > 0) {
                exchange.respond(500, "text/plain", "mount the share".getBytes(StandardCharsets.UTF_8));
                return;
            }
            Optional<String> root = exchange.query().first("root");
            asked.add(
                    root.isPresent()
                            ? "%s %s below %s"
                                    .formatted(
                                            exchange.method(),
                                            exchange.query().first("folder").orElse(""),
                                            root.get())
                            : "%s %s in %s"
                                    .formatted(
                                            exchange.method(),
                                            exchange.path(),
                                            exchange.query().first("in").orElse("")));
            exchange.respond(
                    200, "application/json", ("{}" + " ".repeat(padding.get())).getBytes(StandardCharsets.UTF_8));
        } else {
            server.handle(exchange);
        }
    }

    static PersistentVolumeClaim claim(String name, String mode) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .addToAnnotations(VolumeAnnotations.PROVISIONER, "rancher.io/local-path")
                .addToAnnotations(VolumeAnnotations.SELECTED_NODE, "a")
                .endMetadata()
                .withNewSpec()
                .withAccessModes(mode)
                .withStorageClassName("local-path")
                .withNewResources()
                .addToRequests("storage", new Quantity("1Gi"))
                .endResources()
                .endSpec()
                .build();
    }

    ObjectKey volumeOf(PersistentVolumeClaim claim) {
        ObjectKey name = ObjectKey.ofCluster("pvc-" + claim.getMetadata().getUid());
        eventually(() -> assertThat(api.find(PersistentVolume.class, name)).isPresent());
        return name;
    }

    void configure(String json) {
        eventually(
                () -> assertThat(api.find(ConfigMap.class, StoragePaths.CONFIG)).isPresent());
        api.change(
                ConfigMap.class,
                StoragePaths.CONFIG,
                config -> new ConfigMapBuilder(config)
                        .addToData("config.json", json.replace('\'', '"'))
                        .build());
    }

    /** Binds a volume to a claim, as the PersistentVolume controller does. */
    void bind(ObjectKey claim, ObjectKey volume) {
        api.change(
                PersistentVolumeClaim.class,
                claim,
                live -> new PersistentVolumeClaimBuilder(live)
                        .editSpec()
                        .withVolumeName(volume.name())
                        .endSpec()
                        .build());
    }

    /** Waits for an Event in the claims' namespace with this reason and a message that contains these words. */
    void awaitEvent(String reason, String words) {
        eventually(() -> assertThat(
                        client.v1().events().inNamespace("default").list().getItems())
                .filteredOn(event -> event.getReason().equals(reason))
                .extracting(Event::getMessage)
                .anyMatch(message -> message.contains(words)));
    }

    /** Waits until the claim's selected node is cleared, so that the scheduler selects another. */
    void awaitNoNode(ObjectKey claim) {
        eventually(() -> assertThat(api.find(PersistentVolumeClaim.class, claim))
                .hasValueSatisfying(found -> assertThat(VolumeAnnotations.of(found, VolumeAnnotations.SELECTED_NODE))
                        .isEmpty()));
    }

    void release(ObjectKey name) {
        say(name, "Released");
    }

    void say(ObjectKey name, String phase) {
        api.changeStatus(
                PersistentVolume.class,
                name,
                volume -> new PersistentVolumeBuilder(volume)
                        .editOrNewStatus()
                        .withPhase(phase)
                        .endStatus()
                        .build());
    }
}
