package io.kvorum.jraft.log;

import io.kvorum.model.Bytes;

/** An entry as stored in the log files. */
public record StoredEntry(long index, long term, Kind kind, Bytes payload) {
    /** The payload type. The code is part of the file format. */
    public enum Kind {
        /** The first entry of a term; the payload is empty. */
        NO_OPERATION(1),
        /** An entry for the state machine. */
        DATA(2),
        /** The membership that applies from this entry on. */
        CONFIGURATION(3);

        final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        static boolean isKnown(byte code) {
            return code >= NO_OPERATION.code && code <= CONFIGURATION.code;
        }

        static Kind of(byte code) {
            return switch (code) {
                case 1 -> NO_OPERATION;
                case 2 -> DATA;
                case 3 -> CONFIGURATION;
                default -> throw new IllegalArgumentException("unknown entry type " + code);
            };
        }
    }
}
