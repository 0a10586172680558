package io.kvorum.registry.request;

import tools.jackson.databind.node.ObjectNode;

/** Computes the new object from the current one. Called again after a write conflict. */
@FunctionalInterface
public interface Update {
    /** @param current a private copy, with resourceVersion */
    ObjectNode apply(ObjectNode current);
}
