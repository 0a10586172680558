package io.kvorum.http;

import java.io.IOException;
import java.util.concurrent.CancellationException;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Reads an HTTP/1.1 connection during a long response, which Jetty does not, and closes it at the end of its input. A pipelined request
 * closes it too, because that request could not be served. Thread-safe.
 */
final class DisconnectWatcher implements Callback {
    private final AbstractEndPoint endPoint;
    private final Runnable abort;
    private boolean isStopped;

    DisconnectWatcher(AbstractEndPoint endPoint, Runnable abort) {
        this.endPoint = endPoint;
        this.abort = abort;
    }

    synchronized void start() {
        isStopped = !endPoint.tryFillInterested(this);
    }

    /** Returns the connection to Jetty. Call it before the client can see the end of the response. */
    synchronized void stop() {
        if (!isStopped) {
            isStopped = true;
            endPoint.getFillInterest().onFail(new CancellationException());
        }
    }

    @Override
    public void succeeded() {
        if (hasEnded()) {
            abort.run();
        }
    }

    private synchronized boolean hasEnded() {
        if (isStopped) {
            return false;
        }
        try {
            // A TLS record without data yields nothing.
            if (endPoint.fill(BufferUtil.allocate(1)) == 0) {
                start();
                return false;
            }
        } catch (IOException _) {
            // The connection was reset.
        }
        isStopped = true;
        return true;
    }
}
