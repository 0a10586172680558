package io.kvorum.crictl.session;

import java.io.PrintStream;

/** Writes log lines to standard error, with their level, in upstream crictl's format. */
public final class StderrLog {
    private final PrintStream err;

    public StderrLog(PrintStream err) {
        this.err = err;
    }

    public void error(String text) {
        say("ERRO", text);
    }

    public void warning(String text) {
        say("WARN", text);
    }

    public void information(String text) {
        say("INFO", text);
    }

    public void detail(String text) {
        say("DEBU", text);
    }

    private void say(String level, String text) {
        if (!text.isEmpty()) {
            err.println(level + "[0000] " + text);
        }
    }
}
