package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.mvcc.MemberRecord;
import io.kvorum.mvcc.Outcome;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.mvcc.storage.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The records of the members. The state machine's thread writes it; any thread may read it. */
final class MemberTable {
    private final Map<Long, MemberRecord> members = new ConcurrentSkipListMap<>(Long::compareUnsigned);

    MemberTable(StoredState disk) {
        disk.scan(Table.MEMBERS, Bytes.EMPTY, (key, record) -> {
            MemberRecord member = MemberRecord.decode(record);
            members.put(member.id(), member);
            return true;
        });
    }

    List<MemberRecord> all() {
        return List.copyOf(members.values());
    }

    /**
     * Stores a member's record. Both the new member and the member that adds it write this record, in either order. Fields that only one
     * of them sets (the name, the pending promotion) are kept until the record is deleted.
     */
    Outcome describe(MemberRecord described, Changes changes) {
        MemberRecord before = members.get(described.id());
        MemberRecord member = before == null ? described : described.over(before);
        members.put(member.id(), member);
        changes.put(Table.MEMBERS, MemberRecord.keyOf(member.id()), member.encode());
        return new Outcome.Changed();
    }

    Outcome forget(long id, Changes changes) {
        members.remove(id);
        changes.delete(Table.MEMBERS, MemberRecord.keyOf(id));
        return new Outcome.Changed();
    }
}
