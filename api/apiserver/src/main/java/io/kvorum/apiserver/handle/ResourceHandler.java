package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.table.Tables;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.Admission;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.memory.Reservations;
import io.kvorum.apiserver.routing.Route;
import io.kvorum.apiserver.stale.StaleReads;
import io.kvorum.apiserver.watch.WatchResponder;
import io.kvorum.http.Exchange;
import io.kvorum.registry.Registry;
import java.io.IOException;
import java.time.InstantSource;
import java.util.random.RandomGenerator;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Dispatches the verbs of all resources and subresources. Thread-safe; each request has a virtual thread. */
public final class ResourceHandler {
    private final Registry registry;
    private final Admission admission;
    private final Delegates delegates;
    private final ReadHandler reading;
    private final WriteHandler writing;
    private final Subresources subresources;
    private final RequestDecoder bodies;
    private final ResponseWriter answers;
    private final ComponentStatuses components;

    /** @param chance randomises the timeout of watches that set none */
    public ResourceHandler(
            Registry registry, Admission admission, Delegates delegates, InstantSource clock, RandomGenerator chance) {
        this.registry = registry;
        this.admission = admission;
        this.delegates = delegates;
        this.bodies = new RequestDecoder(registry.kinds());
        Tables tables = new Tables(clock);
        this.answers = new ResponseWriter(registry, tables, clock);
        WatchResponder watches = new WatchResponder(registry, delegates.watchMetrics(), chance);
        this.reading = new ReadHandler(registry, answers, tables, watches, delegates.localPods());
        this.writing = new WriteHandler(registry, bodies, new Patches(registry), answers, delegates.creating());
        this.components = new ComponentStatuses(registry, answers);
        this.subresources = new Subresources(registry, bodies, answers, writing, reading, delegates, clock);
    }

    /**
     * Handles a resource request.
     *
     * @throws ApiException before the response has started; the caller sends its Status
     */
    public void handle(Route.Resource route, Authorized request, Exchange exchange) throws IOException {
        try (Reservations reserved = delegates.memory().reserve(request.caller().user(), exchange)) {
            handle(call(route, request, exchange, reserved));
        }
    }

    private ResourceRequest call(Route.Resource route, Authorized request, Exchange exchange, Reservations reserved) {
        return new ResourceRequest(request, exchange, route.type(), route.kind(), admission, reserved);
    }

    private void handle(ResourceRequest call) throws IOException {
        if (!call.isOwnComponent()) {
            call.kind().deprecation().ifPresent(call::warn);
        }
        checkPath(call);
        VirtualResource virtual = delegates.virtual().get(call.type().id().qualified());
        if (!call.info().subresource().isEmpty()) {
            subresources.handle(call);
        } else if (virtual != null) {
            ask(call, virtual);
        } else if (call.type().id().qualified().equals("bindings")) {
            subresources.bind(call);
        } else {
            byVerb(call);
        }
    }

    /**
     * Runs admission for a proxy request.
     *
     * @throws ApiException when a plugin, policy or webhook rejects it, or its target would be chosen from stale data
     */
    public void admitConnection(Route.Resource route, Authorized request, Exchange exchange) {
        try (Reservations reserved = delegates.memory().reserve(request.caller().user(), exchange)) {
            new StaleReads(registry).check(request, registry.staleSince());
            Subresources.admitConnection(call(route, request, exchange, reserved));
        }
    }

    static ApiException noSuchResource() {
        return new ApiException(
                new ApiStatus(404, "NotFound", "the server could not find the requested resource", null));
    }

    private void ask(ResourceRequest call, VirtualResource virtual) throws IOException {
        ObjectNode review = bodies.object(call);
        Normalizer.normalizeRequest(call.type().schema(), review);
        ArrayNode owners = registry.managedFieldsOfNew(call.type(), review, call.manager());
        ObjectNode answer = virtual.create(call.request(), review);
        Normalizer.normalizeRequest(call.type().schema(), answer);
        if (!owners.isEmpty()) {
            Tree.ensureObject(answer, "metadata").set("managedFields", owners);
        }
        answers.tree(call, 201, answer);
    }

    private static void checkPath(ResourceRequest call) {
        String name = call.info().name();
        if (name.equals(".") || name.equals("..") || name.contains("%")) {
            String why = name.contains("%") ? "may not contain '%'" : "may not be '" + name + "'";
            throw ApiException.badRequest("Name parameter invalid: \"%s\": %s".formatted(name, why));
        }
    }

    private void byVerb(ResourceRequest call) throws IOException {
        String verb = call.info().verb();
        if (call.type().id().qualified().equals("componentstatuses")) {
            components.handle(call);
            return;
        }
        switch (verb) {
            case "get" -> reading.get(call);
            case "list" -> reading.list(call);
            case "watch" -> reading.watch(call);
            case "create" -> writing.create(call);
            case "update" -> writing.update(call);
            case "patch" -> writing.patch(call);
            case "delete" -> writing.delete(call);
            case "deletecollection" -> writing.deleteCollection(call);
            default -> throw ApiException.methodNotAllowed(verb, call.type().id());
        }
    }
}
