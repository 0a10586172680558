package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.FieldManagement;
import io.kvorum.registry.request.Update;
import io.kvorum.registry.request.WriteScope;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Handles the {@code scale} subresource of any kind. Thread-safe. */
final class Scales {
    private static final DecodeTarget SCALE =
            DecodeTarget.of(new GroupVersionKind("autoscaling", "v1", "Scale"), "io.k8s.api.autoscaling.v1.Scale");

    static final TableLayout COLUMNS = TableLayout.of(
            row -> row.name()
                    .number(Tree.number(row.object(), "spec", "replicas"))
                    .number(Tree.number(row.object(), "status", "replicas"))
                    .age(),
            Column.named(),
            Column.number("Desired", "Desired number of replicas."),
            Column.number("Available", "Current number of replicas."),
            Column.age());

    private final Registry registry;
    private final RequestDecoder bodies;
    private final Patches patches;
    private final ResponseWriter answers;
    private final ReadHandler reading;

    Scales(Registry registry, RequestDecoder bodies, Patches patches, ResponseWriter answers, ReadHandler reading) {
        this.registry = registry;
        this.bodies = bodies;
        this.patches = patches;
        this.answers = answers;
        this.reading = reading;
    }

    void handle(ResourceRequest call) throws IOException {
        ObjectNode object = switch (call.info().verb()) {
            case "get" -> withReplicas(call, reading.parent(call, call.parameter("resourceVersion")));
            case "update" -> {
                ObjectNode wanted = bodies.object(call, SCALE);
                call.checkName(wanted);
                yield update(call, current -> scaled(call, current, wanted));
            }
            case "patch" -> {
                if (Patches.isApply(call)) {
                    yield applied(call);
                }
                Update patch = patches.patch(call, SCALE);
                yield update(call, current -> scaled(call, current, patch.apply(scale(call, current))));
            }
            default ->
                throw ApiException.methodNotAllowed(
                        call.info().verb(), call.type().id());
        };
        answers.tree(call, 200, scale(call, object));
    }

    /**
     * Requires the object to have the replicas field. A missing field must not be read as zero replicas, because an autoscaler would
     * then stop scaling.
     */
    private static ObjectNode withReplicas(ResourceRequest call, ObjectNode object) {
        List<String> path = call.kind().scale().wanted();
        if (!Tree.has(object, path.toArray(String[]::new))) {
            throw ApiException.internal(
                    "the spec replicas field \".%s\" does not exist".formatted(String.join(".", path)));
        }
        return object;
    }

    private ObjectNode update(ResourceRequest call, Update update) {
        return registry.tree(
                call.type(), registry.update(call.path(), WriteScope.OBJECT, update, call.writing(Operation.UPDATE)));
    }

    /** Runs a server-side apply on the parent object's replicas field, so that the field manager is recorded in the parent object. */
    private ObjectNode applied(ResourceRequest call) throws IOException {
        ObjectNode scale = patches.configuration(call, SCALE);
        ObjectNode configuration = Tree.object();
        configuration.put("apiVersion", call.type().groupVersion().apiVersion());
        configuration.put("kind", call.type().kind());
        configuration.set(
                "metadata", Tree.ensureObject(scale, "metadata").retain("name", "namespace", "uid", "resourceVersion"));
        JsonNode replicas = Tree.at(scale, "spec", "replicas");
        if (!replicas.isMissingNode()) {
            call.kind().scale().put(configuration, replicas);
        }
        Update applying = patches.apply(call, configuration);
        return registry.tree(
                call.type(),
                registry.update(
                        call.path(),
                        WriteScope.OBJECT,
                        applying,
                        call.writing(Operation.UPDATE).tracked(new FieldManagement.Given())));
    }

    private static ObjectNode scaled(ResourceRequest call, ObjectNode current, ObjectNode scale) {
        JsonNode replicas = Tree.at(scale, "spec", "replicas");
        if (!replicas.isMissingNode() && (!replicas.isIntegralNumber() || replicas.longValue() < 0)) {
            throw ApiException.invalid(
                    "Scale",
                    "autoscaling",
                    Tree.text(current, "metadata", "name"),
                    List.of(new Cause(
                            "FieldValueInvalid",
                            "Invalid value: %s: must be greater than or equal to 0".formatted(replicas),
                            "spec.replicas")));
        }
        call.kind().scale().put(current, current.numberNode((int) replicas.longValue(0)));
        ObjectNode metadata = Tree.ensureObject(current, "metadata");

        copy(scale, metadata, "resourceVersion");
        copy(scale, metadata, "uid");
        return current;
    }

    private static void copy(ObjectNode scale, ObjectNode metadata, String field) {
        String text = Tree.text(scale, "metadata", field);
        if (!text.isEmpty()) {
            metadata.put(field, text);
        }
    }

    private static ObjectNode scale(ResourceRequest call, ObjectNode object) {
        ObjectNode scale = call.kind().scale().scale(object);
        Normalizer.normalizeRequest(SCALE.schema(), scale);
        return scale;
    }
}
