package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.memory.RequestCosts;
import io.kvorum.registry.request.WriteAdmission;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Runs admission for the writes of one request, and forwards warnings and audit annotations. Used by the request's thread. */
final class RequestAdmission implements WriteAdmission {
    private final ResourceRequest call;
    private final Operation operation;
    private final boolean isDryRun;
    private final ObjectNode deletion;
    private @Nullable AdmissionContext context;

    RequestAdmission(ResourceRequest call, Operation operation, boolean isDryRun) {
        this(call, operation, isDryRun, Tree.object());
    }

    /** @param deletion the DeleteOptions of a delete request */
    RequestAdmission(ResourceRequest call, Operation operation, boolean isDryRun, ObjectNode deletion) {
        this.deletion = deletion;
        this.call = call;
        this.operation = operation;
        this.isDryRun = isDryRun;
    }

    /** Starts a write attempt with fresh state. */
    @Override
    public void change(@Nullable ObjectNode object, @Nullable ObjectNode old) {
        call.memory().work().require(RequestCosts.ofTrees(object, old));
        AdmissionContext fresh = call.admissionContext(isDryRun, deletion);
        context = fresh;
        try {
            call.admission().change(request(object, old, fresh));
        } finally {
            fresh.auditNotes().forEach(call.request().notes()::annotate);
            call.request().notes().addWait(fresh.takeWebhookNanos());
            call.warn(fresh.warnings());
        }
    }

    @Override
    public void check(@Nullable ObjectNode object, @Nullable ObjectNode old) {
        AdmissionContext shared =
                Objects.requireNonNull(context, "mutating admission must run before validating admission");
        AdmissionRequest request = request(object, old, shared);
        call.request().notes().nameObject(request.objectName());
        try {
            call.admission().check(request);
        } finally {
            shared.auditNotes().forEach(call.request().notes()::annotate);
            call.request().notes().addWait(shared.takeWebhookNanos());
            call.warn(shared.warnings());
        }
    }

    @Override
    public void warn(String text) {
        call.warn(text);
    }

    @Override
    public void checkSize(int bytes, int oldBytes) {
        call.memory().server().admit(call.info(), bytes, oldBytes);
    }

    /** Admits an object that is not stored, such as a binding or the options of an exec. */
    void admit(ObjectNode object) {
        change(object, null);
        check(object, null);
    }

    private AdmissionRequest request(@Nullable ObjectNode object, @Nullable ObjectNode old, AdmissionContext shared) {
        String name = call.info().name();
        return new AdmissionRequest(
                operation,
                call.type(),
                call.info().subresource(),
                call.namespace(),
                name.isEmpty() ? nameOf(object) : name,
                object,
                old,
                call.request().caller(),
                shared);
    }

    private static String nameOf(@Nullable ObjectNode object) {
        return object == null ? "" : object.path("metadata").path("name").asString("");
    }
}
