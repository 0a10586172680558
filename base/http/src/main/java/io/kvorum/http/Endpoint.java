package io.kvorum.http;

import java.io.IOException;

/** Handles HTTP requests from any listener. Each request runs on its own virtual thread. */
@FunctionalInterface
public interface Endpoint {
    /** Responds before it returns; may block. An exception aborts the connection, or causes a 500 if nothing was sent yet. */
    void handle(Exchange exchange) throws IOException;
}
