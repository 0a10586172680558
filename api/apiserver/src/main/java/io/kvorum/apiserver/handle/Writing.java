package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.Target;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.AdmissionRequest.Operation;
import io.kvorum.registry.Deleted;
import io.kvorum.registry.ObjectList;
import io.kvorum.registry.Part;
import io.kvorum.registry.Registry;
import io.kvorum.registry.Tracking;
import io.kvorum.registry.Update;
import io.kvorum.registry.WriteOptions;
import io.kvorum.registry.cache.StoredObject;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Handles create, update, patch and delete. Thread-safe. */
final class Writing {
    private static final int APPLY_TRIES = 4;

    private final Registry registry;
    private final Bodies bodies;
    private final Patches patches;
    private final Answers answers;
    private final CreateRight mayCreate;

    Writing(Registry registry, Bodies bodies, Patches patches, Answers answers, CreateRight mayCreate) {
        this.registry = registry;
        this.bodies = bodies;
        this.patches = patches;
        this.answers = answers;
        this.mayCreate = mayCreate;
    }

    void create(Call call) throws IOException {
        answers.object(call, 201, create(call, bodies.object(call)));
    }

    private StoredObject create(Call call, ObjectNode object) {
        return registry.create(call.type(), call.namespace(), object, call.writing(Operation.CREATE));
    }

    void update(Call call) throws IOException {
        ObjectNode object = bodies.object(call);
        try {
            answers.object(call, 200, replace(call, Part.OBJECT, object));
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

    private StoredObject replace(Call call, Part part, ObjectNode object) {
        call.checkName(object);
        return registry.update(call.path(), part, current -> object.deepCopy(), call.writing(Operation.UPDATE));
    }

    void patch(Call call) throws IOException {
        change(call, Part.OBJECT);
    }

    /** A PUT or PATCH of the whole object's form that changes only one part of it. */
    void change(Call call, Part part) throws IOException {
        if (call.info().verb().equals("update")) {
            answers.object(call, 200, replace(call, part, bodies.object(call)));
            return;
        }
        if (Patches.isApply(call)) {
            apply(call, part);
            return;
        }
        Update patch = patches.patch(call, Target.of(call.type()));
        answers.object(call, 200, registry.update(call.path(), part, patch, call.writing(Operation.UPDATE)));
    }

    /** Creates the object if it is missing; if another request creates it first, applies to that one. */
    private void apply(Call call, Part part) throws IOException {
        Update applying = patches.apply(call, patches.configuration(call, Target.of(call.type())));
        for (int tries = 1; ; tries++) {
            try {
                WriteOptions options = call.writing(Operation.UPDATE).tracked(new Tracking.Given());
                answers.object(call, 200, registry.update(call.path(), part, applying, options));
                return;
            } catch (ApiException e) {
                if (!e.status().reason().equals("NotFound") || part != Part.OBJECT) {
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

    private StoredObject createByApply(Call call, Update applying) {
        ObjectNode object = applying.apply(Tree.object());
        mayCreate.require(call.request());
        Tree.ensureObject(object, "metadata").remove("resourceVersion");
        return registry.create(
                call.type(),
                call.namespace(),
                object,
                call.writing(Operation.CREATE).tracked(new Tracking.Given()));
    }

    void delete(Call call) throws IOException {
        Bodies.Deletion deletion = deletion(call);
        Deleted deleted = registry.delete(call.path(), deletion.options(), call.deleting(deletion));
        if (!deleted.isGone() || call.type().returnsDeleted()) {
            answers.object(call, !deleted.isGone() && deletion.asksForDependents() ? 202 : 200, deleted.object());
        } else {
            ObjectNode metadata = registry.format(call.type()).metadata(deleted.object());
            answers.status(call, success(call, call.info().name(), metadata));
        }
    }

    private Bodies.Deletion deletion(Call call) throws IOException {
        Bodies.Deletion deletion = bodies.deletion(call);
        if (call.type().id().qualified().equals("jobs.batch")
                && deletion.options().propagation().isEmpty()) {
            call.warn(
                    "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set"
                            + " propagationPolicy=Orphan to suppress this warning");
        }
        return deletion;
    }

    static ApiStatus success(Call call, String name, ObjectNode object) {
        return ApiStatus.success(new ApiStatus.Details(
                name,
                call.type().id().group(),
                call.type().id().resource(),
                Tree.text(object, "metadata", "uid"),
                List.of(),
                0));
    }

    void deleteCollection(Call call) throws IOException {
        Bodies.Deletion deletion = deletion(call);
        ObjectList list = registry.list(call.type(), Reading.options(call));
        // also delete unreadable objects, or a namespace deletion would leave them behind
        List<StoredObject> deleted = registry.delete(
                call.type(), list, call.selection().isEverything(), deletion.options(), () -> call.deleting(deletion));
        answers.deleted(call, deleted, list);
    }
}
