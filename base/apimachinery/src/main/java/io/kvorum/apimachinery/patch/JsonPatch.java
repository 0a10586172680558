package io.kvorum.apimachinery.patch;

import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.TreeSize;
import io.kvorum.apimachinery.patch.JsonPointer.NotThere;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** A JSON patch (RFC 6902): a list of operations that is applied atomically. */
public final class JsonPatch implements Patch {
    private static final int MAX_OPERATIONS = 10_000;

    private sealed interface Operation {
        record Add(JsonPointer path, JsonNode value) implements Operation {}

        record Remove(JsonPointer path) implements Operation {}

        record Replace(JsonPointer path, JsonNode value) implements Operation {}

        record Move(JsonPointer from, JsonPointer path) implements Operation {}

        record Copy(JsonPointer from, JsonPointer path) implements Operation {}

        record Test(JsonPointer path, JsonNode value) implements Operation {}
    }

    private final JsonNode document;
    private final List<Operation> operations;

    private JsonPatch(JsonNode document, List<Operation> operations) {
        this.document = document;
        this.operations = List.copyOf(operations);
    }

    /** @throws ApiException 400 if it is not a list of operations, 413 if it has too many, 422 for a malformed one */
    public static JsonPatch of(JsonNode document) {
        if (document.isNull()) {
            return new JsonPatch(document, List.of());
        }
        if (!(document instanceof ArrayNode list)
                || !list.valueStream().allMatch(item -> item.isObject() || item.isNull())) {
            throw ApiException.badRequest(
                    "error decoding patch: json: cannot unmarshal object into Go value of type jsonpatch.Patch");
        }
        if (list.size() > MAX_OPERATIONS) {
            throw ApiException.tooLarge(
                    "Request entity too large: The allowed maximum operations in a JSON patch is %d, got %d"
                            .formatted(MAX_OPERATIONS, list.size()));
        }
        List<Operation> operations = new ArrayList<>();
        list.forEach(item -> operations.add(operation(item)));
        return new JsonPatch(document, operations);
    }

    private static Operation operation(JsonNode item) {
        String name = Tree.text(item, "op");
        JsonPointer path = pointer(item, "path");
        return switch (name) {
            case "add" -> new Operation.Add(path, value(item));
            case "replace" -> new Operation.Replace(path, value(item));
            case "test" -> new Operation.Test(path, item.path("value"));
            case "remove" -> new Operation.Remove(path);
            case "move" -> new Operation.Move(pointer(item, "from"), path);
            case "copy" -> new Operation.Copy(pointer(item, "from"), path);
            default -> throw ApiException.unprocessable();
        };
    }

    private static JsonPointer pointer(JsonNode item, String field) {
        if (!item.path(field).isString()) {
            throw ApiException.unprocessable();
        }
        try {
            return JsonPointer.parse(item.path(field).stringValue());
        } catch (NotThere e) {
            throw ApiException.unprocessable();
        }
    }

    /** Returns the operation's value. An operation without a value sets null. */
    private static JsonNode value(JsonNode item) {
        return item.has("value") ? item.get("value") : NullNode.getInstance();
    }

    @Override
    public JsonNode document() {
        return document;
    }

    @Override
    public ObjectNode applyTo(ObjectNode current) {
        JsonNode root = current.deepCopy();
        // Repeated copy operations can grow the object exponentially, so the size that they add is limited, as in
        // upstream.
        TreeSize copied = new TreeSize(Limits.UPSTREAM);
        try {
            for (Operation operation : operations) {
                if (operation instanceof Operation.Copy copy) {
                    copied.add(copy.from().read(root));
                }
                root = apply(operation, root);
            }
        } catch (NotThere e) {
            throw ApiException.unprocessable();
        }
        if (root instanceof ObjectNode object) {
            new TreeSize(Limits.UPSTREAM).add(object); // operations can nest values deeper than any document
            return object;
        }
        throw ApiException.unprocessable();
    }

    private static JsonNode apply(Operation operation, JsonNode root) {
        return switch (operation) {
            case Operation.Add(JsonPointer path, JsonNode value) -> path.add(root, value.deepCopy());
            case Operation.Remove(JsonPointer path) -> {
                path.remove(root);
                yield root;
            }
            case Operation.Replace(JsonPointer path, JsonNode value) -> path.replace(root, value.deepCopy());
            case Operation.Copy(JsonPointer from, JsonPointer path) ->
                path.add(root, from.read(root).deepCopy());
            case Operation.Move(JsonPointer from, JsonPointer path) -> path.add(root, from.remove(root));
            case Operation.Test(JsonPointer path, JsonNode value) -> {
                test(path, value, root);
                yield root;
            }
        };
    }

    /** As in upstream's library, a test for null also passes for an absent value. */
    private static void test(JsonPointer path, JsonNode expected, JsonNode root) {
        JsonNode found = path.read(root);
        boolean isNothing = found.isNull() && (expected.isNull() || expected.isMissingNode());
        if (!isNothing && !JsonEquality.of(found, expected)) {
            throw new NotThere("testing value " + path + " failed");
        }
    }
}
