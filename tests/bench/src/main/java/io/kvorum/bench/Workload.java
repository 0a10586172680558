package io.kvorum.bench;

import io.grpc.Channel;
import java.util.random.RandomGenerator;

/** Creates the clients of one kind of load. Thread-safe. */
@FunctionalInterface
interface Workload {
    LoadClient client(int number, Channel channel, RandomGenerator random);
}
