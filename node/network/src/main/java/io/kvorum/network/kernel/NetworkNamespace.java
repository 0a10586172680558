package io.kvorum.network.kernel;

import io.kvorum.model.Invariant;
import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.nio.channels.Channel;
import java.nio.file.Path;

/**
 * A network namespace that only a file descriptor and its sockets keep alive, so the kernel removes it and its devices when this
 * process ends. Only platform threads may use it, because a virtual thread shares its carrier. Not thread-safe.
 */
public final class NetworkNamespace implements AutoCloseable {
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int O_CLOEXEC = 0x80000;

    private final int host;
    private final int descriptor;

    /** Opens a socket and does nothing else. A thread that it started would stay in the namespace. */
    public interface Opener<T extends Channel> {
        T open() throws IOException;
    }

    public NetworkNamespace() {
        Invariant.check(!Thread.currentThread().isVirtual(), "a virtual thread cannot change its network namespace");
        this.host = openCurrent();
        try {
            check(Libc.SETNS.call(host, CLONE_NEWNET), "entering a network namespace");
            check(Libc.UNSHARE.call(CLONE_NEWNET), "creating a network namespace");
            try {
                this.descriptor = openCurrent();
            } finally {
                leave();
            }
        } catch (KernelCallFailed failure) {
            Libc.CLOSE.call(host);
            throw failure;
        }
    }

    private static int openCurrent() {
        return check(Libc.OPEN.call("/proc/thread-self/ns/net", O_CLOEXEC), "opening a network namespace");
    }

    /** Returns the path by which other programs reach the namespace. */
    public Path path() {
        return Path.of("/proc/%d/fd/%d".formatted(ProcessHandle.current().pid(), descriptor));
    }

    /** Returns a socket of this namespace, which any thread may use. */
    public <T extends Channel> T open(Opener<T> opener) throws IOException {
        check(Libc.SETNS.call(descriptor, CLONE_NEWNET), "entering a network namespace");
        try {
            return opener.open();
        } finally {
            leave();
        }
    }

    private void leave() {
        Libc.Result result = Libc.SETNS.call(host, CLONE_NEWNET);
        Invariant.check(!result.failed(), "failed to return to the host's network namespace: errno %d", result.errno());
    }

    private static int check(Libc.Result result, String attempt) {
        if (result.failed()) {
            throw new KernelCallFailed(attempt, result.errno());
        }
        return (int) result.value();
    }

    @Override
    public void close() {
        Libc.CLOSE.call(descriptor);
        Libc.CLOSE.call(host);
    }
}
