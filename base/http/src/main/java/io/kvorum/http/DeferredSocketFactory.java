package io.kvorum.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Creates the default TLS socket factory only when a socket is requested. A new connection loads the default factory even if it is then
 * given another one, and reading all public CAs for it takes longer than a command's request. Thread-safe.
 */
final class DeferredSocketFactory extends SSLSocketFactory {
    private static SSLSocketFactory usual() {
        return (SSLSocketFactory) SSLSocketFactory.getDefault();
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return usual().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return usual().getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
        return usual().createSocket();
    }

    @Override
    public Socket createSocket(Socket below, String host, int port, boolean isClosedToo) throws IOException {
        return usual().createSocket(below, host, port, isClosedToo);
    }

    @Override
    public Socket createSocket(Socket below, InputStream consumed, boolean isClosedToo) throws IOException {
        return usual().createSocket(below, consumed, isClosedToo);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return usual().createSocket(host, port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress own, int ownPort) throws IOException {
        return usual().createSocket(host, port, own, ownPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return usual().createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress own, int ownPort) throws IOException {
        return usual().createSocket(host, port, own, ownPort);
    }
}
