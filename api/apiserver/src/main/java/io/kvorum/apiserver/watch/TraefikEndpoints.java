package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.stale.StaleReads;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WatchOptions;
import io.kvorum.registry.storage.ObjectFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The EndpointSlices for a packaged Traefik that starts without a quorum. The stored slices cannot be updated then, and after a graceful
 * shutdown they have no ready endpoint. Traefik gets each Service's cluster IP instead, which the service proxy routes to the pods that
 * actually run. Thread-safe.
 */
public final class TraefikEndpoints {
    /** The version of these slices and their list. No stored slice has it, so Traefik later replaces them all. */
    public static final Revision REVISION = new Revision(1);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /** The time for the nodes to report their pods, and for the controllers to update the slices, after the quorum has returned. */
    private static final Duration HANDOVER = Duration.ofSeconds(30);

    private final Registry registry;

    public TraefikEndpoints(Registry registry) {
        this.registry = registry;
    }

    public boolean appliesToList(String user, ResourceType type) {
        return registry.isStale() && isOfTraefik(user, type);
    }

    /** A watch that continues from stored slices is not affected. */
    public boolean appliesToWatch(String user, ResourceType type, WatchOptions options) {
        return options.initialEvents() == WatchOptions.InitialEvents.ALWAYS
                ? appliesToList(user, type)
                : options.resourceVersion().equals(REVISION.toString()) && isOfTraefik(user, type);
    }

    private boolean isOfTraefik(String user, ResourceType type) {
        return type.id().equals(KnownResources.ENDPOINT_SLICES) && new StaleReads(registry).isPackagedTraefik(user);
    }

    /** Returns the slice as Traefik gets it. The slice of a headless Service keeps its endpoints. */
    public StoredObject view(StoredObject stored) {
        ObjectNode slice = ObjectFormat.parse(stored.value());
        String name = Tree.text(slice, "metadata", "labels", "kubernetes.io/service-name");
        if (!name.isEmpty()) {
            var path = new ObjectPath(registry.type(KnownResources.SERVICES), Fields.namespace(slice), name);
            registry.seek(path, "0")
                    .object()
                    .ifPresent(service -> useClusterIp(
                            slice, registry.tree(path.type(), service).path("spec")));
        }
        return new StoredObject(stored.key(), Bytes.utf8(slice.toString()), REVISION);
    }

    private static void useClusterIp(ObjectNode slice, JsonNode service) {
        String address = service.path("clusterIP").asString("");
        if (address.isEmpty() || address.equals("None")) {
            return;
        }
        slice.put("addressType", address.contains(":") ? "IPv6" : "IPv4");
        ObjectNode endpoint = slice.putArray("endpoints").addObject();
        endpoint.putArray("addresses").add(address);
        endpoint.putObject("conditions").put("ready", true).put("serving", true).put("terminating", false);
        ArrayNode ports = slice.putArray("ports");
        for (JsonNode port : service.path("ports")) {
            ports.addObject()
                    .put("name", "")
                    .setAll((ObjectNode) port)
                    .retain("name", "port", "protocol", "appProtocol");
        }
    }

    /**
     * Sends the slices and their changes until the deadline.
     *
     * @throws ApiException 410 when Traefik must list the stored slices
     */
    void stream(ResourceType type, WatchOptions options, boolean marksEndOfInitial, long deadline, EventStream out)
            throws IOException, InterruptedException {
        if (!registry.isStale()) {
            throw expired();
        }
        ObjectWatch watch = registry.watch(
                type,
                new WatchOptions(options.namespace(), options.selection(), "0", WatchOptions.InitialEvents.ALWAYS));
        write(watch.initialEvents(), out);
        if (marksEndOfInitial) {
            out.bookmark(REVISION, true);
        }
        long lastStale = System.nanoTime();
        for (long now = lastStale; now - deadline < 0; now = System.nanoTime()) {
            out.flush();
            if (registry.isStale()) {
                lastStale = now;
            } else if (now - lastStale > HANDOVER.toNanos()) {
                throw expired();
            }
            write(watch.next(CHECK_INTERVAL), out);
        }
    }

    private void write(List<WatchEvent> events, EventStream out) throws IOException {
        for (WatchEvent event : events) {
            out.event(event.showingUnshared(view(event.object())));
        }
    }

    private static ApiException expired() {
        return ApiException.expired("the quorum has returned; list the EndpointSlices again");
    }
}
