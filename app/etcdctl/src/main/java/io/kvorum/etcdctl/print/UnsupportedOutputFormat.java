package io.kvorum.etcdctl.print;

/** Thrown when the selected output format does not support a response. */
public final class UnsupportedOutputFormat extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnsupportedOutputFormat(String format) {
        super(format + " not supported as output format", null, false, false);
    }
}
