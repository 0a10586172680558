package io.kvorum.apiserver.memory;

/**
 * One request's share of the server's memory. Used by one thread.
 *
 * @param body the reservation for the bytes received. A request never waits for this reservation: on HTTP/2, the unread body would use
 *     up the connection's flow control window, and stall the requests whose memory it waits for
 * @param work the reservation for decoding, admitting, storing and responding
 */
public record Reservations(ServerMemory server, RequestMemory.Reservation body, RequestMemory.Reservation work)
        implements AutoCloseable {
    @Override
    public void close() {
        work.close();
        body.close();
    }
}
