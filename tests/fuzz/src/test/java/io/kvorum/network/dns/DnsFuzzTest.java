package io.kvorum.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.fuzz.Fuzzer;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsFuzzTest {
    private static byte[] query(String name, int type) {
        Message query = Message.newQuery(Record.newRecord(Name.fromConstantString(name), type, DClass.IN));
        query.getHeader().setID(1);
        query.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
        return query.toWire();
    }

    /** A cluster without objects. */
    private static ClusterView empty() {
        return (ClusterView) Proxy.newProxyInstance(
                ClusterView.class.getClassLoader(),
                new Class<?>[] {ClusterView.class},
                (_, method, _) -> method.getReturnType() == Optional.class
                        ? Optional.empty()
                        : method.getReturnType() == boolean.class ? (Object) false : List.of());
    }

    @Test
    void everyQueryGetsAResponseOrIsDropped() throws Exception {
        var zone = new ClusterZone(
                empty(), Name.fromConstantString("cluster.local."), InetAddress.ofLiteral("10.43.0.10"), _ -> true);
        var forwarder = new Forwarder(List::of, Duration.ofMillis(1), InstantSource.system(), new Random(1));
        var responder = new Responder(zone, forwarder, () -> CustomDns.NONE, new Random(1));
        List<byte[]> samples = List.of(
                query("web.shop.svc.cluster.local.", Type.A),
                query("_http._tcp.web.shop.svc.cluster.local.", Type.SRV),
                query("10-42-0-5.shop.pod.cluster.local.", Type.A),
                query("5.0.42.10.in-addr.arpa.", Type.PTR),
                query("example.test.", Type.AAAA));

        new Fuzzer(samples).run(20_000, input -> {
            Optional<byte[]> response = responder.respond(input, Responder.Transport.UDP);
            if (response.isPresent()) {
                assertThat(response.get().length).isLessThanOrEqualTo(4096);
                assertThat(new Header(response.get()).getFlag(Flags.QR)).isTrue();
            }
            return response.isPresent();
        });
    }
}
