package io.kvorum.engine;

import io.kvorum.engine.entry.Entry;
import io.kvorum.engine.entry.EntryCodec;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.Command;
import java.time.Instant;

/** Encodes lease commands as log entries. It is in the engine's package because the entry format is package-private. */
public final class LeaseEntries {
    private static final long RUN = 0x1ea5e;

    private LeaseEntries() {}

    /** @param fenceTerm the only term in which it may be committed; 0 for any */
    public static Bytes of(long number, Instant at, long fenceTerm, Command command) {
        return EntryCodec.encode(new Entry(new Entry.Id(RUN, number), at, fenceTerm, command), true);
    }
}
