package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Outcome;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.mvcc.storage.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The active alarms and the commands that they block. The state machine's thread writes it; any thread may read it. */
final class AlarmTable {
    private static final Comparator<Alarm> ORDER =
            Comparator.comparing(Alarm::member, Long::compareUnsigned).thenComparing(Alarm::kind);

    private volatile List<Alarm> alarms;

    AlarmTable(StoredState disk) {
        List<Alarm> found = new ArrayList<>();
        disk.scan(Table.ALARMS, Bytes.EMPTY, (key, nothing) -> found.add(Alarm.decode(key)));
        found.sort(ORDER);
        alarms = List.copyOf(found);
    }

    List<Alarm> all() {
        return alarms;
    }

    Outcome change(Command.ChangeAlarm change, Changes changes) {
        Alarm alarm = change.alarm();
        if (alarms.contains(alarm) != change.isRaised()) {
            List<Alarm> next = new ArrayList<>(alarms);
            if (change.isRaised()) {
                next.add(alarm);
                changes.put(Table.ALARMS, alarm.encode(), Bytes.EMPTY);
            } else {
                next.remove(alarm);
                changes.delete(Table.ALARMS, alarm.encode());
            }
            next.sort(ORDER);
            alarms = List.copyOf(next);
        }
        return new Outcome.Changed();
    }

    /**
     * Returns the rejection that an active alarm causes for the command, or null. As in etcd, NOSPACE rejects commands that add data,
     * and CORRUPT rejects commands that access keys.
     */
    Outcome.@Nullable Rejected rejection(Command command) {
        if (alarms.isEmpty()) {
            return null;
        }
        boolean isCorrupt = alarms.stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT);
        boolean isFull = alarms.stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.NO_SPACE);
        return switch (command) {
            case Command.Transact transact ->
                isCorrupt ? new Outcome.Corrupt() : isFull && transact.txn().puts() ? new Outcome.NoSpace() : null;
            case Command.LeaseGrant ignored ->
                isCorrupt ? new Outcome.Corrupt() : isFull ? new Outcome.NoSpace() : null;
            case Command.Compact ignored -> isCorrupt ? new Outcome.Corrupt() : null;
            case Command.LeaseRevoke ignored -> isCorrupt ? new Outcome.Corrupt() : null;
            case Command.LeaseExpire ignored -> isCorrupt ? new Outcome.Corrupt() : null;
            case Command.LeaseCheckpoint ignored -> null;
            case Command.LeaseProbe ignored -> null;
            case Command.ChangeAlarm ignored -> null;
            case Command.DescribeMember ignored -> null;
            case Command.ForgetMember ignored -> null;
            case Command.RaiseClusterVersion ignored -> null;
            case Command.ChangeAuth ignored -> null;
            case Command.Authorized ignored -> null;
        };
    }
}
