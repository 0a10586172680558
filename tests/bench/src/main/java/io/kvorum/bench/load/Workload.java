package io.kvorum.bench.load;

import io.grpc.Channel;
import java.util.random.RandomGenerator;

/** Creates the clients of one kind of load. Thread-safe. */
@FunctionalInterface
public interface Workload {
    LoadClient client(int number, Channel channel, RandomGenerator random);
}
