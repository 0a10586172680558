package io.kvorum.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpGenerator;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.BufferUtil;

/**
 * HTTP/1.1 connections that terminate each chunk immediately. Jetty sends a chunk's trailing CRLF with the next chunk, so clients that
 * wait for it, such as Python's, would receive each watch event only when the next one is sent.
 */
final class EagerChunkTermination extends HttpConnectionFactory {
    EagerChunkTermination(HttpConfiguration http) {
        super(http);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        var connection = new HttpConnection(getHttpConfiguration(), connector, endPoint) {
            @Override
            protected HttpGenerator newHttpGenerator() {
                return new Generator();
            }
        };
        return configure(connection, connector, endPoint);
    }

    /** Not thread-safe, like Jetty's generator. */
    private static final class Generator extends HttpGenerator {
        private static final int LINE_END_BYTES = 2;

        /** A chunk was sent without its trailing CRLF. */
        private boolean owesEnd;
        /** The CRLF was sent, but Jetty will still prepend it to the next chunk. */
        private boolean hasSentEnd;

        @Override
        public Result generateResponse(
                MetaData.Response info,
                boolean isHead,
                ByteBuffer header,
                ByteBuffer chunk,
                ByteBuffer content,
                boolean isLast)
                throws IOException {
            Result result = super.generateResponse(info, isHead, header, chunk, content, isLast);
            if (result == Result.FLUSH) {
                if (hasSentEnd && BufferUtil.hasContent(chunk)) {
                    chunk.position(chunk.position() + LINE_END_BYTES);
                    hasSentEnd = false;
                }
                owesEnd = isChunking() && !isHead && !isLast && BufferUtil.hasContent(content);
            } else if (result == Result.DONE && owesEnd && !isLast) {
                if (chunk == null) {
                    return Result.NEED_CHUNK;
                }
                BufferUtil.clearToFill(chunk);
                BufferUtil.putCRLF(chunk);
                BufferUtil.flipToFlush(chunk, 0);
                owesEnd = false;
                hasSentEnd = true;
                return Result.FLUSH;
            }
            return result;
        }

        @Override
        public void reset() {
            owesEnd = false;
            hasSentEnd = false;
            super.reset();
        }
    }
}
