package io.kvorum.store;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.OperationResult;

/** A response with the store's revision at that time. For a write, this is the revision that it created. */
public record Revisioned<A extends OperationResult>(Revision revision, A answer) {}
