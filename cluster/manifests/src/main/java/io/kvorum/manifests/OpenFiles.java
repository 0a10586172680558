package io.kvorum.manifests;

import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Finds out whether any process of the host has a file open for writing: the kernel then denies a read lease. Stateless. */
final class OpenFiles {
    private static final int O_NONBLOCK = 0x800;
    private static final int O_CLOEXEC = 0x80000;
    private static final int F_SETSIG = 10;
    private static final int F_SETLEASE = 1024;
    private static final int F_RDLCK = 0;
    private static final int SIGURG = 23;
    private static final int EAGAIN = 11;
    /** These file systems also deny a lease if their server has granted none. */
    private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "smb3");

    private OpenFiles() {}

    /** Returns false if the file system cannot tell. */
    static boolean hasWriter(Path file) throws IOException {
        Libc.Result opened = Libc.OPEN.call(file.toString(), O_NONBLOCK | O_CLOEXEC);
        if (opened.failed()) {
            return false;
        }
        int descriptor = (int) opened.value();
        boolean isDenied;
        try {
            // A writer that arrives during the lease causes a signal. SIGIO would end this process, but SIGURG is
            // ignored.
            isDenied = !Libc.FCNTL.call(descriptor, F_SETSIG, SIGURG).failed()
                    && Libc.FCNTL.call(descriptor, F_SETLEASE, F_RDLCK).errno() == EAGAIN;
        } finally {
            Libc.CLOSE.call(descriptor);
        }
        return isDenied && !REMOTE.contains(Files.getFileStore(file).type());
    }
}
