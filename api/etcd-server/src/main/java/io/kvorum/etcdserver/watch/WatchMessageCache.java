package io.kvorum.etcdserver.watch;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.kvorum.etcdserver.rpc.ProtoConverter;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.model.Revision;
import java.util.IdentityHashMap;

/** Caches the protobuf events and headers that consecutive watches of a stream share. Used by the sender's thread. */
final class WatchMessageCache {
    private static final int MAX_KEPT = 64;

    private final WatchResponses responses;
    private final ResponseHeaders headers;
    private final int maxBytes;
    private final IdentityHashMap<io.kvorum.mvcc.Event, Event> kept = new IdentityHashMap<>();
    private ResponseHeader header = ResponseHeader.getDefaultInstance();

    /** @param maxBytes the maximum size of a fragment's events */
    WatchMessageCache(WatchResponses responses, ResponseHeaders headers, int maxBytes) {
        this.responses = responses;
        this.headers = headers;
        this.maxBytes = maxBytes;
    }

    WatchResponses responses() {
        return responses;
    }

    int maxBytes() {
        return maxBytes;
    }

    ResponseHeader header(Revision revision) {
        if (header.getRevision() != revision.value()) {
            header = headers.at(revision);
        }
        return header;
    }

    Event message(io.kvorum.mvcc.Event event) {
        Event known = kept.get(event);
        if (known != null) {
            return known;
        }
        if (kept.size() >= MAX_KEPT) {
            kept.clear();
        }
        Event made = ProtoConverter.event(event);
        kept.put(event, made);
        return made;
    }

    /** Empties the cache when the sender is idle. This frees memory, and the next header may have another Raft term. */
    void clear() {
        kept.clear();
        header = ResponseHeader.getDefaultInstance();
    }
}
