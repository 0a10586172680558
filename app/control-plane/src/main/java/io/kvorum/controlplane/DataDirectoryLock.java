package io.kvorum.controlplane;

import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Prevents two processes from using the same data directory. The kernel releases the lock however the process exits. */
public final class DataDirectoryLock implements AutoCloseable {
    private final FileChannel channel;

    private DataDirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    public static DataDirectoryLock take(Path dataDir) {
        Path file = NodeFile.LOCK.in(dataDir);
        FileChannel channel;
        try {
            Files.createDirectories(dataDir);
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new OperatorError("cannot use the data directory %s: %s".formatted(dataDir, e), e);
        }
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return new DataDirectoryLock(channel);
            }
            channel.close();
        } catch (IOException e) {
            throw new OperatorError("cannot lock %s: %s".formatted(file, e), e);
        }
        throw new OperatorError(
                "another process is using the data directory %s, usually the service k3s or k3s-agent; stop it first"
                        .formatted(dataDir));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
