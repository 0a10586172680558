package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.request.DeleteResult;
import io.kvorum.registry.request.FieldManagement;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.Update;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Handles create, update, patch and delete. Thread-safe. */
final class WriteHandler {
    private static final int APPLY_TRIES = 4;

    private final Registry registry;
    private final RequestDecoder bodies;
    private final Patches patches;
    private final ResponseWriter answers;
    private final CreateAuthorizer mayCreate;

    WriteHandler(
            Registry registry,
            RequestDecoder bodies,
            Patches patches,
            ResponseWriter answers,
            CreateAuthorizer mayCreate) {
        this.registry = registry;
        this.bodies = bodies;
        this.patches = patches;
        this.answers = answers;
        this.mayCreate = mayCreate;
    }

    void create(ResourceRequest call) throws IOException {
        answers.object(call, 201, create(call, bodies.object(call)));
    }

    private StoredObject create(ResourceRequest call, ObjectNode object) {
        return registry.create(call.type(), call.namespace(), object, call.writing(Operation.CREATE));
    }

    void update(ResourceRequest call) throws IOException {
        ObjectNode object = bodies.object(call);
        try {
            answers.object(call, 200, replace(call, WriteScope.OBJECT, object));
        } catch (ApiException e) {
            boolean isMissing = e.status().reason().equals("NotFound");
            if (!isMissing || !call.kind().isCreatedByUpdate()) {
                throw e;
            }
            mayCreate.require(call.request());
            String uid = Tree.text(object, "metadata", "uid");
            if (!uid.isEmpty()) {
                throw ApiException.conflict(
                        call.type().id(),
                        call.info().name(),
                        "Precondition failed: UID in precondition: %s, UID in object meta: ".formatted(uid));
            }
            if (!call.isDryRun()) {
                Tree.ensureObject(object, "metadata").remove("resourceVersion");
            }
            answers.object(call, 201, create(call, object));
        }
    }

    private StoredObject replace(ResourceRequest call, WriteScope part, ObjectNode object) {
        call.checkName(object);
        return registry.update(call.path(), part, current -> object.deepCopy(), call.writing(Operation.UPDATE));
    }

    void patch(ResourceRequest call) throws IOException {
        change(call, WriteScope.OBJECT);
    }

    /** Handles a PUT or PATCH that addresses the whole object but changes only the given part. */
    void change(ResourceRequest call, WriteScope part) throws IOException {
        if (call.info().verb().equals("update")) {
            answers.object(call, 200, replace(call, part, bodies.object(call)));
            return;
        }
        if (Patches.isApply(call)) {
            apply(call, part);
            return;
        }
        Update patch = patches.patch(call, DecodeTarget.of(call.type()));
        answers.object(call, 200, registry.update(call.path(), part, patch, call.writing(Operation.UPDATE)));
    }

    /**
     * Handles a server-side apply, and creates the object if it is missing. If another request creates the object first, the
     * configuration is applied to that object.
     */
    private void apply(ResourceRequest call, WriteScope part) throws IOException {
        Update applying = patches.apply(call, patches.configuration(call, DecodeTarget.of(call.type())));
        for (int tries = 1; ; tries++) {
            try {
                WriteOptions options = call.writing(Operation.UPDATE).tracked(new FieldManagement.Given());
                answers.object(call, 200, registry.update(call.path(), part, applying, options));
                return;
            } catch (ApiException e) {
                if (!e.status().reason().equals("NotFound") || part != WriteScope.OBJECT) {
                    throw e;
                }
            }
            try {
                answers.object(call, 201, createByApply(call, applying));
                return;
            } catch (ApiException e) {
                if (!e.status().reason().equals("AlreadyExists") || tries == APPLY_TRIES) {
                    throw e;
                }
            }
        }
    }

    private StoredObject createByApply(ResourceRequest call, Update applying) {
        ObjectNode object = applying.apply(Tree.object());
        mayCreate.require(call.request());
        Tree.ensureObject(object, "metadata").remove("resourceVersion");
        return registry.create(
                call.type(),
                call.namespace(),
                object,
                call.writing(Operation.CREATE).tracked(new FieldManagement.Given()));
    }

    void delete(ResourceRequest call) throws IOException {
        RequestDecoder.Deletion deletion = deletion(call);
        DeleteResult deleted = registry.delete(call.path(), deletion.options(), call.deleting(deletion));
        if (!deleted.isGone() || call.type().returnsDeleted()) {
            answers.object(call, !deleted.isGone() && deletion.asksForDependents() ? 202 : 200, deleted.object());
        } else {
            ObjectNode metadata = registry.format(call.type()).metadata(deleted.object());
            answers.status(call, success(call, call.info().name(), metadata));
        }
    }

    private RequestDecoder.Deletion deletion(ResourceRequest call) throws IOException {
        RequestDecoder.Deletion deletion = bodies.deletion(call);
        if (call.type().id().qualified().equals("jobs.batch")
                && deletion.options().propagation().isEmpty()) {
            call.warn(
                    "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set"
                            + " propagationPolicy=Orphan to suppress this warning");
        }
        return deletion;
    }

    static ApiStatus success(ResourceRequest call, String name, ObjectNode object) {
        return ApiStatus.success(new ApiStatus.Details(
                name,
                call.type().id().group(),
                call.type().id().resource(),
                Tree.text(object, "metadata", "uid"),
                List.of(),
                0));
    }

    void deleteCollection(ResourceRequest call) throws IOException {
        RequestDecoder.Deletion deletion = deletion(call);
        ObjectList list = registry.list(call.type(), ReadHandler.options(call));
        registry.requireCurrent(list.staleSince());
        // also delete unreadable objects, or a namespace deletion would leave them behind
        List<StoredObject> deleted = registry.delete(
                call.type(), list, call.selection().isEverything(), deletion.options(), () -> call.deleting(deletion));
        answers.deleted(call, deleted, list);
    }
}
