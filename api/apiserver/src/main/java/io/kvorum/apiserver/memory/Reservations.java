package io.kvorum.apiserver.memory;

/**
 * One request's share of the server's memory. Used by one thread.
 *
 * @param body for the bytes received. A request never waits for it: on HTTP/2 its unread body would use up the flow control window of
 *     the connection, and stall the requests that it waits for
 * @param work for decoding, admitting, storing and responding
 */
public record Reservations(ServerMemory server, RequestMemory.Reservation body, RequestMemory.Reservation work)
        implements AutoCloseable {
    @Override
    public void close() {
        work.close();
        body.close();
    }
}
