package io.kvorum.bench.load;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Channel;
import java.util.List;
import java.util.random.RandomGenerator;

/** The workloads. Stateless. */
public final class Workloads {
    /** Longer than any run, so that no lease expires during a measurement. */
    static final long LEASE_SECONDS = 7200;

    private Workloads() {}

    public static LoadClient puts(int number, Channel channel, RandomGenerator random) {
        KVGrpc.KVStub keys = KVGrpc.newStub(channel);
        ByteString value = Keys.value(random);
        return ending -> keys.put(
                PutRequest.newBuilder()
                        .setKey(Keys.put(random.nextInt(Keys.SPACE)))
                        .setValue(value)
                        .build(),
                new LoadClient.Reply<>(ending));
    }

    static LoadClient gets(int number, Channel channel, RandomGenerator random) {
        return gets(channel, random, false);
    }

    static LoadClient serializableGets(int number, Channel channel, RandomGenerator random) {
        return gets(channel, random, true);
    }

    private static LoadClient gets(Channel channel, RandomGenerator random, boolean isSerializable) {
        KVGrpc.KVStub keys = KVGrpc.newStub(channel);
        return ending -> keys.range(
                RangeRequest.newBuilder()
                        .setKey(Keys.stored(random.nextInt(Keys.STORED)))
                        .setSerializable(isSerializable)
                        .build(),
                new LoadClient.Reply<>(ending));
    }

    /** Four linearizable gets per put. */
    static LoadClient mixed(int number, Channel channel, RandomGenerator random) {
        LoadClient gets = gets(number, channel, random);
        LoadClient puts = puts(number, channel, random);
        return ending -> (random.nextInt(5) == 0 ? puts : gets).call(ending);
    }

    static LoadClient ranges(int number, Channel channel, RandomGenerator random) {
        KVGrpc.KVStub keys = KVGrpc.newStub(channel);
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(Keys.rangeStart())
                .setRangeEnd(Keys.rangeEnd())
                .build();
        return ending -> keys.range(request, new LoadClient.Reply<>(ending));
    }

    static LoadClient updates(int number, Channel channel, RandomGenerator random) {
        return new ObjectUpdates(Keys.own(number), KVGrpc.newStub(channel), Keys.value(random));
    }

    static LoadClient grants(int number, Channel channel, RandomGenerator random) {
        LeaseGrpc.LeaseStub leases = LeaseGrpc.newStub(channel);
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
        return ending -> leases.leaseGrant(request, new LoadClient.Reply<>(ending));
    }

    static LoadClient keepAlives(int number, Channel channel, RandomGenerator random) {
        return new KeepAlives(LeaseGrpc.newStub(channel));
    }

    /** Cycles through all request types, so that none is measured cold. */
    public static LoadClient everything(int number, Channel channel, RandomGenerator random) {
        List<LoadClient> all = List.of(
                puts(number, channel, random),
                gets(number, channel, random),
                serializableGets(number, channel, random),
                updates(number, channel, random));
        LoadClient ranges = ranges(number, channel, random);
        return ending -> (random.nextInt(100) == 0 ? ranges : all.get(random.nextInt(all.size()))).call(ending);
    }
}
