package io.kvorum.membership;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.serverconnection.balancer.ServerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reports the cluster's servers, from the endpoints of the Service {@code kubernetes}. Runs in the background until it is closed. */
public final class ServerListWatcher implements AutoCloseable {
    private static final Duration FIRST_LIST = Duration.ofSeconds(30);
    private static final ObjectKey SLICE = new ObjectKey("default", "kubernetes");

    private final Consumer<List<ServerAddress>> told;
    private final Informers informers;
    private final Informer<EndpointSlice> slices;
    private final BackgroundTask task;

    /** @param client authorized to read endpoints */
    public ServerListWatcher(KubernetesClient client, Consumer<List<ServerAddress>> told) {
        this.told = told;
        this.informers = new Informers(client);
        this.slices = informers.of(EndpointSlice.class, InformerScope.object(SLICE));
        slices.onChange((before, after) -> tell());
        this.task =
                BackgroundTask.named("server-list").every(Duration.ofSeconds(1)).build(this::awaitFirstList);
    }

    public void start() {
        task.start();
    }

    private void awaitFirstList() throws InterruptedException {
        if (task.idle(() -> informers.start(FIRST_LIST))) {
            tell();
            task.cancel();
        }
    }

    private void tell() {
        told.accept(servers(slices.all()));
    }

    /** Reads only the slice that the API servers maintain. Users of its namespace can create others with the Service's label. */
    static List<ServerAddress> servers(List<EndpointSlice> slices) {
        List<ServerAddress> servers = new ArrayList<>();
        slices.stream().filter(slice -> ObjectKey.of(slice).equals(SLICE)).forEach(slice -> addAll(servers, slice));
        return servers;
    }

    private static void addAll(List<ServerAddress> servers, EndpointSlice slice) {
        if (slice.getPorts().isEmpty() || slice.getPorts().getFirst().getPort() == null) {
            return;
        }
        int port = slice.getPorts().getFirst().getPort();
        for (Endpoint endpoint : slice.getEndpoints()) {
            endpoint.getAddresses().forEach(address -> servers.add(new ServerAddress(address, port)));
        }
    }

    @Override
    public void close() {
        task.close();
        informers.close();
    }
}
