package io.kvorum.network.probe;

import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;

/** Opens the sockets of one network namespace. */
interface Sockets {
    Sockets OF_HOST = new Sockets() {
        @Override
        public DatagramChannel datagram() throws IOException {
            return DatagramChannel.open();
        }

        @Override
        public SocketChannel stream() throws IOException {
            return SocketChannel.open();
        }
    };

    DatagramChannel datagram() throws IOException;

    SocketChannel stream() throws IOException;
}
