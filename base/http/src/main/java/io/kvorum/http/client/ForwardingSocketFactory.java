package io.kvorum.http.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;

/** Forwards to a TLS socket factory that is looked up only when it is used. Thread-safe. */
class ForwardingSocketFactory extends SSLSocketFactory {
    private final Supplier<SSLSocketFactory> target;

    ForwardingSocketFactory(Supplier<SSLSocketFactory> target) {
        this.target = target;
    }

    /** Returns a factory that lets {@code HttpsURLConnection} connect only once. */
    static SSLSocketFactory forOneConnection(SSLSocketFactory sockets) {
        var isUsed = new AtomicBoolean();
        return new ForwardingSocketFactory(() -> sockets) {
            @Override
            public Socket createSocket() throws IOException {
                if (isUsed.getAndSet(true)) {
                    throw new IOException("the connection was closed");
                }
                return super.createSocket();
            }
        };
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return target.get().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return target.get().getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
        return target.get().createSocket();
    }

    @Override
    public Socket createSocket(Socket below, String host, int port, boolean isClosedToo) throws IOException {
        return target.get().createSocket(below, host, port, isClosedToo);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return target.get().createSocket(host, port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress own, int ownPort) throws IOException {
        return target.get().createSocket(host, port, own, ownPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return target.get().createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress own, int ownPort) throws IOException {
        return target.get().createSocket(host, port, own, ownPort);
    }
}
