package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.ResponseHeader;
import io.kvorum.mvcc.Alarm;
import java.util.List;

/** Converts alarms to and from etcd messages. Stateless. */
public final class AlarmMessages {
    private AlarmMessages() {}

    /** Returns the alarms that a request selects. No member and no type selects all. */
    public static List<Alarm> meant(AlarmRequest request, List<Alarm> alarms) {
        boolean isEnd = request.getAction() == AlarmRequest.AlarmAction.DEACTIVATE;
        return alarms.stream()
                .filter(alarm -> !isEnd || request.getMemberID() == 0 || alarm.member() == request.getMemberID())
                .filter(alarm -> request.getAlarm() == AlarmType.NONE || alarm.kind() == kind(request.getAlarm()))
                .toList();
    }

    public static AlarmResponse answer(ResponseHeader header, List<Alarm> alarms) {
        AlarmResponse.Builder built = AlarmResponse.newBuilder().setHeader(header);
        alarms.forEach(alarm -> built.addAlarms(
                AlarmMember.newBuilder().setMemberID(alarm.member()).setAlarm(type(alarm.kind()))));
        return built.build();
    }

    static Alarm.Kind kind(AlarmType type) {
        return switch (type) {
            case NONE, UNRECOGNIZED -> Alarm.Kind.NONE;
            case NOSPACE -> Alarm.Kind.NO_SPACE;
            case CORRUPT -> Alarm.Kind.CORRUPT;
        };
    }

    static AlarmType type(Alarm.Kind kind) {
        return switch (kind) {
            case NONE -> AlarmType.NONE;
            case NO_SPACE -> AlarmType.NOSPACE;
            case CORRUPT -> AlarmType.CORRUPT;
        };
    }
}
