package io.kvorum.jraft.transfer;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.google.protobuf.ByteString;
import io.kvorum.raft.LogPosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The files of a Raft snapshot. Stateless.
 *
 * <pre>
 *  mark        always present; a local snapshot has nothing else
 *  position    term and index of the copy of the state, which may be newer than the snapshot
 *  state/...   the copy
 * </pre>
 */
public final class StateFiles {
    public static final String MARK = "mark";
    static final String POSITION = "position";
    private static final String STATE = "state";

    private StateFiles() {}

    public static void writeMark(Path snapshot) throws IOException {
        Files.writeString(snapshot.resolve(MARK), "the state machine keeps the state\n");
    }

    public static boolean hasState(Path snapshot) {
        return Files.isDirectory(state(snapshot)) && Files.isRegularFile(snapshot.resolve(POSITION));
    }

    public static Path state(Path snapshot) {
        return snapshot.resolve(STATE);
    }

    static void writePosition(Path snapshot, LogPosition position) throws IOException {
        Files.writeString(snapshot.resolve(POSITION), position.term() + " " + position.index());
    }

    /** Returns the file's length and checksum, as the receiver gets them. */
    static LocalFileMeta describe(Path file) throws IOException {
        return describe(file, () -> {});
    }

    static LocalFileMeta describe(Path file, Runnable afterBlock) throws IOException {
        var checksum = new CRC32C();
        byte[] buffer = new byte[64 << 10];
        try (InputStream in = Files.newInputStream(file)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                checksum.update(buffer, 0, read);
                afterBlock.run();
            }
        }
        return LocalFileMeta.newBuilder()
                .setUserMeta(ByteString.copyFromUtf8(Long.toString(Files.size(file))))
                .setChecksum("%08x".formatted(checksum.getValue()))
                .build();
    }

    static long length(LocalFileMeta file) {
        return Long.parseLong(file.getUserMeta().toStringUtf8());
    }
}
