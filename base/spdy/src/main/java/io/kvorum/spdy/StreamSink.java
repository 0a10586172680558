package io.kvorum.spdy;

import java.io.IOException;

/** Receives the data of a stream. Called by the connection's reader thread. */
public interface StreamSink {
    void accept(byte[] bytes) throws IOException;

    /** Signals the end of the stream. */
    void end();

    /** Returns a sink that discards its input, for a stream on which no data is expected. */
    static StreamSink none() {
        return new StreamSink() {
            @Override
            public void accept(byte[] bytes) {}

            @Override
            public void end() {}
        };
    }
}
