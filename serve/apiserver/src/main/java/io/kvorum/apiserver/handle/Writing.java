package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.Decoded;
import io.kvorum.apimachinery.codec.Target;
import io.kvorum.apimachinery.patch.Patch;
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
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The verbs that change objects; any thread. */
final class Writing {
    private final Registry registry;
    private final Bodies bodies;
    private final Answers answers;
    private final CreateRight mayCreate;

    Writing(Registry registry, Bodies bodies, Answers answers, CreateRight mayCreate) {
        this.registry = registry;
        this.bodies = bodies;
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
            Tree.ensureObject(object, "metadata").remove("resourceVersion");
            answers.object(call, 201, create(call, object));
        }
    }

    private StoredObject replace(Call call, Part part, ObjectNode object) {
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
        if (Bodies.isApply(call)) {
            apply(call, part);
            return;
        }
        Patch patch = bodies.patch(call, call.type().schema());
        List<String> warnings = new ArrayList<>();
        StoredObject patched = registry.update(
                call.path(),
                part,
                current -> {
                    Decoded decoded = bodies.conform(call, patch.applyTo(current));
                    warnings.clear();
                    warnings.addAll(decoded.warnings());
                    return decoded.object();
                },
                call.writing(Operation.UPDATE));
        call.warn(warnings);
        answers.object(call, 200, patched);
    }

    private void apply(Call call, Part part) throws IOException {
        ObjectNode configuration = bodies.configuration(call, Target.of(call.type()));
        switch (part) {
            case OBJECT, SERVER -> {
                if (call.type().hasStatus()) {
                    configuration.remove("status");
                }
            }
            case STATUS, APPROVAL -> configuration.retain("apiVersion", "kind", "metadata", "status");
            case FINALIZE, EPHEMERAL_CONTAINERS, RESIZE ->
                configuration.retain("apiVersion", "kind", "metadata", "spec");
        }
        Update applying = registry.applying(
                call.type(),
                configuration,
                call.manager(),
                call.exchange().query().flag("force"));
        WriteOptions changing = call.writing(Operation.UPDATE).tracked(new Tracking.Given());
        try {
            answers.object(call, 200, registry.update(call.path(), part, applying, changing));
        } catch (ApiException e) {
            boolean isMissing = e.status().reason().equals("NotFound");
            if (!isMissing || part != Part.OBJECT) {
                throw e;
            }
            answers.object(call, 201, applyAnew(call, applying));
        }
    }

    private StoredObject applyAnew(Call call, Update applying) {
        ObjectNode object = applying.apply(Tree.object());
        String name = Tree.text(object, "metadata", "name");
        if (!name.equals(call.info().name())) {
            throw ApiException.badRequest("the name of the object (%s) does not match the name on the URL (%s)"
                    .formatted(name, call.info().name()));
        }
        mayCreate.require(call.request());
        return registry.create(
                call.type(),
                call.namespace(),
                object,
                call.writing(Operation.CREATE).tracked(new Tracking.Given()));
    }

    void delete(Call call) throws IOException {
        Bodies.Deletion deletion = bodies.deletion(call);
        Deleted deleted =
                registry.delete(call.path(), deletion.options(), call.writing(Operation.DELETE, deletion.isDryRun()));
        if (!deleted.isGone() || call.type().returnsDeleted()) {
            answers.object(call, 200, deleted.object());
        } else {
            ObjectNode metadata = registry.format(call.type()).metadata(deleted.object());
            answers.status(call, success(call, call.info().name(), metadata));
        }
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
        Bodies.Deletion deletion = bodies.deletion(call);
        ObjectList list = registry.list(call.type(), Reading.options(call));
        // who wants everything deleted means what cannot be read as well, or a namespace would leave it behind
        List<StoredObject> deleted = registry.delete(
                call.type(),
                list,
                call.selection().isEverything(),
                deletion.options(),
                () -> call.writing(Operation.DELETE, deletion.isDryRun()));
        answers.deleted(call, deleted, list.revision());
    }
}
