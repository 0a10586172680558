package io.kvorum.jraft;

import io.kvorum.model.Bytes;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.Proposal.Rejection;
import java.util.concurrent.CompletableFuture;

/** A proposal that records its rejection. */
public record TestProposal(Bytes entry, CompletableFuture<Rejection> rejection) implements Proposal {
    public TestProposal(String text) {
        this(Bytes.utf8(text), new CompletableFuture<>());
    }

    @Override
    public void rejected(Rejection why) {
        rejection.complete(why);
    }
}
