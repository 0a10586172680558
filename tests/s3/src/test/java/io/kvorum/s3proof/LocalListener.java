package io.kvorum.s3proof;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Listens on a free local port, and serves each connection on a dedicated thread. */
final class LocalListener implements AutoCloseable {
    /** Serves a connection, which is closed when it returns. */
    interface Service {
        void serve(Socket client) throws IOException, InterruptedException;
    }

    private final ServerSocket socket = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());

    LocalListener(Service service) throws IOException {
        Thread.ofVirtual().start(() -> accept(service));
    }

    int port() {
        return socket.getLocalPort();
    }

    private void accept(Service service) {
        try {
            while (true) {
                Socket client = socket.accept();
                Thread.ofVirtual().start(() -> serve(client, service));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private static void serve(Socket client, Service service) {
        try (client) {
            service.serve(client);
        } catch (IOException e) {
            // one side closed the connection
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Relays data in both directions until both sides have closed. */
    static void join(Socket client, Socket server) throws InterruptedException {
        Thread back = Thread.ofVirtual().start(() -> copy(server, client));
        copy(client, server);
        back.join();
    }

    private static void copy(Socket from, Socket to) {
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            in.transferTo(out);
            to.shutdownOutput();
        } catch (IOException e) {
            // one side closed the connection
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
