package io.kvorum.kinds.custom;

import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** A conversion webhook, which converts custom resources between versions. Thread-safe. */
@FunctionalInterface
public interface ObjectConverter {
    /**
     * @param objects of one kind and of other versions, at least one; left alone
     * @param apiVersion wanted, such as {@code example.com/v1}
     * @return what the program has made of them, unchecked
     * @throws io.kvorum.apimachinery.status.ApiException 500 when it does not answer
     */
    List<ObjectNode> convert(List<ObjectNode> objects, String apiVersion);
}
