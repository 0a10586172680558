package io.kvorum.kubelet.containerd;

import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The FIFOs from which containerd reads the containers' output. Stateless. */
final class OutputPipes {
    private static final Logger LOG = LoggerFactory.getLogger(OutputPipes.class);
    private static final int READ_WITHOUT_BLOCKING = 0x800 | 0x80000; // O_NONBLOCK | O_CLOEXEC
    private static final int F_SETPIPE_SZ = 1031;

    /** The kernel's default limit, and 16 times the usual size. It allocates only what is written. */
    private static final int BYTES = 1 << 20;

    /** The depth of CONTAINER/io/NUMBER/CONTAINER-stdout. */
    private static final int DEPTH = 4;

    private OutputPipes() {}

    /** Lets containers keep writing while containerd is replaced. */
    static void enlarge(Path state) {
        try (Stream<Path> files = Files.walk(state.resolve("io.containerd.grpc.v1.cri/containers"), DEPTH)) {
            files.map(Path::toString)
                    .filter(name -> name.endsWith("-stdout") || name.endsWith("-stderr"))
                    .forEach(OutputPipes::enlarge);
        } catch (IOException | UncheckedIOException failure) {
            LOG.atDebug().setCause(failure).log("failed to list the output pipes of the containers");
        }
    }

    private static void enlarge(String pipe) {
        Libc.Result opened = Libc.OPEN.call(pipe, READ_WITHOUT_BLOCKING);
        if (!opened.failed()) {
            Libc.FCNTL.call((int) opened.value(), F_SETPIPE_SZ, BYTES);
            Libc.CLOSE.call((int) opened.value());
        }
    }
}
