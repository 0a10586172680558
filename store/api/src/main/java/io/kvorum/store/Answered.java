package io.kvorum.store;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.Answer;

/** A response with the store's revision at that time. For a write, this is the revision that it created. */
public record Answered<A extends Answer>(Revision revision, A answer) {}
