package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType.Subresource;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authn.TokenRequests;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.WriteScope;
import java.io.IOException;
import java.time.InstantSource;
import tools.jackson.databind.node.ObjectNode;

/** Dispatches subresource requests. Thread-safe. */
final class Subresources {
    private static final DecodeTarget TOKEN_REQUEST = DecodeTarget.of(
            new GroupVersionKind("authentication.k8s.io", "v1", "TokenRequest"),
            "io.k8s.api.authentication.v1.TokenRequest");

    private final RequestDecoder bodies;
    private final ResponseWriter answers;
    private final WriteHandler writing;
    private final ReadHandler reading;
    private final Delegates delegates;
    private final Scales scales;
    private final Bindings bindings;
    private final Evictions evictions;

    Subresources(
            Registry registry,
            RequestDecoder bodies,
            ResponseWriter answers,
            WriteHandler writing,
            ReadHandler reading,
            Delegates delegates,
            InstantSource clock) {
        this.bodies = bodies;
        this.answers = answers;
        this.writing = writing;
        this.reading = reading;
        this.delegates = delegates;
        this.scales = new Scales(registry, bodies, new Patches(registry), answers, reading);
        this.bindings = new Bindings(registry, bodies, answers, clock);
        this.evictions = new Evictions(registry, bodies, answers, clock);
    }

    void handle(ResourceRequest call) throws IOException {
        Subresource subresource =
                call.type().subresource(call.info().subresource()).orElseThrow(ResourceHandler::noSuchResource);
        switch (subresource.name()) {
            case "status" -> part(call, WriteScope.STATUS);
            case "finalize" -> part(call, WriteScope.FINALIZE);
            case "ephemeralcontainers" -> part(call, WriteScope.EPHEMERAL_CONTAINERS);
            case "resize" -> part(call, WriteScope.RESIZE);
            case "approval" -> part(call, WriteScope.APPROVAL);
            case "scale" -> scales.handle(call);
            case "binding" -> bindings.bind(call, call.info().name());
            case "eviction" -> evictions.evict(call);
            case "token" -> token(call);
            case "log", "exec", "attach", "portforward" -> connect(call);
            default -> throw ResourceHandler.noSuchResource();
        }
    }

    /** Handles a POST to the bindings resource, where the Binding's metadata names the pod. */
    void bind(ResourceRequest call) throws IOException {
        bindings.bind(call, "");
    }

    private void part(ResourceRequest call, WriteScope part) throws IOException {
        switch (call.info().verb()) {
            case "get" -> reading.get(call);
            case "update", "patch" -> writing.change(call, part);
            default ->
                throw ApiException.methodNotAllowed(
                        call.info().verb(), call.type().id());
        }
    }

    private void token(ResourceRequest call) throws IOException {
        ObjectNode tokenRequest = bodies.object(call, TOKEN_REQUEST);
        ObjectNode account = reading.parent(call, "");

        Tree.fill(
                Tree.ensureObject(tokenRequest, "metadata"), "name", call.info().name());
        Tree.fill(Tree.ensureObject(tokenRequest, "spec"), "expirationSeconds", TokenRequests.DEFAULT_SECONDS);
        new RequestAdmission(call, Operation.CREATE, call.isDryRun()).admit(tokenRequest);
        long requested = Tree.number(tokenRequest, "spec", "expirationSeconds");
        ObjectNode issued = delegates.tokens().issue(call.request(), account, tokenRequest);
        long granted = Tree.number(issued, "spec", "expirationSeconds");
        if (granted < requested) {
            call.warn("requested expiration of %d seconds shortened to %d seconds".formatted(requested, granted));
        }
        Normalizer.normalizeRequest(TOKEN_REQUEST.schema(), issued);
        answers.tree(call, 201, issued);
    }

    private void connect(ResourceRequest call) throws IOException {
        if (call.info().subresource().equals("log")) {
            LogParameters.check(call);
        }
        ObjectNode target = reading.parent(call, "");
        if (!call.info().subresource().equals("log")) {
            admitConnection(call);
        }
        delegates.connections().connect(call.request(), call.exchange(), target);
    }

    static void admitConnection(ResourceRequest call) {
        new RequestAdmission(call, Operation.CONNECT, false).admit(ConnectOptions.of(call));
    }
}
