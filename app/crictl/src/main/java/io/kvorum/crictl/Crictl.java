package io.kvorum.crictl;

import io.kvorum.cri.CriException;
import io.kvorum.crictl.command.CommandTree;
import io.kvorum.crictl.session.Failure;
import io.kvorum.crictl.session.StderrLog;
import io.kvorum.etcdctl.CommandProcess;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** The entry point of crictl. {@link #run} is thread-safe and may be called inside another program. */
public final class Crictl {
    private static final int INTERRUPTED = 130;

    private Crictl() {}

    /** Runs {@link #run} as a process. */
    public static void main(String[] args) {
        CommandProcess.end("crictl", Crictl::run, args);
    }

    /** Runs one command and returns its exit code: 0, 1, or that of the command run in a container. */
    public static int run(
            String[] args, Map<String, String> environment, InputStream in, PrintStream out, PrintStream err) {
        StderrLog notices = new StderrLog(err);
        try {
            CommandTree.run(List.of(args), environment, in, out, err);
            return 0;
        } catch (Failure e) {
            notices.error(e.text());
            return e.exitCode();
        } catch (CriException e) {
            notices.error(e.call() + ": " + e.reason());
            return 1;
        } catch (InterruptedException e) {
            return INTERRUPTED;
        } finally {
            out.flush();
            err.flush();
        }
    }
}
