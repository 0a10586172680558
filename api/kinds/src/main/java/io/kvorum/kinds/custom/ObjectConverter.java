package io.kvorum.kinds.custom;

import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** A conversion webhook, which converts custom resources between versions. Thread-safe. */
@FunctionalInterface
public interface ObjectConverter {
    /**
     * @param objects at least one, of one kind and in other versions; not modified
     * @param apiVersion the target version, such as {@code example.com/v1}
     * @return the webhook's result, not validated
     * @throws io.kvorum.apimachinery.status.ApiException 500 if the webhook does not respond
     */
    List<ObjectNode> convert(List<ObjectNode> objects, String apiVersion);
}
