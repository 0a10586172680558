package io.kvorum.tunnel;

import java.io.Closeable;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A connection that has completed the WebSocket handshake.
 *
 * @param isOpener whether this side opened it
 * @param closing closes it, even during a read or write
 */
public record TunnelTransport(InputStream in, OutputStream out, boolean isOpener, Closeable closing) {}
