package io.kvorum.bench;

import io.grpc.Channel;
import java.util.random.RandomGenerator;

/** Creates the clients of one kind of load. Thread-safe. */
@FunctionalInterface
interface Workload {
    Caller client(int number, Channel channel, RandomGenerator random);
}
