package io.kvorum.torture.cluster;

import java.nio.file.Path;
import java.util.List;

/** The hosts that members run on, numbered from 1, and the faults of their network and disks. Not thread-safe. */
public interface Testbed extends AutoCloseable {
    int hosts();

    /** @param host numbered from 1, as in the other methods */
    String address(int host);

    int clientPort(int host);

    int peerPort(int host);

    /** Returns true if members use mutual TLS; otherwise they all run on loopback. */
    boolean isSecure();

    /** The prefix that runs a command on a host as a child of this process, with which it terminates. */
    List<String> commandPrefix(int host);

    /** A host's disk, which has the same path here and on the host. */
    Path disk(int host);

    /** Returns true if network and disk faults can be injected. */
    boolean hasFaults();

    /** Blocks all traffic between the two hosts. */
    void cut(int host, int peer);

    /** Blocks traffic from the host to the peer. */
    void mute(int host, int peer);

    /** Blocks all traffic of the host. */
    void unplug(int host);

    void slow(int host, int delayMillis, int lossPercent);

    void throttle(int host, int kbitPerSecond);

    /** Removes all network faults of the host. */
    void heal(int host);

    /** Uses up all free space. */
    void fillDisk(int host);

    void freeDisk(int host);

    @Override
    void close();
}
