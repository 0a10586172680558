package io.kvorum.spdy;

import java.io.IOException;

/** Receives the data of a stream. Called by the connection's reader thread. */
public interface StreamSink {
    void accept(byte[] bytes) throws IOException;

    /** Nothing more will arrive. */
    void end();

    /** For a stream on which nothing is expected. */
    static StreamSink none() {
        return new StreamSink() {
            @Override
            public void accept(byte[] bytes) {}

            @Override
            public void end() {}
        };
    }
}
